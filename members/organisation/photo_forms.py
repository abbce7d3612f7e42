"""The form in which a member's photographs are added, described, put first and removed, all with one button.

Representatives and the desk use the same form.
"""

from hashlib import sha256

from django import forms
from django.conf import settings
from django.core.files.uploadedfile import UploadedFile
from django.http import QueryDict
from django.utils import timezone
from django.utils.datastructures import MultiValueDict
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.editing import EditForm
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.base.uploads.fields import UploadField
from cluster_portal.base.uploads.photos import resize_photo
from cluster_portal.base.uploads.pictures import PICTURE_TYPES, KeepsPicture
from members.models import Member, MemberPhoto


class PhotosInput(KeepsPicture):
    """A file input for several photographs, which shows them again with a refused form."""

    allow_multiple_selected = True


class PhotosField(UploadField[MemberPhoto]):
    """A field for several uploaded photographs. It cleans to a list of unsaved `MemberPhoto` without a member."""

    # Without HEIC in this list, an iPhone converts its photographs to JPEG as it sends them.
    widget = PhotosInput(attrs={"accept": PICTURE_TYPES})

    def check(self, upload: UploadedFile) -> MemberPhoto:
        files = resize_photo(upload)
        digest = sha256(files.large.read()).hexdigest()
        files.large.seek(0)
        return MemberPhoto(file=files.large, small=files.small, digest=digest)

    def keep(self, name: str, checked: MemberPhoto) -> None:
        self.widget.keep(clean_line(name), checked.file)

    def uploads_to_check(self, uploads: list[UploadedFile]) -> list[UploadedFile]:
        return uploads[: MemberPhoto.PER_MEMBER]

    def clean(self, data: list[UploadedFile] | None, initial: object = None) -> list[MemberPhoto]:
        uploads = data or []
        photos, errors = self.accept_each(uploads)
        if surplus := uploads[MemberPhoto.PER_MEMBER :]:
            message = gettext("A page shows at most %(max)d photographs, so these were left out: %(names)s.")
            names = ", ".join(clean_line(upload.name or "") for upload in surplus)
            errors.append(message % {"max": MemberPhoto.PER_MEMBER, "names": names})
        if errors:
            raise forms.ValidationError(errors)
        return photos


class PhotoForm(EditForm):
    """The descriptions of one stored photograph, and whether to remove it."""

    remove = forms.BooleanField(label=_("Remove this photograph"), required=False)

    class Meta:
        model = MemberPhoto
        fields = ("alt_lt", "alt_en")


class GalleryForm(Prompts, forms.Form):
    """All photographs of a member. `rows` has a `PhotoForm` for each stored one.

    To save the form, the caller must lock the members table before building it. Otherwise two requests could together
    add more photographs than a page may have.
    """

    new_photos = PhotosField(label=_("Add photographs"), required=False)
    # The primary key of the photograph to put first. It is empty to keep the order, whoever has changed it meanwhile.
    first = forms.CharField(label=_("Show first"), required=False)

    def __init__(
        self, data: QueryDict | None, files: MultiValueDict[str, UploadedFile] | None, *, member: Member
    ) -> None:
        """Build a row for each of the member's photographs, and say how many more fit."""
        super().__init__(data, files)
        self.member = member
        self.rows = [self._build_photo_form(photo) for photo in member.photos.all()]
        megabytes = {"max": settings.PICTURE_MAX_BYTES // 1024**2}
        new_photos = self.fields["new_photos"]
        if len(self.rows) < MemberPhoto.PER_MEMBER:
            new_photos.help_text = gettext(
                "Choose one or several: JPEG, PNG, WebP or AVIF, up to %(max)d MB at a time."
            )
            new_photos.help_text %= megabytes
        else:
            new_photos.help_text = gettext("The page is full. To add a photograph, mark another for removal below.")
        # `sending.js` shows this message instead of sending too much.
        new_photos.widget.attrs["data-too-much"] = (
            gettext("You can send up to %(max)d MB at a time. Choose fewer photographs.") % megabytes
        )

    def _build_photo_form(self, photo: MemberPhoto) -> PhotoForm:
        """Return the photograph's form. It is unbound if the photograph was added after the page was opened."""
        prefix = f"photo-{photo.pk}"
        if f"{prefix}-seen" in self.data:
            return PhotoForm(self.data, instance=photo, prefix=prefix)
        return PhotoForm(instance=photo, prefix=prefix)

    def _remaining_photos(self) -> list[MemberPhoto]:
        return [row.instance for row in self.rows if not row["remove"].data]

    def clean_new_photos(self) -> list[MemberPhoto]:
        """Skip the photographs that the page already has, as after a double press, and refuse more than fit."""
        staying = self._remaining_photos()
        known = {photo.digest for photo in staying}
        new_photos = []
        for photo in self.cleaned_data["new_photos"]:
            if photo.digest not in known:
                known.add(photo.digest)
                new_photos.append(photo)
        count = len(staying) + len(new_photos)
        if new_photos and count > MemberPhoto.PER_MEMBER:
            raise forms.ValidationError(
                gettext(
                    "A page shows at most %(max)d photographs, and this would make %(count)d. Leave out a new one, or"
                    " remove an old one."
                ),
                code="too_many",
                params={"max": MemberPhoto.PER_MEMBER, "count": count},
            )
        return new_photos

    def clean(self) -> None:
        for number, row in enumerate(self.rows, start=1):
            for errors in row.errors.values():
                for error in errors:
                    message = gettext("Photograph %(number)d: %(error)s")
                    self.add_error(None, message % {"number": number, "error": error})

    def save(self) -> bool:
        """Save the valid form, and return whether that changed anything."""
        changed_rows = [row for row in self.rows if row.is_bound and row.has_changed()]
        for row in changed_rows:
            if row.cleaned_data["remove"]:
                row.instance.delete()
            else:
                row.save()
        photos = self._remaining_photos()
        is_reordered = self._move_chosen_photo_first(photos)
        last_position = max((photo.position for photo in photos), default=-1)
        for position, photo in enumerate(self.cleaned_data["new_photos"], start=last_position + 1):
            photo.member = self.member
            photo.position = position
            photo.save()
        is_changed = bool(changed_rows or is_reordered or self.cleaned_data["new_photos"])
        if is_changed:
            Member.objects.filter(pk=self.member.pk).update(updated_at=timezone.now())
        return is_changed

    def _move_chosen_photo_first(self, photos: list[MemberPhoto]) -> bool:
        """Move the photograph that the user chose before the others, and return whether the order has changed."""
        ordered = sorted(photos, key=lambda photo: str(photo.pk) != self.cleaned_data["first"])
        if ordered == photos:
            return False
        for position, photo in enumerate(ordered):
            photo.position = position
        MemberPhoto.objects.bulk_update(ordered, ["position"])
        return True
