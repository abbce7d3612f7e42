"""Applications to join the cluster, and written votes. `README.md` has the life of an application and the rules.

The applicant's form: `form/sections.py` orders its sections, and `form/forms.py` has their fields.

The verbs are in `workflow/`:

- `joining.py` submits an application, asks the applicant for information and withdraws it.
- `balloting.py` opens, extends and closes a ballot, and `voting.py` casts one vote.
- `meetings.py` records a meeting's decisions, and `terms.py` asks an approved applicant for the fee or signed papers.
- `admission.py` admits the applicant, and `closing.py` rejects or closes the application.

`counting.py` works out a ballot's result, and `ballot/` has the voter's pages. `terms.py` says how far an approved
applicant is. `double_roles.py` says from which voters a result is hidden, because they act for the applicant.

`prospects/` has the organisations that the coordinator hopes will apply.

A written vote uses the same files, which ask `procedures.py` what differs. In `questions/`:

- `workflow.py` opens, cancels, corrects and repeats it.
- `roll.py` says who may vote, `appointments.py` who gave them their role, and `electorate.py` whom email reaches.
"""
