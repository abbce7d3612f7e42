"""Dividing an entry of a bank statement into its payments. They always add up to what the bank has booked."""

from collections import Counter
from dataclasses import dataclass, replace
from decimal import Decimal

from cluster_portal.base.money import ZERO
from members.fees.statements.camt import CamtEntry, CamtPart
from members.fees.statements.values import parse_amount, parse_reference


@dataclass(frozen=True)
class BankTransfer:
    """One payment of an entry. A lump stands for any number of payments that the file does not tell apart."""

    amount: Decimal
    reference: str
    position: int = 0
    payer_name: str = ""
    payer_iban: str = ""
    payer_code: str = ""
    debtor_name: str = ""
    debtor_code: str = ""
    purpose: str = ""
    is_lump: bool = False


def split_entry_into_transfers(entry: CamtEntry, total: Decimal) -> list[BankTransfer]:
    """Return the payments of an entry whose amount is `total`.

    What the parts of a batch leave over becomes one more payment. If they exceed the total, none of their amounts can
    be trusted, and the entry stays whole.
    """
    parts = entry["parts"]
    if not parts:
        return [_build_lump_sum_transfer(entry, parts, total)]
    if len(parts) == 1:
        only = _build_transfer(entry, parts[0], total)
        is_lump = entry["is_batch"] and parse_amount(parts[0]["amount"]) != total
        return [replace(only, purpose=only.purpose or entry["remark"], is_lump=is_lump)]

    amounts = [parse_amount(part["amount"]) for part in parts]
    without_amount = [part for part, amount in zip(parts, amounts, strict=True) if amount is None]
    rest = total - sum(amount for amount in amounts if amount)
    if rest < 0:
        return [_build_lump_sum_transfer(entry, parts, total)]
    if len(without_amount) == 1:
        amounts[amounts.index(None)] = rest
        rest = ZERO

    references = Counter(_transfer_reference(entry, part) for part in parts)
    transfers = []
    for position, (part, amount) in enumerate(zip(parts, amounts, strict=True), 1):
        if amount:
            transfer = _build_transfer(entry, part, amount)
            if references[transfer.reference] > 1:
                transfer = replace(transfer, position=position)
            transfers.append(transfer)
    if rest:
        transfers.append(_build_lump_sum_transfer(entry, without_amount, rest))
    return transfers


def _transfer_reference(entry: CamtEntry, part: CamtPart) -> str:
    """Return the payment's own reference, or else the entry's, which may belong to a whole batch."""
    return parse_reference(part["reference"]) or parse_reference(entry["reference"])


def _build_transfer(entry: CamtEntry, part: CamtPart, amount: Decimal) -> BankTransfer:
    """Build a `BankTransfer` of this amount, with the payer and purpose from one part (`TxDtls`) of the entry."""
    return BankTransfer(
        amount=amount,
        reference=_transfer_reference(entry, part),
        payer_name=part["payer_name"],
        payer_iban=part["payer_iban"],
        payer_code=part["payer_code"],
        debtor_name=part["debtor_name"],
        debtor_code=part["debtor_code"],
        purpose=part["purpose"],
    )


def _build_lump_sum_transfer(entry: CamtEntry, parts: list[CamtPart], amount: Decimal) -> BankTransfer:
    """Build one `BankTransfer` for parts that cannot be told apart, joining their payers' names and purposes."""
    return BankTransfer(
        amount=amount,
        reference=parse_reference(entry["reference"]),
        payer_name="; ".join(dict.fromkeys(part["payer_name"] for part in parts if part["payer_name"])),
        purpose="; ".join(part["purpose"] for part in parts if part["purpose"]) or entry["remark"],
        is_lump=entry["is_batch"],
    )
