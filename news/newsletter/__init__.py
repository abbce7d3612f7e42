"""The newsletter: a mailing to members and subscribers that gathers several posts."""
