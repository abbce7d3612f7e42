"""The installer and the `portal` command for production servers.

They run on Debian's Python before any dependencies are installed, so they use only the standard library, and those
modules of the portal that say that they need nothing else.
"""
