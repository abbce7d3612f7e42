"""The installer and the `portal` command for production servers.

Both start on Debian's Python, 3.11 or newer, which has no packages. So they use only the standard library, and those
modules of the portal that say that they need nothing else. `installation` and `mail_check` run on the portal's Python.
"""
