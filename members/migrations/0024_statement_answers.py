"""What the review of a bank statement remembers, and which credit has replaced which payment by hand."""

from datetime import timedelta
from decimal import Decimal

import django.db.models.deletion
import django.utils.timezone
from django.apps.registry import Apps
from django.db import migrations, models
from django.db.backends.base.schema import BaseDatabaseSchemaEditor

import cluster_portal.base.dates


def link_replaced_payments(apps: Apps, schema_editor: BaseDatabaseSchemaEditor | None) -> None:
    """Find the credit for each payment by hand that version 1.2.0 replaced, so that undoing it asks about the payment.

    That version saved the credits of a statement just before the reversals, and chose by amount, fee and day.
    """
    payments = apps.get_model('members', 'Payment')._base_manager
    links = apps.get_model('members', 'ReplacedPayment')._base_manager
    for reversal in payments.filter(cause='replaced').select_related('fee').order_by('pk'):
        credits = payments.filter(
            pk__lt=reversal.pk,
            fee__member=reversal.fee.member_id,
            reverses=None,
            bank_entry__isnull=False,
            recorded_by=reversal.recorded_by_id,
            recorded_at__gt=reversal.recorded_at - timedelta(minutes=1),
        )
        ranked = []
        for credit in credits.select_related('bank_entry'):
            free = credit.bank_entry.amount - sum(link.amount for link in links.filter(bank_entry=credit.bank_entry))
            misfits = (free < -reversal.amount, free != -reversal.amount, credit.fee_id != reversal.fee_id)
            ranked.append((misfits, abs(credit.day - reversal.day), credit.bank_entry_id))
        if ranked:
            links.create(payment_id=reversal.reverses_id, bank_entry_id=min(ranked)[-1], amount=-reversal.amount)


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0023_lowered_fees'),
    ]

    operations = [
        migrations.AddField(
            model_name='bankentry',
            name='is_lump',
            field=models.BooleanField(blank=True, null=True),
        ),
        migrations.CreateModel(
            name='DismissedEntry',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('key', models.CharField(max_length=64, unique=True)),
                ('day', models.DateField(validators=[cluster_portal.base.dates.day_until_now])),
                ('amount', models.DecimalField(decimal_places=2, max_digits=9)),
                ('duplicate_of', models.CharField(blank=True, max_length=64)),
                ('is_answered', models.BooleanField(default=True)),
            ],
        ),
        migrations.CreateModel(
            name='ReplacedPayment',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('amount', models.DecimalField(decimal_places=2, max_digits=9)),
                ('refunded', models.DecimalField(decimal_places=2, default=Decimal('0.00'), max_digits=9)),
                ('bank_entry', models.ForeignKey(on_delete=django.db.models.deletion.PROTECT, related_name='replacements', to='members.bankentry')),
                ('payment', models.ForeignKey(on_delete=django.db.models.deletion.PROTECT, related_name='replacements', to='members.payment')),
            ],
            options={
                'ordering': ['pk'],
            },
        ),
        migrations.CreateModel(
            name='StatementPeriod',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('iban', models.CharField(max_length=34)),
                ('start', models.DateTimeField()),
                ('end', models.DateTimeField()),
            ],
            options={
                'constraints': [models.CheckConstraint(condition=models.Q(('start__lt', models.F('end'))), name='statement_period_in_order')],
            },
        ),
        migrations.CreateModel(
            name='UnansweredEntry',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('key', models.CharField(max_length=64)),
                ('day', models.DateField(validators=[cluster_portal.base.dates.day_until_now])),
                ('amount', models.DecimalField(decimal_places=2, max_digits=9)),
                ('asked_at', models.DateTimeField(default=django.utils.timezone.now)),
                ('member', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='unanswered_entries', to='members.member')),
            ],
            options={
                'ordering': ['day', 'key', 'pk'],
            },
        ),
        migrations.RunPython(link_replaced_payments, migrations.RunPython.noop),
    ]
