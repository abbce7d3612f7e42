#!/usr/bin/env python3
"""Django's command-line utility. While `make run` is running, it uses that portal's database automatically."""

from cluster_portal.__main__ import manage

if __name__ == "__main__":
    manage()
