"""The installer and the `portal` command for production servers.

They run on Debian's Python, 3.11 or newer, before the portal's own Python is found and its packages are installed. So
they use only the standard library, and those modules of the portal that say that they need nothing else.
"""
