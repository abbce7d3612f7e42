"""The form field for the picture of the home page."""

from typing import cast

from django import forms
from django.core.files.base import ContentFile, File
from django.core.files.uploadedfile import UploadedFile

from cluster_portal.base.required import require_not_none
from cluster_portal.base.uploads.photos import PhotoFiles, resize_photo
from cluster_portal.base.uploads.pictures import KeepsPicture


class PictureInput(KeepsPicture, forms.ClearableFileInput):
    """A file input that shows the stored picture, with a checkbox to remove it."""

    template_name = "identity/picture_input.html"


class PictureField(forms.FileField):
    """An upload that cleans to the large file of a photograph. `files` then has its small copy too."""

    widget: PictureInput
    files: PhotoFiles | None = None

    def to_python(self, data: File | None) -> ContentFile | None:
        """Return the resized upload, or None without one. The widget remembers it, in case the form is shown again."""
        upload = super().to_python(data)
        if upload is None:
            return None
        self.files = resize_photo(cast(UploadedFile, upload))
        self.widget.keep(require_not_none(upload.name), self.files.large)
        return self.files.large
