"""Tests that programs which follow the user documents keep working, and that the data of every release still opens.

`surface.txt` lists what the releases have promised, such as URLs, the API, commands, variables and file formats. Python
names and the fields of forms are not promised, and of the desk's URLs only those in `surface.DESK_PATHS` are.

Each archive is a backup made by a release. The commit of 1.1.0 still called itself 1.0.0, and so does its manifest.
`member_lists/` has untidy files that a release has imported. `1.7.0.portal` is a trial's file, as
`tests/journeys/test_day_one.py` downloads it.

At a release, run `python -m tests.released` to add the new entries to the surface, and then `make snapshot`. If there
are new tables or columns, make another archive:

    export DATA_DIR=/tmp/portal                          # in two terminals
    SECRET_KEY=<that of tests/conftest.py> make run      # in the first
    xz -dc tests/released/2.1.0.tar.xz > /tmp/last.tar && manage.py restore /tmp/last.tar --replace --stood-still
    manage.py backup /tmp/new                            # after using the new features; then compress with xz -9

Suspend the worker before the restore. It would send the waiting emails and delete the expired rows. A restore
drops the record of off-site copies, so run `manage.py offsite done` before the backup.

Then add the pages that show the new data to `PAGES` in `test_data.py`. After the release, add its commit below, let
`tests/deploy/drill.py` upgrade from it, and turn the goals of `tests/benchmarks/waiting.py` that it met into guards.
"""

COMMITS = {
    "1.0.0": "6d153ee",
    "1.1.0": "cc07788b",
    "1.2.0": "755527aa",
    "1.3.0": "4994e8cd",
    "1.4.0": "c384f7b6",
    "1.5.0": "97029e29",
    "1.6.0": "87cc5bd8",
    "1.7.0": "649cef17",
    "1.8.0": "1076aa55",
    "2.0.0": "6dc72850",
}
PREVIOUS_VERSION = list(COMMITS)[-1]
