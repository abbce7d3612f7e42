"""A faster base class for the migration that creates an app's first tables."""

from django.db import migrations
from django.db.backends.base.schema import BaseDatabaseSchemaEditor
from django.db.migrations.state import ProjectState


class InitialMigration(migrations.Migration):
    """A migration that runs every operation against the final state of the models.

    Django rebuilds the model state after each operation, which takes most of a migration's time. That is needed only if
    an operation alters something that an earlier one created. Here every operation creates something new.
    """

    initial = True

    def apply(
        self, project_state: ProjectState, schema_editor: BaseDatabaseSchemaEditor, collect_sql: bool = False
    ) -> ProjectState:
        """Apply the migration, computing the models' final state once instead of after each operation, for speed."""
        if collect_sql:
            # `sqlmigrate` prints the statements of each operation separately.
            return super().apply(project_state, schema_editor, collect_sql)
        state = self.mutate_state(ProjectState(project_state.models, project_state.real_apps), preserve=False)
        for operation in self.operations:
            operation.database_forwards(self.app_label, schema_editor, state, state)
        return state
