"""Decides whether a page must say that a made-up record is an example."""

# The names of the demo's records end in this, so that emails and lists without any other mark show it too.
MARK_IN_NAME = "(pavyzdys)"


class MayBeExample:
    """A mixin for a model that has the field `is_example`."""

    is_example: object

    @property
    def is_unmarked_example(self) -> bool:
        """Whether the record is made up but its name lacks the mark, so that a page must add one."""
        return bool(self.is_example) and MARK_IN_NAME not in str(self)
