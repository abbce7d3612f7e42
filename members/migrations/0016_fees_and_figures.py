import cluster_portal.base.dates
import django.contrib.postgres.fields
import django.db.models.constraints
import django.db.models.deletion
import django.utils.timezone
import pgtrigger.compiler
import pgtrigger.migrations
from decimal import Decimal
from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0015_attachments'),
        ('pghistory', '0007_auto_20250421_0444'),
    ]

    operations = [
        migrations.CreateModel(
            name='BankEntry',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('key', models.CharField(editable=False, max_length=64, unique=True)),
                ('day', models.DateField(validators=[cluster_portal.base.dates.day_until_now], verbose_name='day')),
                ('amount', models.DecimalField(decimal_places=2, max_digits=9, verbose_name='amount')),
                ('payer_name', models.CharField(blank=True, max_length=140, verbose_name='payer')),
                ('payer_iban', models.CharField(blank=True, max_length=34, verbose_name='payer’s account')),
                ('purpose', models.CharField(blank=True, max_length=500, verbose_name='purpose of the payment')),
            ],
            options={
                'verbose_name': 'entry of a bank statement',
                'verbose_name_plural': 'entries of bank statements',
            },
        ),
        migrations.CreateModel(
            name='FeeClassEvent',
            fields=[
                ('pgh_id', models.AutoField(primary_key=True, serialize=False)),
                ('pgh_created_at', models.DateTimeField(auto_now_add=True)),
                ('pgh_label', models.TextField(help_text='The event label.')),
                ('id', models.BigIntegerField()),
                ('name_lt', models.CharField(blank=True, max_length=100, verbose_name='name (Lithuanian)')),
                ('name_en', models.CharField(blank=True, max_length=100, verbose_name='name (English)')),
                ('amount', models.DecimalField(decimal_places=2, max_digits=9, verbose_name='yearly fee')),
                ('from_employees', models.PositiveIntegerField(blank=True, null=True, verbose_name='from this many employees')),
            ],
            options={
                'abstract': False,
            },
        ),
        migrations.CreateModel(
            name='FeeEvent',
            fields=[
                ('pgh_id', models.AutoField(primary_key=True, serialize=False)),
                ('pgh_created_at', models.DateTimeField(auto_now_add=True)),
                ('pgh_label', models.TextField(help_text='The event label.')),
                ('id', models.BigIntegerField()),
                ('year', models.PositiveSmallIntegerField(verbose_name='year')),
                ('kind', models.CharField(choices=[('yearly', 'membership fee'), ('entry', 'entry fee'), ('debt', 'earlier debt')], default='yearly', max_length=10, verbose_name='kind')),
                ('amount', models.DecimalField(decimal_places=2, max_digits=9, verbose_name='amount')),
                ('due_on', models.DateField(blank=True, null=True, validators=[cluster_portal.base.dates.day_or_moment_to_come], verbose_name='last day to pay')),
                ('reminded_at', models.DateTimeField(blank=True, null=True, verbose_name='last reminder')),
                ('invoice_number', models.CharField(blank=True, max_length=40, verbose_name='number of the accountant’s invoice')),
                ('created_at', models.DateTimeField(default=django.utils.timezone.now, editable=False)),
            ],
            options={
                'abstract': False,
            },
        ),
        migrations.CreateModel(
            name='FeeSettings',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('payee', models.CharField(max_length=140, verbose_name='payee’s legal name')),
                ('iban', models.CharField(max_length=34, verbose_name='account (IBAN)')),
                ('days_to_pay', models.PositiveSmallIntegerField(default=30, verbose_name='days to pay')),
                ('entry_fee', models.DecimalField(decimal_places=2, default=Decimal('0.00'), max_digits=9, verbose_name='entry fee')),
                ('statement_until', models.DateField(editable=False, null=True, validators=[cluster_portal.base.dates.day_until_now])),
            ],
            options={
                'verbose_name': 'settings of fees',
                'verbose_name_plural': 'settings of fees',
            },
        ),
        migrations.CreateModel(
            name='FeeSettingsEvent',
            fields=[
                ('pgh_id', models.AutoField(primary_key=True, serialize=False)),
                ('pgh_created_at', models.DateTimeField(auto_now_add=True)),
                ('pgh_label', models.TextField(help_text='The event label.')),
                ('id', models.BigIntegerField()),
                ('payee', models.CharField(max_length=140, verbose_name='payee’s legal name')),
                ('iban', models.CharField(max_length=34, verbose_name='account (IBAN)')),
                ('days_to_pay', models.PositiveSmallIntegerField(default=30, verbose_name='days to pay')),
                ('entry_fee', models.DecimalField(decimal_places=2, default=Decimal('0.00'), max_digits=9, verbose_name='entry fee')),
            ],
            options={
                'abstract': False,
            },
        ),
        migrations.CreateModel(
            name='Payment',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('amount', models.DecimalField(decimal_places=2, max_digits=9, verbose_name='amount')),
                ('day', models.DateField(validators=[cluster_portal.base.dates.day_until_now], verbose_name='day')),
                ('cause', models.CharField(blank=True, choices=[('mistake', 'recorded by mistake'), ('returned', 'returned to the payer'), ('replaced', 'found in a bank statement')], max_length=10, verbose_name='reason')),
                ('recorded_at', models.DateTimeField(default=django.utils.timezone.now, verbose_name='recorded')),
            ],
            options={
                'verbose_name': 'payment',
                'verbose_name_plural': 'payments',
                'ordering': ['day', 'pk'],
            },
        ),
        migrations.CreateModel(
            name='PaymentNotice',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('year', models.PositiveSmallIntegerField(verbose_name='year')),
                ('sequence', models.PositiveIntegerField(verbose_name='number in the year')),
                ('amount', models.DecimalField(decimal_places=2, max_digits=9, verbose_name='amount')),
                ('to_pay', models.DecimalField(decimal_places=2, max_digits=9, verbose_name='to pay')),
                ('due_on', models.DateField(validators=[cluster_portal.base.dates.day_or_moment_to_come], verbose_name='last day to pay')),
                ('payee', models.CharField(max_length=140, verbose_name='payee’s legal name')),
                ('iban', models.CharField(max_length=34, verbose_name='account (IBAN)')),
                ('member_name', models.CharField(max_length=200, verbose_name='name')),
                ('company_code', models.CharField(blank=True, max_length=20, verbose_name='company code')),
                ('issued_at', models.DateTimeField(default=django.utils.timezone.now, verbose_name='issued')),
            ],
            options={
                'verbose_name': 'payment notice',
                'verbose_name_plural': 'payment notices',
                'ordering': ['pk'],
            },
        ),
        migrations.CreateModel(
            name='YearlyFigures',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('year', models.PositiveSmallIntegerField(verbose_name='year')),
                ('employees', models.PositiveIntegerField(blank=True, null=True, verbose_name='employees')),
                ('turnover', models.DecimalField(blank=True, decimal_places=2, max_digits=14, null=True, verbose_name='turnover')),
                ('exports', models.DecimalField(blank=True, decimal_places=2, max_digits=14, null=True, verbose_name='exports')),
                ('research', models.DecimalField(blank=True, decimal_places=2, max_digits=14, null=True, verbose_name='R&D spending')),
                ('asked_at', models.DateTimeField(editable=False, null=True)),
                ('answered_at', models.DateTimeField(editable=False, null=True)),
            ],
            options={
                'verbose_name': 'yearly figures',
                'verbose_name_plural': 'yearly figures',
            },
        ),
        migrations.CreateModel(
            name='YearlyFiguresEvent',
            fields=[
                ('pgh_id', models.AutoField(primary_key=True, serialize=False)),
                ('pgh_created_at', models.DateTimeField(auto_now_add=True)),
                ('pgh_label', models.TextField(help_text='The event label.')),
                ('year', models.PositiveSmallIntegerField(verbose_name='year')),
            ],
            options={
                'abstract': False,
            },
        ),
        migrations.AddField(
            model_name='departure',
            name='about_fees',
            field=models.JSONField(editable=False, null=True),
        ),
        migrations.AlterField(
            model_name='user',
            name='desk_areas',
            field=django.contrib.postgres.fields.ArrayField(base_field=models.CharField(choices=[('applications', 'Applications'), ('members', 'Members'), ('fees', 'Fees'), ('news', 'News'), ('settings', 'Settings')], max_length=12), blank=True, default=list, size=None, verbose_name='works on'),
        ),
        migrations.AlterField(
            model_name='userevent',
            name='desk_areas',
            field=django.contrib.postgres.fields.ArrayField(base_field=models.CharField(choices=[('applications', 'Applications'), ('members', 'Members'), ('fees', 'Fees'), ('news', 'News'), ('settings', 'Settings')], max_length=12), blank=True, default=list, size=None, verbose_name='works on'),
        ),
        migrations.CreateModel(
            name='Fee',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('year', models.PositiveSmallIntegerField(verbose_name='year')),
                ('kind', models.CharField(choices=[('yearly', 'membership fee'), ('entry', 'entry fee'), ('debt', 'earlier debt')], default='yearly', max_length=10, verbose_name='kind')),
                ('amount', models.DecimalField(decimal_places=2, max_digits=9, verbose_name='amount')),
                ('paid', models.DecimalField(decimal_places=2, default=Decimal('0.00'), editable=False, max_digits=9)),
                ('due_on', models.DateField(blank=True, null=True, validators=[cluster_portal.base.dates.day_or_moment_to_come], verbose_name='last day to pay')),
                ('reminded_at', models.DateTimeField(blank=True, null=True, verbose_name='last reminder')),
                ('invoice_number', models.CharField(blank=True, max_length=40, verbose_name='number of the accountant’s invoice')),
                ('created_at', models.DateTimeField(default=django.utils.timezone.now, editable=False)),
                ('member', models.ForeignKey(on_delete=django.db.models.deletion.PROTECT, related_name='fees', to='members.member', verbose_name='member')),
            ],
            options={
                'verbose_name': 'fee',
                'verbose_name_plural': 'fees',
                'ordering': ['year', 'pk'],
            },
        ),
        migrations.CreateModel(
            name='FeeClass',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('name_lt', models.CharField(blank=True, max_length=100, verbose_name='name (Lithuanian)')),
                ('name_en', models.CharField(blank=True, max_length=100, verbose_name='name (English)')),
                ('amount', models.DecimalField(decimal_places=2, max_digits=9, verbose_name='yearly fee')),
                ('from_employees', models.PositiveIntegerField(blank=True, null=True, verbose_name='from this many employees')),
            ],
            options={
                'verbose_name': 'class of fee',
                'verbose_name_plural': 'classes of fee',
                'ordering': [models.OrderBy(models.F('from_employees'), nulls_last=True), 'pk'],
                'constraints': [models.CheckConstraint(condition=models.Q(('amount__gte', 0)), name='fee_class_not_negative'), models.UniqueConstraint(deferrable=django.db.models.constraints.Deferrable['DEFERRED'], fields=('from_employees',), name='fee_class_once_a_size')],
            },
        ),
        migrations.CreateModel(
            name='BillingEvent',
            fields=[
                ('pgh_id', models.AutoField(primary_key=True, serialize=False)),
                ('pgh_created_at', models.DateTimeField(auto_now_add=True)),
                ('pgh_label', models.TextField(help_text='The event label.')),
                ('member', models.ForeignKey(db_constraint=False, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', related_query_name='+', serialize=False, to='members.member')),
                ('pgh_context', models.ForeignKey(db_constraint=False, null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', to='pghistory.context')),
                ('fee_class', models.ForeignKey(blank=True, db_constraint=False, null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', related_query_name='+', to='members.feeclass', verbose_name='class of fee')),
            ],
            options={
                'abstract': False,
            },
        ),
        migrations.CreateModel(
            name='Billing',
            fields=[
                ('member', models.OneToOneField(on_delete=django.db.models.deletion.CASCADE, primary_key=True, related_name='billing', serialize=False, to='members.member')),
                ('email', models.EmailField(blank=True, max_length=254, verbose_name='billing email')),
                ('fee_class', models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name='+', to='members.feeclass', verbose_name='class of fee')),
            ],
            options={
                'verbose_name': 'billing details',
                'verbose_name_plural': 'billing details',
            },
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='feeclass',
            trigger=pgtrigger.compiler.Trigger(name='insert_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "members_feeclassevent" ("amount", "from_employees", "id", "name_en", "name_lt", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id") VALUES (NEW."amount", NEW."from_employees", NEW."id", NEW."name_en", NEW."name_lt", _pgh_attach_context(), NOW(), \'insert\', NEW."id"); RETURN NULL;', hash='bcf8ab7978aa1cf8830a4dd77b3288d860e7ab28', operation='INSERT', pgid='pgtrigger_insert_insert_4a3f6', table='members_feeclass', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='feeclass',
            trigger=pgtrigger.compiler.Trigger(name='update_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD.* IS DISTINCT FROM NEW.*)', func='INSERT INTO "members_feeclassevent" ("amount", "from_employees", "id", "name_en", "name_lt", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id") VALUES (NEW."amount", NEW."from_employees", NEW."id", NEW."name_en", NEW."name_lt", _pgh_attach_context(), NOW(), \'update\', NEW."id"); RETURN NULL;', hash='11b7db101b1ce78670ef582674fc3ebeac44ad58', operation='UPDATE', pgid='pgtrigger_update_update_b8daa', table='members_feeclass', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='feeclass',
            trigger=pgtrigger.compiler.Trigger(name='delete_delete', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "members_feeclassevent" ("amount", "from_employees", "id", "name_en", "name_lt", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id") VALUES (OLD."amount", OLD."from_employees", OLD."id", OLD."name_en", OLD."name_lt", _pgh_attach_context(), NOW(), \'delete\', OLD."id"); RETURN NULL;', hash='555285046d405bd3cb104a1faf0ac6c04dba8b40', operation='DELETE', pgid='pgtrigger_delete_delete_132c3', table='members_feeclass', when='AFTER')),
        ),
        migrations.AddField(
            model_name='feeclassevent',
            name='pgh_context',
            field=models.ForeignKey(db_constraint=False, null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', to='pghistory.context'),
        ),
        migrations.AddField(
            model_name='feeclassevent',
            name='pgh_obj',
            field=models.ForeignKey(db_constraint=False, on_delete=django.db.models.deletion.DO_NOTHING, related_name='events', to='members.feeclass'),
        ),
        migrations.AddField(
            model_name='feeevent',
            name='member',
            field=models.ForeignKey(db_constraint=False, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', related_query_name='+', to='members.member', verbose_name='member'),
        ),
        migrations.AddField(
            model_name='feeevent',
            name='pgh_context',
            field=models.ForeignKey(db_constraint=False, null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', to='pghistory.context'),
        ),
        migrations.AddField(
            model_name='feeevent',
            name='pgh_obj',
            field=models.ForeignKey(db_constraint=False, on_delete=django.db.models.deletion.DO_NOTHING, related_name='events', to='members.fee'),
        ),
        migrations.AddConstraint(
            model_name='feesettings',
            constraint=models.CheckConstraint(condition=models.Q(('id', 1)), name='fee_settings_once'),
        ),
        migrations.AddConstraint(
            model_name='feesettings',
            constraint=models.CheckConstraint(condition=models.Q(('entry_fee__gte', 0)), name='entry_fee_not_negative'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='feesettings',
            trigger=pgtrigger.compiler.Trigger(name='insert_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "members_feesettingsevent" ("days_to_pay", "entry_fee", "iban", "id", "payee", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id") VALUES (NEW."days_to_pay", NEW."entry_fee", NEW."iban", NEW."id", NEW."payee", _pgh_attach_context(), NOW(), \'insert\', NEW."id"); RETURN NULL;', hash='814d1155274ba47fff20c13cff43f926e6fbd2a6', operation='INSERT', pgid='pgtrigger_insert_insert_801c5', table='members_feesettings', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='feesettings',
            trigger=pgtrigger.compiler.Trigger(name='update_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."days_to_pay" IS DISTINCT FROM (NEW."days_to_pay") OR OLD."entry_fee" IS DISTINCT FROM (NEW."entry_fee") OR OLD."iban" IS DISTINCT FROM (NEW."iban") OR OLD."id" IS DISTINCT FROM (NEW."id") OR OLD."payee" IS DISTINCT FROM (NEW."payee"))', func='INSERT INTO "members_feesettingsevent" ("days_to_pay", "entry_fee", "iban", "id", "payee", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id") VALUES (NEW."days_to_pay", NEW."entry_fee", NEW."iban", NEW."id", NEW."payee", _pgh_attach_context(), NOW(), \'update\', NEW."id"); RETURN NULL;', hash='cd3019a2e1e340ca93ef5d3a9908ce03eec3388e', operation='UPDATE', pgid='pgtrigger_update_update_cfee8', table='members_feesettings', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='feesettings',
            trigger=pgtrigger.compiler.Trigger(name='delete_delete', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "members_feesettingsevent" ("days_to_pay", "entry_fee", "iban", "id", "payee", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id") VALUES (OLD."days_to_pay", OLD."entry_fee", OLD."iban", OLD."id", OLD."payee", _pgh_attach_context(), NOW(), \'delete\', OLD."id"); RETURN NULL;', hash='a3bda19d42492894bc65461cbda68c1103093cc2', operation='DELETE', pgid='pgtrigger_delete_delete_00715', table='members_feesettings', when='AFTER')),
        ),
        migrations.AddField(
            model_name='feesettingsevent',
            name='pgh_context',
            field=models.ForeignKey(db_constraint=False, null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', to='pghistory.context'),
        ),
        migrations.AddField(
            model_name='feesettingsevent',
            name='pgh_obj',
            field=models.ForeignKey(db_constraint=False, on_delete=django.db.models.deletion.DO_NOTHING, related_name='events', to='members.feesettings'),
        ),
        migrations.AddField(
            model_name='payment',
            name='bank_entry',
            field=models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.PROTECT, related_name='payments', to='members.bankentry'),
        ),
        migrations.AddField(
            model_name='payment',
            name='fee',
            field=models.ForeignKey(on_delete=django.db.models.deletion.PROTECT, related_name='payments', to='members.fee', verbose_name='fee'),
        ),
        migrations.AddField(
            model_name='payment',
            name='recorded_by',
            field=models.ForeignKey(on_delete=django.db.models.deletion.PROTECT, related_name='+', to=settings.AUTH_USER_MODEL, verbose_name='recorded by'),
        ),
        migrations.AddField(
            model_name='payment',
            name='reverses',
            field=models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.PROTECT, related_name='reversals', to='members.payment'),
        ),
        migrations.AddField(
            model_name='paymentnotice',
            name='fee',
            field=models.ForeignKey(on_delete=django.db.models.deletion.PROTECT, related_name='notices', to='members.fee', verbose_name='fee'),
        ),
        migrations.AddField(
            model_name='paymentnotice',
            name='issued_by',
            field=models.ForeignKey(on_delete=django.db.models.deletion.PROTECT, related_name='+', to=settings.AUTH_USER_MODEL, verbose_name='issued by'),
        ),
        migrations.AddField(
            model_name='yearlyfigures',
            name='member',
            field=models.ForeignKey(on_delete=django.db.models.deletion.PROTECT, related_name='yearly_figures', to='members.member', verbose_name='member'),
        ),
        migrations.AddField(
            model_name='yearlyfiguresevent',
            name='member',
            field=models.ForeignKey(db_constraint=False, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', related_query_name='+', to='members.member', verbose_name='member'),
        ),
        migrations.AddField(
            model_name='yearlyfiguresevent',
            name='pgh_context',
            field=models.ForeignKey(db_constraint=False, null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', to='pghistory.context'),
        ),
        migrations.AddConstraint(
            model_name='fee',
            constraint=models.CheckConstraint(condition=models.Q(('kind__in', ['yearly', 'entry', 'debt'])), name='fee_kind_known'),
        ),
        migrations.AddConstraint(
            model_name='fee',
            constraint=models.CheckConstraint(condition=models.Q(('paid__gte', 0), ('paid__lte', models.F('amount'))), name='fee_paid_within_amount'),
        ),
        migrations.AddConstraint(
            model_name='fee',
            constraint=models.UniqueConstraint(condition=models.Q(('amount__gt', 0), ('kind', 'yearly')), fields=('member', 'year'), name='one_yearly_fee_a_year'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='fee',
            trigger=pgtrigger.compiler.Trigger(name='insert_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "members_feeevent" ("amount", "created_at", "due_on", "id", "invoice_number", "kind", "member_id", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "reminded_at", "year") VALUES (NEW."amount", NEW."created_at", NEW."due_on", NEW."id", NEW."invoice_number", NEW."kind", NEW."member_id", _pgh_attach_context(), NOW(), \'insert\', NEW."id", NEW."reminded_at", NEW."year"); RETURN NULL;', hash='d648eabef1cd358360ffc17eb687467abc2104ae', operation='INSERT', pgid='pgtrigger_insert_insert_703e5', table='members_fee', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='fee',
            trigger=pgtrigger.compiler.Trigger(name='update_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."amount" IS DISTINCT FROM (NEW."amount") OR OLD."created_at" IS DISTINCT FROM (NEW."created_at") OR OLD."due_on" IS DISTINCT FROM (NEW."due_on") OR OLD."id" IS DISTINCT FROM (NEW."id") OR OLD."invoice_number" IS DISTINCT FROM (NEW."invoice_number") OR OLD."kind" IS DISTINCT FROM (NEW."kind") OR OLD."member_id" IS DISTINCT FROM (NEW."member_id") OR OLD."reminded_at" IS DISTINCT FROM (NEW."reminded_at") OR OLD."year" IS DISTINCT FROM (NEW."year"))', func='INSERT INTO "members_feeevent" ("amount", "created_at", "due_on", "id", "invoice_number", "kind", "member_id", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "reminded_at", "year") VALUES (NEW."amount", NEW."created_at", NEW."due_on", NEW."id", NEW."invoice_number", NEW."kind", NEW."member_id", _pgh_attach_context(), NOW(), \'update\', NEW."id", NEW."reminded_at", NEW."year"); RETURN NULL;', hash='8db42e418e72ca9587be5759923c173d06288d13', operation='UPDATE', pgid='pgtrigger_update_update_24aa0', table='members_fee', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='billingevent',
            trigger=pgtrigger.compiler.Trigger(name='append_only', sql=pgtrigger.compiler.UpsertTriggerSql(func="RAISE EXCEPTION 'pgtrigger: Cannot update or delete rows from % table', TG_TABLE_NAME;", hash='25b4718ee6462ebb3405a32aff42a761722900c0', operation='UPDATE OR DELETE', pgid='pgtrigger_append_only_05ac7', table='members_billingevent', when='BEFORE')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='billing',
            trigger=pgtrigger.compiler.Trigger(name='email_insert', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (NOT (NEW."email" = \'\'))', func='INSERT INTO "members_billingevent" ("fee_class_id", "member_id", "pgh_context_id", "pgh_created_at", "pgh_label") VALUES (NEW."fee_class_id", NEW."member_id", _pgh_attach_context(), NOW(), \'email\'); RETURN NULL;', hash='5e483e19407ad89c1e5fa4b0e10b2ef3e8e0fa97', operation='INSERT', pgid='pgtrigger_email_insert_a6e65', table='members_billing', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='billing',
            trigger=pgtrigger.compiler.Trigger(name='email_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."email" IS DISTINCT FROM (NEW."email"))', func='INSERT INTO "members_billingevent" ("fee_class_id", "member_id", "pgh_context_id", "pgh_created_at", "pgh_label") VALUES (NEW."fee_class_id", NEW."member_id", _pgh_attach_context(), NOW(), \'email\'); RETURN NULL;', hash='6c8b57f455cc3337492a87404dc8d136342a69fa', operation='UPDATE', pgid='pgtrigger_email_update_7ccfa', table='members_billing', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='billing',
            trigger=pgtrigger.compiler.Trigger(name='class_insert', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (NEW."fee_class_id" IS NOT NULL)', func='INSERT INTO "members_billingevent" ("fee_class_id", "member_id", "pgh_context_id", "pgh_created_at", "pgh_label") VALUES (NEW."fee_class_id", NEW."member_id", _pgh_attach_context(), NOW(), \'class\'); RETURN NULL;', hash='211c1b6c09dfa0614fd9355da4d0aeed3c48c41c', operation='INSERT', pgid='pgtrigger_class_insert_92808', table='members_billing', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='billing',
            trigger=pgtrigger.compiler.Trigger(name='class_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."fee_class_id" IS DISTINCT FROM (NEW."fee_class_id"))', func='INSERT INTO "members_billingevent" ("fee_class_id", "member_id", "pgh_context_id", "pgh_created_at", "pgh_label") VALUES (NEW."fee_class_id", NEW."member_id", _pgh_attach_context(), NOW(), \'class\'); RETURN NULL;', hash='f01b9839ea007d2889e18d93eddd533b63645f6b', operation='UPDATE', pgid='pgtrigger_class_update_b0785', table='members_billing', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='feeclassevent',
            trigger=pgtrigger.compiler.Trigger(name='append_only', sql=pgtrigger.compiler.UpsertTriggerSql(func="RAISE EXCEPTION 'pgtrigger: Cannot update or delete rows from % table', TG_TABLE_NAME;", hash='e4a4e038fead92810aac4f32325b505c98146ccc', operation='UPDATE OR DELETE', pgid='pgtrigger_append_only_0c7ca', table='members_feeclassevent', when='BEFORE')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='feeevent',
            trigger=pgtrigger.compiler.Trigger(name='append_only', sql=pgtrigger.compiler.UpsertTriggerSql(func="RAISE EXCEPTION 'pgtrigger: Cannot update or delete rows from % table', TG_TABLE_NAME;", hash='274a2d4897d752e63fb87cdaebf4765976771a65', operation='UPDATE OR DELETE', pgid='pgtrigger_append_only_1e9dd', table='members_feeevent', when='BEFORE')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='feesettingsevent',
            trigger=pgtrigger.compiler.Trigger(name='append_only', sql=pgtrigger.compiler.UpsertTriggerSql(func="RAISE EXCEPTION 'pgtrigger: Cannot update or delete rows from % table', TG_TABLE_NAME;", hash='8b116e8974bdf0c3836c1b270e323bab1af67677', operation='UPDATE OR DELETE', pgid='pgtrigger_append_only_672f0', table='members_feesettingsevent', when='BEFORE')),
        ),
        migrations.AddConstraint(
            model_name='payment',
            constraint=models.CheckConstraint(condition=models.Q(models.Q(('amount__gt', 0), ('cause', ''), ('reverses', None)), models.Q(('amount__lt', 0), ('cause__in', ['mistake', 'returned', 'replaced']), ('reverses__isnull', False)), _connector='OR'), name='payment_or_reversal'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='payment',
            trigger=pgtrigger.compiler.Trigger(name='never_changed', sql=pgtrigger.compiler.UpsertTriggerSql(func="RAISE EXCEPTION 'pgtrigger: Cannot update or delete rows from % table', TG_TABLE_NAME;", hash='151bf0374d61cb341f5de0d72cdcd9684e0759ab', operation='UPDATE OR DELETE', pgid='pgtrigger_never_changed_1aed1', table='members_payment', when='BEFORE')),
        ),
        migrations.AddConstraint(
            model_name='paymentnotice',
            constraint=models.UniqueConstraint(fields=('year', 'sequence'), name='notice_number_once'),
        ),
        migrations.AddConstraint(
            model_name='paymentnotice',
            constraint=models.CheckConstraint(condition=models.Q(('to_pay__gt', 0), ('to_pay__lte', models.F('amount'))), name='notice_asks_for_something'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='paymentnotice',
            trigger=pgtrigger.compiler.Trigger(name='never_changed', sql=pgtrigger.compiler.UpsertTriggerSql(func="RAISE EXCEPTION 'pgtrigger: Cannot update or delete rows from % table', TG_TABLE_NAME;", hash='27fc376a45d7a65b7e2efebeb390ca9838cf8fca', operation='UPDATE OR DELETE', pgid='pgtrigger_never_changed_6e9ad', table='members_paymentnotice', when='BEFORE')),
        ),
        migrations.AddConstraint(
            model_name='yearlyfigures',
            constraint=models.UniqueConstraint(fields=('member', 'year'), name='figures_once_a_year'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='yearlyfigures',
            trigger=pgtrigger.compiler.Trigger(name='asked_insert', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (NEW."asked_at" IS NOT NULL)', func='INSERT INTO "members_yearlyfiguresevent" ("member_id", "pgh_context_id", "pgh_created_at", "pgh_label", "year") VALUES (NEW."member_id", _pgh_attach_context(), NOW(), \'asked\', NEW."year"); RETURN NULL;', hash='68358be49ad3d7553c60cee4b97f7c2028911f17', operation='INSERT', pgid='pgtrigger_asked_insert_19776', table='members_yearlyfigures', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='yearlyfigures',
            trigger=pgtrigger.compiler.Trigger(name='asked_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."asked_at" IS DISTINCT FROM (NEW."asked_at"))', func='INSERT INTO "members_yearlyfiguresevent" ("member_id", "pgh_context_id", "pgh_created_at", "pgh_label", "year") VALUES (NEW."member_id", _pgh_attach_context(), NOW(), \'asked\', NEW."year"); RETURN NULL;', hash='6c4bb7f2e6f1e0029cba8bd53e4a0b519d30b83e', operation='UPDATE', pgid='pgtrigger_asked_update_63773', table='members_yearlyfigures', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='yearlyfigures',
            trigger=pgtrigger.compiler.Trigger(name='saved_insert', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (NEW."answered_at" IS NOT NULL)', func='INSERT INTO "members_yearlyfiguresevent" ("member_id", "pgh_context_id", "pgh_created_at", "pgh_label", "year") VALUES (NEW."member_id", _pgh_attach_context(), NOW(), \'saved\', NEW."year"); RETURN NULL;', hash='9c85bb500bc6ce0c90e49e4b51868dabb9eed55c', operation='INSERT', pgid='pgtrigger_saved_insert_e37b4', table='members_yearlyfigures', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='yearlyfigures',
            trigger=pgtrigger.compiler.Trigger(name='saved_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."answered_at" IS DISTINCT FROM (NEW."answered_at") OR OLD."employees" IS DISTINCT FROM (NEW."employees") OR OLD."exports" IS DISTINCT FROM (NEW."exports") OR OLD."research" IS DISTINCT FROM (NEW."research") OR OLD."turnover" IS DISTINCT FROM (NEW."turnover"))', func='INSERT INTO "members_yearlyfiguresevent" ("member_id", "pgh_context_id", "pgh_created_at", "pgh_label", "year") VALUES (NEW."member_id", _pgh_attach_context(), NOW(), \'saved\', NEW."year"); RETURN NULL;', hash='f66a5cee434329cec542fb8c58b13892327a8be7', operation='UPDATE', pgid='pgtrigger_saved_update_7d1f1', table='members_yearlyfigures', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='yearlyfiguresevent',
            trigger=pgtrigger.compiler.Trigger(name='append_only', sql=pgtrigger.compiler.UpsertTriggerSql(func="RAISE EXCEPTION 'pgtrigger: Cannot update or delete rows from % table', TG_TABLE_NAME;", hash='aebeeb54ff78522299124790e2b0ec5a76ef4ae1', operation='UPDATE OR DELETE', pgid='pgtrigger_append_only_26315', table='members_yearlyfiguresevent', when='BEFORE')),
        ),
    ]
