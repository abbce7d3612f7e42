"""The joint projects of members. They are a kind of post."""
