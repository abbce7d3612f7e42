from django import template

from cluster_portal.desk.models import Task
from cluster_portal.desk.permissions import Account
from cluster_portal.desk.task_admin import changeable_tasks

register = template.Library()


@register.simple_tag
def changeable_among(tasks: list[Task], person: Account) -> set[Task]:
    return set(changeable_tasks(person).filter(pk__in=[task.pk for task in tasks]))
