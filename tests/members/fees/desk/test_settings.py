"""Tests of the settings of fees, their classes, and what the public pages say of them."""

import re
from decimal import Decimal

import pytest
from django.urls import reverse
from django.utils.translation import override

from cluster_portal.desk import start_page
from cluster_portal.desk.permissions import DeskArea, is_lead_coordinator
from cluster_portal.identity.models import Identity
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.roles import check_unsent_emails
from members.fees.classes import class_for_employee_count, classes_with_employee_ranges
from members.fees.notices import send_notices
from members.fees.reminders import send_reminders
from members.models import Billing, FeeClass, FeeSettings, User
from tests.support import factories
from tests.support.fees import factories as fees
from tests.support.forms import filled_in
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
URL = "/admin/fees/settings/"
ACCOUNT = {"payee": "Asociacija", "iban": "lt12 1000 0111 0100 1000", "days_to_pay": "14"}


@pytest.fixture
def desk(client):
    client.force_login(factories.person(is_staff=True, language="en"))
    return client


def rows(*classes: tuple) -> dict[str, str]:
    """Return the data of class rows, each given as (amount, name, from employees, primary key)."""
    return {
        f"class-{index}-{name}": value
        for index, values in enumerate(classes)
        for name, value in zip(("amount", "name_lt", "from_employees", "pk"), values, strict=False)
    }


def stored() -> list[tuple]:
    return list(FeeClass.objects.values_list("amount", "name_lt", "from_employees"))


def by_size() -> list[FeeClass]:
    FeeSettings.objects.create(pk=1, payee="A", iban=fees.IBAN, entry_fee=Decimal(50))
    for name, amount, size in (("Mokyklos", 0, None), ("Dideli", 1200, 50), ("Maži", 300, 1), ("Vidutiniai", 600, 10)):
        FeeClass.objects.create(name_lt=name, amount=amount, from_employees=size)
    return list(FeeClass.objects.all())


def test_a_flat_fee_needs_only_an_amount_and_a_double_press_saves_it_once(desk):
    Identity.objects.update(official_name_lt="Asociacija „Slėnis“")
    form = desk.get(URL).context["form"]
    assert form["payee"].value() == "Asociacija „Slėnis“"
    for _press in range(2):
        response = desk.post(URL, {"seen": form["seen"].value(), **ACCOUNT, **rows(("1 200,50",))})
        assert response.url == reverse("admin:fees")
    assert stored() == [(Decimal("1200.50"), "", None)]
    assert list(FeeSettings.objects.values_list("iban", "days_to_pay", "entry_fee")) == [(fees.IBAN, 14, 0)]


@pytest.mark.parametrize(
    ("data", "error"),
    [
        ({**rows(("600",)), "iban": "LT12 1000 0111 0100 1001"}, "not a valid IBAN"),
        ({**rows(("600",)), "days_to_pay": "0"}, "from 1 to 365"),
        ({}, "Enter the yearly fee, or 0 if there is none."),
        (rows(("600", "A"), ("", "B")), "or 0 if these members pay none"),
        (rows(("600", "A"), ("six", "B")), "Enter an amount in euros"),
        (rows(("600", "A"), ("300",)), "a name of its own"),
        (rows(("600", "A"), ("300", "a")), "a name of its own"),
        (rows(("600", "A", "0"), ("300", "B", "0")), "starts from the same number"),
        (rows(("600", "A"), ("300", "B", "10")), "start from 0 employees"),
        (rows(("600", "A", "many")), "Enter a whole number"),
    ],
)
def test_a_fault_is_explained_and_nothing_is_saved(desk, data, error):
    response = desk.post(URL, {**ACCOUNT, **data})
    assert response.status_code == 422
    assert error in markup(response)
    assert all(f'value="{value}"' in response.text for value in data.values() if value)
    assert not FeeSettings.objects.exists()
    assert stored() == []


@pytest.mark.parametrize(("sizes", "faulty"), [(("", "50"), "A"), (("50", "10"), "B"), (("10", ""), "A")])
def test_the_class_that_should_start_from_zero_has_the_error(desk, sizes, faulty):
    form = desk.post(URL, {**ACCOUNT, **rows(("300", "A", sizes[0]), ("600", "B", sizes[1]))}).context["form"]
    assert [row["name_lt"].value() for row in form.class_rows if row.errors] == [faulty]


def test_classes_are_changed_added_and_removed_at_once_and_members_keep_theirs(desk):
    small, medium, large, schools = by_size()
    billing = Billing.objects.create(member=factories.member(), fee_class=medium)
    typed = rows(
        ("300", "Maži", "0", small.pk),
        ("700", "Vidutiniai", "50", medium.pk),
        ("1200", "Dideli", "250", large.pk),
        ("0", "Mokyklos", "", schools.pk),
        ("0", "Garbės nariai"),
    )
    desk.post(URL, {**ACCOUNT, **typed, "class-3-remove": "on"})
    assert stored() == [(300, "Maži", 0), (700, "Vidutiniai", 50), (1200, "Dideli", 250), (0, "Garbės nariai", None)]
    billing.refresh_from_db()
    assert billing.fee_class == medium


def test_what_a_colleague_has_saved_meanwhile_is_shown_before_it_is_replaced(desk):
    fees.fee_settings()
    typed = {**ACCOUNT, **rows(("700", "", "", FeeClass.objects.get().pk))}
    seen = desk.get(URL).context["form"]["seen"].value()
    FeeClass.objects.update(amount=650)
    refused = desk.post(URL, {"seen": seen, **typed})
    assert "All members – €650" in markup(refused)
    assert FeeClass.objects.get().amount == 650
    desk.post(URL, {"seen": refused.context["form"]["seen"].value(), **typed})
    assert FeeClass.objects.get().amount == 700


def test_saving_again_writes_only_what_was_changed(desk):
    small, medium, large, _schools = by_size()
    typed = filled_in(desk.get(URL), "seen") | {"days_to_pay": "20", "class-0-name_lt": "Smulkūs"}
    FeeSettings.objects.update(iban="LT601010012345678901", entry_fee=0)
    FeeClass.objects.filter(pk__in=[small.pk, medium.pk]).update(amount=350)
    large.delete()
    FeeClass.objects.create(name_lt="Milžinai", amount=2000, from_employees=250)

    refused = desk.post(URL, typed)
    assert desk.post(URL, filled_in(refused, "seen")).status_code == 302
    assert FeeSettings.objects.values_list("iban", "entry_fee", "days_to_pay").get() == ("LT601010012345678901", 0, 20)
    assert stored() == [(350, "Smulkūs", 1), (350, "Vidutiniai", 10), (2000, "Milžinai", 250), (0, "Mokyklos", None)]


def test_fees_are_switched_off_only_while_none_has_been_charged(desk):
    off = reverse("admin:fees-off")
    fees.fee_settings()
    Billing.objects.create(member=factories.member(), email="apskaita@example.org")
    assert off in desk.get(URL).text
    desk.post(off)
    assert (FeeSettings.current(), stored(), Billing.objects.count()) == (None, [], 0)

    fees.fee_settings()
    fees.fee()
    assert off not in desk.get(URL).text
    desk.post(off)
    assert FeeSettings.current()


def test_a_class_is_found_and_described_by_its_size():
    classes = by_size()
    found = {size: str(class_for_employee_count(size, classes)) for size in (None, 0, 9, 10, 49, 50)}
    assert found == {None: "None", 0: "None", 9: "Maži", 10: "Vidutiniai", 49: "Vidutiniai", 50: "Dideli"}
    assert class_for_employee_count(None, classes[:1]) == classes[0]
    with override("en"):
        ranges = [one.employees for one in classes_with_employee_ranges()]
    assert ranges == ["1–9 employees", "10–49 employees", "50 or more employees", ""]
    FeeClass.objects.filter(from_employees=1).update(from_employees=0)
    with override("lt"):
        ranges = [one.employees for one in classes_with_employee_ranges()]
    assert ranges == ["iki 9 darbuotojų", "10–49 darbuotojai", "50 ir daugiau darbuotojų", ""]


def test_applicants_see_the_classes_unless_the_cluster_has_its_own_text(client, applicant):
    client.force_login(applicant)
    with override("en"):
        pages = [reverse("how-to-join"), reverse("applications:review", args=[factories.application(applicant).pk])]
    assert not any("€" in client.get(page).text for page in pages)
    by_size()
    for page in pages:
        text = " ".join(client.get(page).text.split())
        assert re.search(r"10–49 employees\D+€600", text)
        assert "free of charge" in text
        assert "€50" in text
    Identity.objects.update(fee_lt="Pagal susitarimą")
    for page in pages:
        text = client.get(page).text
        assert "Pagal susitarimą" in text
        assert re.findall(r"€\d+", text) == ["€50"]


def test_the_checklist_counts_classes_as_a_fee(coordinator):
    Identity.objects.update(fee_lt="", duties_lt="Dalyvauti")

    def asks_for_fee() -> bool:
        return any("part=terms" in item.page for item in start_page.open_setup_items(coordinator))

    assert asks_for_fee()
    fees.fee_settings()
    assert not asks_for_fee()


def test_the_other_four_areas_make_a_lead_until_the_form_offers_fees(desk):
    url = reverse("admin:colleagues")
    others = [area for area in DeskArea.values if area != DeskArea.FEES]
    assert 'value="fees"' not in desk.get(url).text
    desk.post(url, {"email": "ona@example.org", "areas": others})
    assert is_lead_coordinator(User.objects.get(email="ona@example.org"))

    fees.fee_settings()
    assert 'value="fees"' in desk.get(url).text
    desk.post(url, {"email": "jonas@example.org", "areas": others})
    assert User.objects.get(email="jonas@example.org").desk_areas == others


def test_no_waiting_email_names_the_old_account(desk):
    fees.fee_settings()
    late, waiting = (fees.fee(factories.member(contact_email=f"{name}@example.org")) for name in ("late", "waiting"))
    fees.notice(late, due_in=-1)
    assert send_reminders([late.member_id])
    send_notices([waiting], fees.staff_member())
    desk.post(URL, {**filled_in(desk.get(URL), "iban"), "iban": "LT601010012345678901"})
    check_unsent_emails()
    assert not OutgoingMail.objects.unsent().exists()


@pytest.mark.parametrize("removal", [{"remove": "on"}, {"amount": "", "name_lt": ""}])
def test_a_class_that_was_chosen_for_a_current_member_cannot_be_removed(desk, removal):
    schools = by_size()[-1]
    for name, status in (("Kolegija", "active"), ("Licėjus", "suspended"), ("Gimnazija", "former")):
        Billing.objects.create(member=factories.member(name, status=status), fee_class=schools)
    data = filled_in(desk.get(URL), "iban") | {f"class-3-{name}": value for name, value in removal.items()}
    page = desk.post(URL, data)
    assert page.status_code == 422
    assert "Kolegija, Licėjus." in markup(page)
    Billing.objects.exclude(member__status="former").delete()
    desk.post(URL, data)
    assert schools not in FeeClass.objects.all()
