"""A helper for values that are typed as optional but cannot be None where they are used."""


def require_not_none[T](value: T | None) -> T:
    """Return the value, or raise LookupError if it is None.

    Use it where a status or a database constraint guarantees the value, but the type checker cannot know that.
    """
    if value is None:
        raise LookupError("a required value is missing")
    return value
