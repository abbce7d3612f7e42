"""A member can stop coordinating the cluster without a successor."""

from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0034_agreed_day_to_pay'),
    ]

    operations = [
        migrations.RemoveConstraint(
            model_name='membershipstep',
            name='membership_step_known',
        ),
        migrations.AlterField(
            model_name='membershipstep',
            name='kind',
            field=models.CharField(choices=[('admit', 'Admitted to the cluster'), ('suspend', 'Suspended'), ('return', 'Returned after a suspension'), ('end', 'Membership ended'), ('readmit', 'Returned'), ('found', 'Became a founder'), ('end-founding', 'No longer a founder'), ('coordinate', 'Became the coordinator'), ('stand-down', 'No longer the coordinator'), ('mistake', 'Entered by mistake'), ('void-end', 'Membership ended, which was undone'), ('void-readmit', 'Returned, which was undone')], max_length=12),
        ),
        migrations.AddConstraint(
            model_name='membershipstep',
            constraint=models.CheckConstraint(condition=models.Q(('kind__in', ['admit', 'suspend', 'return', 'end', 'readmit', 'found', 'end-founding', 'coordinate', 'stand-down', 'mistake', 'void-end', 'void-readmit'])), name='membership_step_known'),
        ),
    ]
