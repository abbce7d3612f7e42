"""The root URLconf. Lithuanian pages have no language prefix, and English pages are under /en/.

Paths in `pgettext_lazy("url", …)` are translated. Views in `needs_no_cluster` also work before the cluster's identity
has been set up.
"""

from allauth.account.decorators import reauthentication_required
from allauth.account.views import password_set
from django.conf import settings
from django.conf.urls.i18n import i18n_patterns
from django.contrib import admin
from django.contrib.auth.decorators import login_not_required
from django.urls import URLPattern, URLResolver, include, path, re_path
from django.utils.translation import pgettext_lazy
from django.views.generic import RedirectView

from applications.urls import ballot_urls
from cluster_portal.identity.middleware import needs_no_cluster
from cluster_portal.identity.views import icon, mark, style_sheet
from cluster_portal.mail.views import announcements, demo_mail, leave
from cluster_portal.operations.health import urlpatterns as monitoring_urls
from cluster_portal.pages import open_data, search, views
from cluster_portal.pages.api import api
from cluster_portal.pages.for_members.views import for_members
from cluster_portal.pages.home import home
from cluster_portal.pages.media import media
from cluster_portal.pages.sitemaps import sitemap
from members.accounts.changes import stop_change
from members.accounts.log_in_by_code import AddressView, CodeView
from members.accounts.lost_factor import reset_second_factor
from members.accounts.one_time_link import one_time_link
from members.accounts.second_factor import put_off
from members.accounts.views import confirm_address, log_in_again, log_ins, my_details
from members.certificates import certificate, certificate_pdf
from members.contacts.question import answer_question
from members.contacts.views import contacts
from members.directory.social_image import picture
from members.fees.views import organisation_fees, organisation_notice
from members.figures.views import organisation_figures
from members.organisation import people
from members.organisation.photos import organisation_photos
from members.organisation.views import (
    edit_organisation,
    leave_cluster,
    my_organisation,
    organisation_history,
    organisation_record,
    stay_in_cluster,
    withdraw_change,
)
from members.organisation.yearly_confirmation import confirm_organisation
from members.people.invitation_views import access_request, invitation
from members.privacy.download import my_data
from members.privacy.erasure import ask_erasure
from members.vocabulary.suggestions import suggest_tags
from news.document_list import documents
from news.views import post_detail

for_members_urls: list[URLPattern | URLResolver] = [
    path("", for_members, name="for-members"),
    path(pgettext_lazy("url", "contacts/"), contacts, name="contacts"),
    path(pgettext_lazy("url", "contacts/question/"), answer_question, name="contacts-question"),
    path(pgettext_lazy("url", "documents/"), documents, name="documents"),
    path(pgettext_lazy("url", "proposals/"), include("news.proposals.urls")),
]
organisation_urls = [
    path(pgettext_lazy("url", "photos/"), organisation_photos, name="organisation-photos"),
    path(pgettext_lazy("url", "record/"), organisation_record, name="organisation-record"),
    path(pgettext_lazy("url", "record/take-back/"), withdraw_change, name="take-change-back"),
    path(pgettext_lazy("url", "figures/"), organisation_figures, name="organisation-figures"),
    path(pgettext_lazy("url", "history/"), organisation_history, name="organisation-history"),
    path(pgettext_lazy("url", "people/"), people.people, name="organisation-people"),
    path(pgettext_lazy("url", "people/<int:pk>/"), people.person, name="organisation-person"),
    path(pgettext_lazy("url", "people/<int:pk>/remove/"), people.remove_person, name="organisation-person-remove"),
    path(pgettext_lazy("url", "invitations/<int:pk>/revoke/"), people.revoke_invitation, name="invitation-revoke"),
    path(pgettext_lazy("url", "fees/"), organisation_fees, name="organisation-fees"),
    path(pgettext_lazy("url", "fees/<int:pk>.pdf"), organisation_notice, name="organisation-notice"),
    path(pgettext_lazy("url", "leave/"), leave_cluster, name="leave-cluster"),
    path(pgettext_lazy("url", "stay/"), stay_in_cluster, name="stay-in-cluster"),
]
urlpatterns = [
    path("admin/", admin.site.urls),
    path("api/v1/", api.urls),
    re_path(
        r"^colours/(?P<version>[0-9a-f]{8})/(?P<primary>[0-9a-f]{6})-(?P<signal>[0-9a-f]{6})\.css$",
        needs_no_cluster(style_sheet),
        name="colours",
    ),
    path("mark/<slug:mode>.svg", needs_no_cluster(mark), name="mark"),
    re_path(r"^(?P<name>favicon\.ico|apple-touch-icon\.png)$", needs_no_cluster(icon), name="icon"),
    *monitoring_urls,
    path("robots.txt", needs_no_cluster(views.robots), name="robots"),
    path(".well-known/security.txt", needs_no_cluster(views.security), name="security"),
    path("sitemap.xml", sitemap, name="sitemap"),
    path("sitemap-<int:number>.xml", sitemap, name="sitemap-file"),
    path("mail/leave/<str:token>/", leave, name="mail-leave"),
    path("media/<path:name>", needs_no_cluster(media), name="media"),
    *i18n_patterns(
        path("", home, name="home"),
        path("share.png", picture, name="picture"),
        path(pgettext_lazy("url", "search/"), search.search, name="search"),
        path(pgettext_lazy("url", "about/"), views.about, name="about"),
        path(pgettext_lazy("url", "how-to-join/"), views.how_to_join, name="how-to-join"),
        path(pgettext_lazy("url", "personal-data/"), views.personal_data, name="personal-data"),
        path(pgettext_lazy("url", "open-data/"), open_data.open_data, name="open-data"),
        path(pgettext_lazy("url", "embed/"), open_data.embed, name="embed"),
        path(pgettext_lazy("url", "embed/wall/"), open_data.embed_wall, name="embed-wall"),
        path(pgettext_lazy("url", "members/"), include("members.urls")),
        path(pgettext_lazy("url", "for-members/"), include(for_members_urls)),
        path(pgettext_lazy("url", "my-organisation/"), my_organisation, name="my-organisation"),
        path(pgettext_lazy("url", "my-organisation/<slug:slug>/"), edit_organisation, name="edit-organisation"),
        path(pgettext_lazy("url", "my-organisation/tags/suggest/"), suggest_tags, name="suggest-tags"),
        path(pgettext_lazy("url", "my-organisation/access/<int:pk>/"), access_request, name="access-request"),
        path(pgettext_lazy("url", "invitation/<str:token>/"), invitation, name="invitation"),
        path(pgettext_lazy("url", "my-organisation/<slug:slug>/"), include(organisation_urls)),
        path(pgettext_lazy("url", "confirm-data/<str:token>/"), confirm_organisation, name="confirm-organisation"),
        path(pgettext_lazy("url", "certificate/<slug:code>/"), certificate, name="certificate"),
        path(pgettext_lazy("url", "certificate/<slug:code>/pdf/"), certificate_pdf, name="certificate-pdf"),
        path(pgettext_lazy("url", "news/"), include("news.urls")),
        path("p/<slug:slug>/", post_detail, name="page"),
        path(pgettext_lazy("url", "events/"), include("news.events.urls")),
        path(pgettext_lazy("url", "applications/"), include("applications.urls")),
        path(pgettext_lazy("url", "ballots/"), include((ballot_urls, "ballots"))),
        path(pgettext_lazy("url", "account/announcements/"), needs_no_cluster(announcements), name="announcements"),
        path(pgettext_lazy("url", "account/my-details/"), needs_no_cluster(my_details), name="my-details"),
        path(pgettext_lazy("url", "account/my-details/erase/"), ask_erasure, name="ask-erasure"),
        path(pgettext_lazy("url", "account/my-details/download/"), my_data, name="my-data"),
        # This replaces allauth's page, which leaves the link's token in the address bar.
        path(pgettext_lazy("url", "account/confirm-email/<str:token>/"), confirm_address, name="account_confirm_email"),
        # This replaces allauth's sessions page, which does not list past log-ins.
        path(pgettext_lazy("url", "account/sessions/"), needs_no_cluster(log_ins), name="log-ins"),
        path(pgettext_lazy("url", "account/log-in-again/"), needs_no_cluster(log_in_again), name="log-in-again"),
        path(pgettext_lazy("url", "account/second-factor-later/"), put_off, name="second-factor-later"),
        path(
            pgettext_lazy("url", "account/stop-change/<str:token>/"), needs_no_cluster(stop_change), name="stop-change"
        ),
        path(
            pgettext_lazy("url", "account/reset-second-factor/<str:token>/"),
            needs_no_cluster(reset_second_factor),
            name="reset-second-factor",
        ),
        path(pgettext_lazy("url", "account/link/<str:token>/"), needs_no_cluster(one_time_link), name="one-time-link"),
        # One page serves people with and without an account. It replaces allauth's separate log-in and sign-up pages.
        path(pgettext_lazy("url", "account/login/code/"), AddressView.as_view(), name="account_request_login_code"),
        path(
            pgettext_lazy("url", "account/login/code/confirm/"), CodeView.as_view(), name="account_confirm_login_code"
        ),
        path(
            pgettext_lazy("url", "account/signup/"),
            login_not_required(RedirectView.as_view(pattern_name="account_request_login_code", query_string=True)),
            name="account_signup",
        ),
        # allauth asks for the old password to change a password, but for no proof of identity to set the first one.
        path(
            pgettext_lazy("url", "account/password/set/"),
            reauthentication_required(password_set, app="allauth.account"),
            name="account_set_password",
        ),
        path(pgettext_lazy("url", "account/"), include("allauth.urls")),
        prefix_default_language=False,
    ),
]

if settings.DEMO:
    urlpatterns.append(path("demo/mail/", demo_mail, name="demo-mail"))

handler500 = "cluster_portal.pages.errors.server_error"
