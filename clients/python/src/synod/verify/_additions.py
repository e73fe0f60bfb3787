"""Reads the optional fields of an entry, and checks that they fit it (docs/reference/formats.md, "Additions")."""

from enum import IntFlag
from math import gcd
from typing import Literal, NamedTuple

from ..models import Bound
from ._entry import RESERVATIONS, Entry, GrantChange, Kind
from ._input import Input, are_rising, check

_SECOND_BYTE_FOLLOWS = 128
_GRANT_CHANGES: tuple[Literal["given", "drawn", "returned", "lapsed"], ...] = ("given", "drawn", "returned", "lapsed")


class _Has(IntFlag):
    DATE = 1
    FORMULAS = 2
    REFUND = 4
    PART = 8
    PAST_OVERDRAFT = 16
    RESERVED_REFUND = 256
    PENDING_REFUNDS = 512
    BOUNDS = 2048
    TOTAL = 4096
    POST_AT = 8192
    GRANT_CHANGES = 16384


_OF_CREATIONS = _Has.FORMULAS | _Has.REFUND | _Has.PAST_OVERDRAFT | _Has.PENDING_REFUNDS | _Has.BOUNDS | _Has.TOTAL | _Has.GRANT_CHANGES
_ALLOWED = {
    Kind.POSTED: _OF_CREATIONS | _Has.DATE | _Has.PART,
    Kind.POSTED_ACROSS_SHARDS: _OF_CREATIONS | _Has.DATE,
    Kind.RESERVED: _OF_CREATIONS | _Has.RESERVED_REFUND | _Has.POST_AT,
    Kind.RESERVED_ACROSS_SHARDS: _OF_CREATIONS | _Has.RESERVED_REFUND | _Has.POST_AT,
    Kind.PREPARED: _Has.PAST_OVERDRAFT,
    Kind.PENDING_POSTED: _Has.DATE | _Has.PART | _Has.GRANT_CHANGES,
    Kind.HOLD_COMMITTED: _Has.DATE | _Has.PART,
    Kind.PENDING_VOIDED: _Has.PART,
    Kind.PENDING_REPLACED: _Has.PART,
    Kind.PENDING_EXPIRED: _Has.PART,
}


class _Formula(NamedTuple):
    transfer: int
    share: int
    parts: int
    account: str
    at_most: int | None


def read_additions(entry: Entry, read: Input) -> None:
    has = _read_bits(entry.kind, read)
    if _Has.DATE in has:
        entry.effective_at = read.time()
    formulas = _read_formulas(read) if _Has.FORMULAS in has else []
    entry.formula_accounts = [formula.account for formula in formulas]
    if _Has.REFUND in has:
        _read_refund(read)
    if _Has.PART in has:
        entry.part_of = read.id()
        entry.is_last_part = read.flag()
        read.optional(8)  # The position of the part before.
    entry.past_overdraft = _Has.PAST_OVERDRAFT in has
    if _Has.RESERVED_REFUND in has:
        entry.reverses = read.id()
    if _Has.PENDING_REFUNDS in has:
        for _ in range(read.within(1, 1, 100, "the number of reserved refunds")):
            read.id()
    if _Has.BOUNDS in has:
        _read_bounds(entry, read)
    if _Has.TOTAL in has:
        entry.total = read.amount()
        _check_total(entry, formulas)
    elif formulas:
        _check_formulas(entry, formulas)
    if _Has.POST_AT in has:
        entry.post_at = read.optional_time()
        check(entry.post_at and not entry.expires_at, "its date to post at is 0, or comes with an expiry")
    if _Has.GRANT_CHANGES in has:
        _read_grant_changes(entry, read)
    _check_combination(entry, has)


def _read_bits(kind: Kind, read: Input) -> _Has:
    bits = read.number(1)
    if bits >= _SECOND_BYTE_FOLLOWS:
        bits += 256 * read.within(1, 1, 255, "the second byte of additions") - _SECOND_BYTE_FOLLOWS
    check(bits, "it has version 2, but no additions")
    check((bits & _ALLOWED.get(kind, 0)) == bits, "it has an addition that its kind cannot have, or that is not known here")
    return _Has(bits)


def _check_combination(entry: Entry, has: _Has) -> None:
    check(_Has.REFUND in has or _Has.PENDING_REFUNDS not in has, "it names reserved refunds, but is no refund in part")
    if entry.reverses or entry.part_of:
        has_terms = has & (_Has.BOUNDS | _Has.TOTAL | _Has.POST_AT)
        check(not has_terms, "a refund or a part of a reservation has bounds, a total or a date to post at")
    if entry.kind in RESERVATIONS:
        check((_Has.REFUND in has) == (_Has.RESERVED_REFUND in has), "a reserved refund needs both its original and its running totals")
        check(_Has.FORMULAS not in has or _Has.TOTAL in has, "a reservation has formulas only with a total")


def _read_formulas(read: Input) -> list[_Formula]:
    count = read.number(2)
    check(count, "it has no formulas")
    return [_Formula(read.number(2), read.number(8), read.number(8), read.id(), _amount_if(read.flag(), read)) for _ in range(count)]


def _check_total(entry: Entry, formulas: list[_Formula]) -> None:
    check(sum(transfer.amount for transfer in entry.transfers) == entry.total, "its transfers do not come to its total")
    expected = [_Formula(number, 1, 1, transfer.debit, None) for number, transfer in enumerate(entry.transfers[:-1])]
    check(formulas and formulas == expected, "its formulas are not those of a total")


def _check_formulas(entry: Entry, formulas: list[_Formula]) -> None:
    computed = [formula.transfer for formula in formulas]
    check(are_rising(computed) and computed[-1] < len(entry.transfers), "its formulas are out of order, or of no transfer")
    empty = {number for number, transfer in enumerate(entry.transfers) if not transfer.amount}
    check(empty.issubset(computed), "a transfer has neither an amount nor a formula")
    check(all(one.share and one.parts and gcd(one.share, one.parts) == 1 for one in formulas), "a share is not in lowest terms")


def _read_refund(read: Input) -> None:
    refunded_now = 0
    for original in read.transfers():
        before = read.amount()
        now = read.amount()
        check(before + now <= original.amount, "it refunds more than its original posted")
        refunded_now += now
    check(refunded_now, "it refunds nothing")
    read.optional(8)  # The position of the refund before.


def _read_bounds(entry: Entry, read: Input) -> None:
    entry.bounds = [_read_bound(read) for _ in range(read.within(1, 1, 16, "the number of bounds"))]
    bounded = {bound.account for bound in entry.bounds}
    accounts = {account for transfer in entry.transfers for account in (transfer.debit, transfer.credit)}
    check(bounded <= accounts, "a bound is for no account of the transaction")
    check(len(bounded) == len(entry.bounds), "an account has two bounds")


def _read_bound(read: Input) -> Bound:
    account = read.id()
    ends = read.within(1, 1, 3, "the kind of a bound")
    at_least = _amount_if(ends & 1, read)
    at_most = _amount_if(ends & 2, read)
    check(at_least is None or at_most is None or at_least <= at_most, "a bound is empty")
    return Bound(account=account, at_least=at_least, at_most=at_most)


def _amount_if(is_present: int, read: Input) -> int | None:
    return read.amount() if is_present else None


def _read_grant_changes(entry: Entry, read: Input) -> None:
    entry.grant_changes = [_read_grant_change(read) for _ in range(read.number(2))]
    numbers = [change.transfer for change in entry.grant_changes]
    check(all(change.amount for change in entry.grant_changes), "a grant change has no amount")
    check(numbers and numbers == sorted(numbers), "its grant changes are none, or out of order")
    check(numbers[-1] < len(entry.transfers), "a grant change is of no transfer")


def _read_grant_change(read: Input) -> GrantChange:
    transfer = read.number(2)
    kind = _GRANT_CHANGES[read.within(1, 0, len(_GRANT_CHANGES) - 1, "the kind of a grant change")]
    return GrantChange(transfer, kind, read.id(), read.time(), read.id(), read.amount())
