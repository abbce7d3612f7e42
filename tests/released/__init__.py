"""What was released goes on working.

`surface.txt` lists all that users and programs rely on in any release, and each archive is a backup that a release
made. Version 1.0.0 is commit 6d153ee, and version 1.1.0 is commit cc07788b. That commit still called itself 1.0.0, and
so does the manifest of its archive.

At a release, `python -m tests.released` adds what is new to the surface. If there are new tables, make another archive:

    export DATA_DIR=/tmp/portal                          # in two terminals
    SECRET_KEY=<that of tests/conftest.py> make run      # in the first
    xz -dc tests/released/1.1.0.tar.xz > /tmp/last.tar && manage.py restore /tmp/last.tar --replace --stood-still
    manage.py backup /tmp/new                            # once you have worked with what is new; then pack it by xz -9

Then say in `PAGES` of `test_data.py` where people read the new data.
"""
