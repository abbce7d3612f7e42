"""The names of `access.py` in version 1.2.0, whose documents tell programmers to call this module."""

from members.people import access, named_fields

Loss = access.AccessLoss
PREVIEWS = access.PREVIEWS
CONSEQUENCES = access.CONSEQUENCES
loss_of_membership = access.access_loss_for_membership
loss_of_person = access.access_loss_for_person
preview = access.describe_access_loss
preview_of_removal = access.describe_person_removal
contact_cleared = named_fields.describe_contact_cleared
shut_out = access.apply_access_loss
removing = access.cleaning_up_lost_roles
account_closed = access.clean_up_closed_account
contact_replaced = access.clean_up_replaced_contact
with_contact_person = access.members_with_contact_person
clear_contact = access.clear_contact_person_fields
