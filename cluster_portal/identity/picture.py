"""The form field for the picture of the home page."""

from django import forms
from django.core.files.base import ContentFile
from django.core.files.uploadedfile import UploadedFile

from cluster_portal.base.uploads.fields import UploadField
from cluster_portal.base.uploads.photos import PhotoFiles, resize_photo
from cluster_portal.base.uploads.pictures import KeepsPicture


class PictureInput(KeepsPicture, forms.ClearableFileInput):
    """A file input that shows the stored picture, with a checkbox to remove it."""

    template_name = "identity/picture_input.html"


class PictureField(UploadField[PhotoFiles]):
    """An upload that cleans to the large file of a photograph. `files` then has its small copy too."""

    widget: PictureInput
    files: PhotoFiles | None = None

    def check(self, upload: UploadedFile) -> PhotoFiles:
        return resize_photo(upload)

    def keep(self, name: str, checked: PhotoFiles) -> None:
        self.widget.keep(name, checked.large)

    def to_python(self, data: UploadedFile | None) -> ContentFile | None:  # type: ignore[override]
        self.files = super().to_python(data)
        return self.files.large if self.files else None
