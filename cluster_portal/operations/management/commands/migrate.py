"""Django's `migrate`, as the owner of the tables."""

from pathlib import Path
from typing import Any

from django.conf import settings
from django.core.management.base import CommandError, CommandParser, no_translations
from django.core.management.commands import migrate
from django.db import connection, transaction
from django.db.migrations.executor import MigrationExecutor

from cluster_portal import operations
from cluster_portal.base.database import as_owner

SQL = Path(operations.__file__).parent / "sql"
MUST_PAUSE = 3  # the exit status by which `portal upgrade` knows


class Command(migrate.Command):
    help = (
        f"{migrate.Command.help} Connects by DATABASE_OWNER_URL where it is set, and gives the role in DATABASE_URL its"
        " rights."
    )

    def add_arguments(self, parser: CommandParser) -> None:
        super().add_arguments(parser)
        parser.add_argument(
            "--while-serving",
            action="store_true",
            help=f"refuse, with exit status {MUST_PAUSE}, where a migration does not say “old_code_works = True”",
        )

    @no_translations
    def handle(self, *args: Any, **options: Any) -> None:
        """The guards come last: migrations bring new tables, and the packages' own versions of some functions."""
        runtime = settings.DATABASES["default"]["USER"] if settings.DATABASE_OWNER_URL else ""
        if settings.DATABASE_OWNER_URL and not runtime:
            raise CommandError("DATABASE_URL names no role: write it before the @, as in postgres://portal@/portal")
        with as_owner():
            with connection.cursor() as cursor:
                cursor.execute("SELECT current_user, has_schema_privilege('public', 'CREATE')")
                role, may = cursor.fetchone()
            if not may:
                raise CommandError(f"The role “{role}” may not make tables: set DATABASE_OWNER_URL to their owner.")
            if options["while_serving"] and (breaking := breaking_migrations()):
                raise CommandError(f"The old code cannot serve beside {', '.join(breaking)}.", returncode=MUST_PAUSE)
            super().handle(*args, **options)
            if not options["plan"]:
                create_guards(runtime)


@transaction.atomic
def create_guards(runtime: str = "") -> None:
    """Bring the guards that hold for all tables alike up to date; with `runtime`, give that role the rights that the
    portal needs and no others.
    """
    with connection.cursor() as cursor:
        cursor.execute((SQL / "guards.sql").read_text())
        if runtime:
            cursor.execute("SELECT set_config('portal.runtime', %s, true)", [runtime])
            cursor.execute((SQL / "rights.sql").read_text())


def breaking_migrations() -> list[str]:
    """Which of the migrations that are still to be made do not declare that the code of the release before works on
    their tables.
    """
    executor = MigrationExecutor(connection)
    plan = executor.migration_plan(executor.loader.graph.leaf_nodes())
    return [str(migration) for migration, _backwards in plan if not getattr(migration, "old_code_works", False)]
