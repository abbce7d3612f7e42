from django import template

from cluster_portal.base.restored import restored_copy, resume_command

register = template.Library()
register.simple_tag(restored_copy)
register.simple_tag(resume_command)
