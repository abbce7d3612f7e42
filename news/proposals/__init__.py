"""The posts that members propose: their form, the decision at the desk, and what then goes to the author."""
