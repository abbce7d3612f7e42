"""Whether a member left or was excluded, and to whom a coordinator has handed over."""

import django.db.models.deletion
import pgtrigger.compiler
import pgtrigger.migrations
from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0029_invitation_to_contact'),
    ]

    operations = [
        migrations.AddField(
            model_name='membershipstep',
            name='ending',
            field=models.CharField(blank=True, choices=[('left', 'Left the cluster'), ('excluded', 'Excluded from the cluster')], db_default='', default='', max_length=8, verbose_name='how the membership ended'),
        ),
        migrations.AddField(
            model_name='user',
            name='successor',
            field=models.ForeignKey(editable=False, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name='predecessors', to=settings.AUTH_USER_MODEL),
        ),
        migrations.AlterField(
            model_name='membershipstep',
            name='kind',
            field=models.CharField(choices=[('admit', 'Admitted to the cluster'), ('suspend', 'Suspended'), ('return', 'Returned after a suspension'), ('end', 'Membership ended'), ('readmit', 'Returned'), ('found', 'Became a founder'), ('end-founding', 'No longer a founder'), ('coordinate', 'Became the coordinator'), ('mistake', 'Entered by mistake'), ('void-end', 'Membership ended, which was undone'), ('void-readmit', 'Returned, which was undone')], max_length=12),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='user',
            trigger=pgtrigger.compiler.Trigger(name='returns_without_successor', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (NEW."is_staff" AND NOT OLD."is_staff")', func='NEW.successor_id := NULL; RETURN NEW;', hash='676ddaa4b41130e064b15f893185ca5566982e1c', operation='UPDATE OF "is_staff"', pgid='pgtrigger_returns_without_successor_aa7ce', table='members_user', when='BEFORE')),
        ),
        migrations.AddConstraint(
            model_name='membershipstep',
            constraint=models.CheckConstraint(condition=models.Q(('ending', ''), models.Q(('ending__in', ['left', 'excluded']), ('kind__in', ['end', 'void-end'])), _connector='OR'), name='membership_step_ending_known'),
        ),
    ]
