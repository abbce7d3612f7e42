"""The page on which a representative asks to change a member's record."""

from tests.support.clients import log_in

RECORD = "/mano-organizacija/alfa/duomenys/"


def opened(client, person) -> dict:
    """Log in as `person`, open the record page, and return the POST data of its unchanged form."""
    form = log_in(client, person).get(RECORD).context["form"]
    values = {name: form[name].value() for name in form.fields if name != "logo"}
    return {name: value for name, value in values.items() if value not in (None, "")}
