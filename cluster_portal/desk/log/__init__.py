"""The desk's audit log: who changed which record and when, with the old and new values."""
