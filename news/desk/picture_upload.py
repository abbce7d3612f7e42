"""The desk's view to which the text editor uploads a picture, before the post is saved."""

from http import HTTPStatus

from django import forms
from django.http import HttpRequest, HttpResponse, HttpResponseNotAllowed, JsonResponse
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.desk.admin import DeskAdmin
from news.pictures import PostPictureField


class PictureForm(Prompts, forms.Form):
    prompts = {"file": _("Choose a picture."), "description": _("Describe the picture.")}

    file = PostPictureField()
    description = forms.CharField(max_length=200)


def upload_picture(post_admin: DeskAdmin, request: HttpRequest) -> HttpResponse:
    """Store a picture and answer with its `url`, or with an `error` for the user.

    Until a post shows the picture, only staff who write posts can open it. `delete_abandoned_uploads` deletes it if
    none does.
    """
    if request.method != "POST":
        return HttpResponseNotAllowed(["POST"])
    form = PictureForm(request.POST, request.FILES)
    if not form.is_valid():
        first_errors = next(iter(form.errors.values()))
        return JsonResponse({"error": first_errors[0]}, status=HTTPStatus.BAD_REQUEST)
    picture = form.cleaned_data["file"]
    picture.alt_lt = form.cleaned_data["description"]
    picture.save()
    return JsonResponse({"url": picture.file.url})
