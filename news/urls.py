"""The URLs of the news. The pattern for a post comes last, because its slug would also match the other paths."""

from django.urls import path
from django.utils.translation import pgettext_lazy

from news import views
from news.feeds import feed
from news.mail.subscription import confirm, subscribe

app_name = "news"
urlpatterns = [
    path("", views.post_list, name="list"),
    path("atom.xml", feed, name="feed"),
    path(pgettext_lazy("url", "subscribe/"), subscribe, name="subscribe"),
    path(pgettext_lazy("url", "subscribe/<str:token>/"), confirm, name="confirm"),
    path(pgettext_lazy("url", "files/<int:pk>/"), views.serve_post_file, name="file"),
    path("<slug:slug>/", views.post_detail, name="detail"),
]
