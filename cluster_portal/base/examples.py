"""Decides whether a page must say that a made-up record is an example."""

# The names of the demo's records end in this, so that emails and lists without any other mark show it too.
MARK_IN_NAME = "(pavyzdys)"


class MayBeExample:
    """A mixin for a model that has the field `is_example`."""

    is_example: object

    @property
    def is_unmarked_example(self) -> bool:
        """Whether this is an example whose name does not say so."""
        return bool(self.is_example) and MARK_IN_NAME not in str(self)
