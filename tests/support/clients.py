"""Test clients in which somebody is logged in."""

from django.test import Client

from members.models import User


def log_in(client: Client, person: User) -> Client:
    client.force_login(person)
    return client


def browser_of(person: User) -> Client:
    return log_in(Client(), person)
