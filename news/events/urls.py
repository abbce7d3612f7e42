"""The URLs of events and calls. An event or call itself is shown at the URL of its post."""

from django.urls import path
from django.utils.translation import pgettext_lazy

from news.calls import author_views
from news.calls import views as calls
from news.events import registration_views, views
from news.mail import links

app_name = "events"
urlpatterns = [
    path("", views.event_list, name="list"),
    path(pgettext_lazy("url", "calendar.ics"), views.calendar, name="calendar"),
    path(pgettext_lazy("url", "link/<str:token>/"), links.by_link, name="link"),
    path(pgettext_lazy("url", "<slug:slug>/registration/"), registration_views.registration, name="registration"),
    path(pgettext_lazy("url", "<slug:slug>/answer/"), calls.from_page, name="answer"),
    path(pgettext_lazy("url", "<slug:slug>/close/"), author_views.close, name="close"),
]
