"""What undoing needs: cancelled refunds, notices that go after all, and endings that no longer count."""

import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0024_statement_answers'),
    ]

    operations = [
        migrations.RemoveConstraint(
            model_name='membershipstep',
            name='membership_step_known',
        ),
        migrations.RemoveConstraint(
            model_name='payment',
            name='payment_or_reversal',
        ),
        migrations.AddField(
            model_name='fee',
            name='is_notice_cancelled',
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
        migrations.AddField(
            model_name='payment',
            name='cancels',
            field=models.OneToOneField(blank=True, null=True, on_delete=django.db.models.deletion.PROTECT, related_name='cancellation', to='members.payment'),
        ),
        migrations.AlterField(
            model_name='membershipstep',
            name='kind',
            field=models.CharField(choices=[('admit', 'Admitted to the cluster'), ('suspend', 'Suspended'), ('return', 'Returned after a suspension'), ('end', 'Left the cluster'), ('readmit', 'Returned'), ('found', 'Became a founder'), ('end-founding', 'No longer a founder'), ('coordinate', 'Became the coordinator'), ('mistake', 'Entered by mistake'), ('void-end', 'Left the cluster, which was undone'), ('void-readmit', 'Returned, which was undone')], max_length=12),
        ),
        migrations.AlterField(
            model_name='payment',
            name='cause',
            field=models.CharField(blank=True, choices=[('mistake', 'recorded by mistake'), ('returned', 'returned to the payer'), ('replaced', 'found in a bank statement'), ('restored', 'the return was recorded by mistake')], max_length=10, verbose_name='reason'),
        ),
        migrations.AddConstraint(
            model_name='membershipstep',
            constraint=models.CheckConstraint(condition=models.Q(('kind__in', ['admit', 'suspend', 'return', 'end', 'readmit', 'found', 'end-founding', 'coordinate', 'mistake', 'void-end', 'void-readmit'])), name='membership_step_known'),
        ),
        migrations.AddConstraint(
            model_name='payment',
            constraint=models.CheckConstraint(condition=models.Q(models.Q(('amount__gt', 0), ('cause', ''), ('reverses', None)), models.Q(('amount__lt', 0), ('cause__in', ['mistake', 'returned', 'replaced']), ('reverses__isnull', False)), models.Q(('amount__gt', 0), ('cancels__isnull', False), ('cause', 'restored'), ('reverses__isnull', False)), _connector='OR'), name='payment_or_reversal'),
        ),
    ]
