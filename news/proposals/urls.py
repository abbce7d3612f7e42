"""The URLs of the pages on which a member's person proposes posts."""

from django.urls import path
from django.utils.translation import pgettext_lazy

from news.proposals import views

app_name = "proposals"
urlpatterns = [
    path("", views.proposal_list, name="list"),
    path(pgettext_lazy("url", "new/"), views.write_proposal, name="new"),
    path("<int:pk>/", views.write_proposal, name="edit"),
    path(pgettext_lazy("url", "<int:pk>/withdraw/"), views.withdraw_proposal, name="withdraw"),
]
