"""Placeholder email addresses for people whose data have been erased."""

# RFC 2606 reserves ".invalid", so no email can be delivered there.
DOMAIN = "anonymised.invalid"
# This replaces an email address that had no account.
FORGOTTEN = f"forgotten@{DOMAIN}"


def placeholder_email_address(number: int) -> str:
    """Return the placeholder email address for the erased user with this primary key."""
    return f"person-{number}@{DOMAIN}"


def is_erased_address(address: str) -> bool:
    return address.endswith(f"@{DOMAIN}")
