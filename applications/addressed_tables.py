"""The contact entries that follow an applicant to a new email address (see `members/people/moving.py`)."""

from django.db.models import QuerySet

from applications.models import Application
from members.models import User
from members.people.moving import AddressedTable


class ApplicationContacts(AddressedTable[Application]):
    """The applications' contact emails, which get copies of emails and pass to the member."""

    model = Application
    address_field = "contact_email"
    gives_access = True

    def organisations_at(self, user: User, address: str) -> list[str]:
        """Leave out other people's applications, because anybody can enter any address in a draft."""
        return [application.name for application in self.own_rows(user, address)]

    def own_rows(self, user: User, address: str) -> QuerySet[Application]:
        return self.rows_at(address).filter(applicant=user)
