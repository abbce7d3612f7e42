"""The URLs of events and calls. An event or call itself is shown at the URL of its post."""

from django.urls import path
from django.utils.translation import pgettext_lazy

from news.calls import author_views
from news.calls import views as calls
from news.events import registration_views, views
from news.mail import links
from news.surveys import views as surveys

app_name = "events"
urlpatterns = [
    path("", views.event_list, name="list"),
    path(pgettext_lazy("url", "calendar.ics"), views.calendar_feed, name="calendar"),
    path(pgettext_lazy("url", "link/<str:token>/"), links.respond_by_link_view, name="link"),
    path(pgettext_lazy("url", "<slug:slug>/registration/"), registration_views.registration_view, name="registration"),
    path(pgettext_lazy("url", "<slug:slug>/answer/"), calls.logged_in_answer_view, name="answer"),
    path(pgettext_lazy("url", "<slug:slug>/close/"), author_views.close_call_view, name="close"),
    path(pgettext_lazy("url", "<slug:slug>/survey/"), surveys.logged_in_survey_view, name="survey"),
]
