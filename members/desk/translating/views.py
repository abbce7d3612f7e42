"""The page's three steps: copying the texts, comparing them with the pasted translation, and saving."""

from itertools import zip_longest

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from cluster_portal.base.database import lock_table
from cluster_portal.base.text.shortening import shorten
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.identity.current import identity
from members.desk.translating.form import TranslationsForm
from members.desk.translating.texts import list_untranslated_texts, read_numbered_lines, write_portions
from members.fees.classes import classes_without_english
from members.fees.permissions import may_open_fees
from members.models import Member

TITLE = gettext_lazy("Translate the members’ texts into English")
LOG_MESSAGE = gettext_noop("The members’ texts were translated into English.")
# Nobody can save a member while the translations are stored, so a longer list is done in several rounds.
TEXTS_MAX = 500
QUOTED_LENGTH = 1000


def translate_texts_view(member_admin: DeskAdmin, request: HttpRequest) -> HttpResponse:
    """List the texts that lack English. A POST applies only to those that its page showed, and that are unchanged."""
    is_saving = "save" in request.POST
    if is_saving:
        lock_table(Member)
    untranslated = list_untranslated_texts()
    boxes = request.POST.getlist("pasted")
    unusable = [box for box in boxes if box.strip() and not read_numbered_lines(box, untranslated).has_translation]
    if request.method != "POST" or unusable:
        texts = untranslated[:TEXTS_MAX]
        portions = list(zip_longest(write_portions(texts), boxes, fillvalue=""))
        context = {"texts": texts, "portions": portions, "unusable": unusable, "total": len(untranslated)}
        if may_open_fees(request):
            context["fee_classes"] = classes_without_english()
        return member_admin.show(request, "admin/members/member/translate.html", TITLE, **context)

    shown = set(request.POST.get("shown", "").split())
    texts = [text for text in untranslated if text.key in shown]
    if is_saving:
        form = TranslationsForm(texts, request.POST)
        if form.is_valid():
            _save_and_report(member_admin, request, form)
            return redirect(request.path)
    else:
        form = TranslationsForm.from_pasted(texts, "\n".join(boxes))
    return member_admin.show(request, "admin/members/member/translations.html", _("Check the translation"), form=form)


def _save_and_report(member_admin: DeskAdmin, request: HttpRequest, form: TranslationsForm) -> None:
    if count := form.save():
        member_admin.log_done(request, identity(), LOG_MESSAGE)
        messages.success(request, _("Translations saved: %(count)d.") % {"count": count})
    else:
        messages.warning(request, _("Nothing was saved"))
    if form.left_out:
        message = _("These were not saved, because their texts were changed or translated meanwhile: %(texts)s")
        messages.warning(request, message % {"texts": shorten("; ".join(form.left_out), QUOTED_LENGTH)})
