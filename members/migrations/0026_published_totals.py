"""Totals leave the desk as snapshots. The first ones are those of the year that the home page shows."""

from datetime import date
from decimal import Decimal

import django.db.models.deletion
import pgtrigger.compiler
import pgtrigger.migrations
from django.db import migrations, models
from django.db.models import Q
from django.utils import timezone
from django.utils.crypto import salted_hmac


def digest(text):
    """Return the digest that `members/figures/checksums.py` makes of the text."""
    return salted_hmac("yearly figures", text, algorithm="sha256").hexdigest()[:12]


def checksums_of(year, name, values):
    """Return a checksum of each answer. That of a zero is empty."""
    return {str(pk): digest("key") + digest(f"{year} {name} {value:.2f}") if value else "" for pk, value in values.items()}


def keep_shown_totals(apps, schema_editor):
    """Publish the totals of the home page's year, counted and rounded as version 1.2.0 did."""
    year = apps.get_model("identity.Identity").objects.values_list("totals_year", flat=True).first()
    if not year:
        return
    day = timezone.localdate()
    if year < day.year:
        day = date(year, 12, 31)
    current = Q(status__in=["active", "suspended"]) & (Q(joined_on__lte=day) | Q(joined_on=None))
    past_began = Q(steps__joined_on__lte=day) | Q(steps__joined_on=None, created_at__date__lte=day)
    past = past_began & Q(steps__kind="end", steps__day__gt=day)
    members = apps.get_model("members.Member")._base_manager.exclude(status__in=["merged", "mistake"])
    answers = apps.get_model("members.YearlyFigures").objects.filter(year=year, member__in=members.filter(current | past))
    stating = set(members.filter(status="active").exclude(employees=None).values_list("pk", flat=True))
    for name in ("employees", "turnover", "exports", "research"):
        values = dict(answers.exclude(**{name: None}).values_list("member", name))
        private_answers = sum(value > 0 for value in values.values())
        if name == "employees":
            private_answers -= len(stating & set(values))
        if private_answers < 4:
            continue
        exact = Decimal(sum(values.values()))
        apps.get_model("members.PublishedTotal").objects.create(
            year=year,
            name=name,
            rounded=round(exact, 1 - exact.adjusted()),
            checksums=checksums_of(year, name, values),
            published_at=timezone.now(),
        )


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('identity', '0004_home_page'),
        ('members', '0025_undoing'),
        ('pghistory', '0007_auto_20250421_0444'),
    ]

    operations = [
        migrations.CreateModel(
            name='PublishedTotalEvent',
            fields=[
                ('pgh_id', models.AutoField(primary_key=True, serialize=False)),
                ('pgh_created_at', models.DateTimeField(auto_now_add=True)),
                ('pgh_label', models.TextField(help_text='The event label.')),
                ('year', models.PositiveSmallIntegerField(verbose_name='year')),
                ('is_correction', models.BooleanField(db_default=False, default=False)),
                ('is_withdrawn', models.BooleanField(db_default=False, default=False)),
            ],
            options={
                'abstract': False,
            },
        ),
        migrations.CreateModel(
            name='PublishedTotal',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('year', models.PositiveSmallIntegerField(verbose_name='year')),
                ('name', models.CharField(max_length=20)),
                ('rounded', models.DecimalField(decimal_places=2, max_digits=20)),
                ('checksums', models.JSONField()),
                ('published_at', models.DateTimeField()),
                ('is_correction', models.BooleanField(db_default=False, default=False)),
                ('is_withdrawn', models.BooleanField(db_default=False, default=False)),
            ],
            options={
                'constraints': [models.UniqueConstraint(fields=('year', 'name'), name='total_once_a_year')],
            },
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='publishedtotal',
            trigger=pgtrigger.compiler.Trigger(name='insert_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "members_publishedtotalevent" ("is_correction", "is_withdrawn", "pgh_context_id", "pgh_created_at", "pgh_label", "year") VALUES (NEW."is_correction", NEW."is_withdrawn", _pgh_attach_context(), NOW(), \'insert\', NEW."year"); RETURN NULL;', hash='54394bfd7d755eacc4de40e74109ef872f9c5fcb', operation='INSERT', pgid='pgtrigger_insert_insert_abeb0', table='members_publishedtotal', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='publishedtotal',
            trigger=pgtrigger.compiler.Trigger(name='update_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."is_withdrawn" IS DISTINCT FROM (NEW."is_withdrawn") OR OLD."published_at" IS DISTINCT FROM (NEW."published_at"))', func='INSERT INTO "members_publishedtotalevent" ("is_correction", "is_withdrawn", "pgh_context_id", "pgh_created_at", "pgh_label", "year") VALUES (NEW."is_correction", NEW."is_withdrawn", _pgh_attach_context(), NOW(), \'update\', NEW."year"); RETURN NULL;', hash='73e773ad8bfee7a18639c1629faf78fb33f00c0b', operation='UPDATE', pgid='pgtrigger_update_update_2bf03', table='members_publishedtotal', when='AFTER')),
        ),
        migrations.AddField(
            model_name='publishedtotalevent',
            name='pgh_context',
            field=models.ForeignKey(db_constraint=False, null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', to='pghistory.context'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='publishedtotalevent',
            trigger=pgtrigger.compiler.Trigger(name='append_only', sql=pgtrigger.compiler.UpsertTriggerSql(func="RAISE EXCEPTION 'pgtrigger: Cannot update or delete rows from % table', TG_TABLE_NAME;", hash='f27f1a144bc957610df69bf01d6b9f633c244488', operation='UPDATE OR DELETE', pgid='pgtrigger_append_only_fcf42', table='members_publishedtotalevent', when='BEFORE')),
        ),
        migrations.RunPython(keep_shown_totals, migrations.RunPython.noop),
    ]
