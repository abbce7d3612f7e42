"""URLs of the applicant's pages (`urlpatterns`) and of the voters' pages (`ballot_urls`)."""

from django.urls import path
from django.utils.translation import pgettext_lazy

from applications.ballot import reading
from applications.ballot import views as ballot_views
from applications.ballot.listing import ballot_list
from applications.form import attachments, colleagues, status_views, views
from applications.models import ApplicationAccessRequest
from applications.questions import views as question_views
from members.people.invitation_views import access_request_view

app_name = "applications"
urlpatterns = [
    path("", status_views.application_list, name="list"),
    path(pgettext_lazy("url", "new/"), views.start_application_view, name="new"),
    path(pgettext_lazy("url", "access/"), colleagues.request_access_view, name="access"),
    path("<int:pk>/", status_views.application_status_view, name="detail"),
    path("<int:pk>/review/", views.review_and_submit_view, name="review"),
    path(pgettext_lazy("url", "<int:pk>/preview/"), status_views.directory_preview_view, name="preview"),
    path(pgettext_lazy("url", "<int:pk>/ask/"), status_views.ask_coordinator_view, name="ask"),
    path(pgettext_lazy("url", "<int:pk>/copy/<int:number>/"), status_views.submitted_revision_view, name="copy"),
    path(
        pgettext_lazy("url", "<int:pk>/copy/<int:number>/pdf/"),
        status_views.submitted_revision_view,
        {"as_pdf": True},
        name="copy-pdf",
    ),
    path("<int:pk>/answer/", status_views.answer_coordinator_view, name="answer"),
    path("<int:pk>/terms/", status_views.meet_terms_view, name="terms"),
    path("<int:pk>/withdraw/", status_views.withdraw_application_view, name="withdraw"),
    path("<int:pk>/attachments/", attachments.edit_attachments, name="attachments"),
    path("<int:pk>/attachments/<int:attachment_pk>/", attachments.serve_attachment, name="attachment"),
    path("<int:pk>/attachments/<int:attachment_pk>/remove/", attachments.remove_attachment, name="attachment-remove"),
    path(pgettext_lazy("url", "<int:pk>/colleagues/"), colleagues.colleague_list, name="colleagues"),
    path(
        pgettext_lazy("url", "<int:pk>/colleagues/<int:colleague_pk>/revoke/"),
        colleagues.revoke_or_reinvite_colleague,
        name="colleague-revoke",
    ),
    path(
        pgettext_lazy("url", "access/<int:pk>/"),
        access_request_view,
        {"model": ApplicationAccessRequest},
        name="access-request",
    ),
    path("<int:pk>/<slug:section>/", views.edit_section_view, name="section"),
]

ballot_urls = [
    path("", ballot_list, name="list"),
    path("<int:pk>/", ballot_views.ballot_by_log_in, name="detail"),
    path(pgettext_lazy("url", "<int:pk>/minutes/<str:file_name>"), ballot_views.download_minutes, name="minutes"),
    path(pgettext_lazy("url", "scans/<int:scan_pk>/"), ballot_views.serve_vote_scan, name="scan"),
    path(pgettext_lazy("url", "<int:pk>/application/"), reading.read_application, name="application"),
    path(pgettext_lazy("url", "meetings/<int:meeting_pk>/minutes/"), reading.serve_meeting_scan, name="meeting-scan"),
    path(pgettext_lazy("url", "<int:pk>/recuse/"), ballot_views.recuse_by_log_in, name="recuse"),
    path(pgettext_lazy("url", "<int:pk>/object/"), ballot_views.object_by_log_in, name="object"),
    path(pgettext_lazy("url", "<int:pk>/take-back/"), ballot_views.take_back_by_log_in, name="take-back"),
    path(pgettext_lazy("url", "questions/<int:pk>/"), question_views.question_page, name="question"),
    path(pgettext_lazy("url", "questions/<int:pk>/paper/"), question_views.printable_paper, name="question-paper"),
    path(
        pgettext_lazy("url", "questions/<int:pk>/<int:member_pk>/"), question_views.vote_by_log_in, name="question-vote"
    ),
    path(
        pgettext_lazy("url", "questions/<int:pk>/<int:member_pk>/object/"),
        question_views.object_by_log_in,
        name="question-object",
    ),
    path(
        pgettext_lazy("url", "questions/<int:pk>/<int:member_pk>/take-back/"),
        question_views.take_back_by_log_in,
        name="question-take-back",
    ),
    path(
        pgettext_lazy("url", "questions/<int:pk>/minutes/<str:file_name>"),
        question_views.download_question_minutes,
        name="question-minutes",
    ),
    path(
        pgettext_lazy("url", "questions/<int:pk>/files/<int:file_pk>/"),
        question_views.serve_question_file,
        name="question-file",
    ),
    path(pgettext_lazy("url", "link/<str:token>/"), ballot_views.ballot_by_link, name="link"),
    path(pgettext_lazy("url", "link/<str:token>/recuse/"), ballot_views.recuse_by_link, name="link-recuse"),
    path(pgettext_lazy("url", "link/<str:token>/object/"), ballot_views.object_by_link, name="link-object"),
    path(pgettext_lazy("url", "link/<str:token>/take-back/"), ballot_views.take_back_by_link, name="link-take-back"),
    path(
        pgettext_lazy("url", "link/<str:token>/attachments/<int:attachment_pk>/"),
        ballot_views.serve_attachment_by_link,
        name="link-attachment",
    ),
    path(
        pgettext_lazy("url", "link/<str:token>/scans/<int:scan_pk>/"),
        ballot_views.serve_vote_scan_by_link,
        name="link-scan",
    ),
]
