"""Downloading a person's data, and finding the tables that contain it."""

import json
from io import BytesIO
from zipfile import ZipFile

from django.db import connection

NAME = "Nepakartojama"
ADDRESS = "zygimante@example.org"
JOB_TITLE = "Vyriausioji metrologė"
PHONE = "+370 698 76543"


def downloaded(client, address="/paskyra/mano-duomenys/atsisiusti/"):
    """Download the personal data archive and return its parsed JSON and its PDF."""
    answer = client.get(address)
    assert (answer.status_code, answer["Content-Type"]) == (200, "application/zip")
    archive = ZipFile(BytesIO(answer.content))
    of_machine, of_people = archive.namelist()
    return json.loads(archive.read(of_machine)), archive.read(of_people)


def named_in() -> set[str]:
    """Return the tables that contain the person's name, email address, job title or phone in any column."""
    found = set()
    with connection.cursor() as cursor:
        for table in connection.introspection.table_names(cursor):
            query = f'SELECT EXISTS (SELECT FROM "{table}" AS r WHERE r::text ILIKE ANY (%s))'
            cursor.execute(query, [[f"%{text}%" for text in (NAME, ADDRESS, JOB_TITLE, PHONE)]])
            if cursor.fetchone()[0]:
                found.add(table)
    return found
