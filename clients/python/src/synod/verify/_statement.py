"""A balance proof with history (docs/reference/formats.md, "Statement")."""

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise

from ._entry import Kind
from ._part import Part
from ._receipt import verify_parts
from ._text import require

_POSTINGS = (Kind.POSTED, Kind.POSTED_ACROSS_SHARDS, Kind.PENDING_POSTED, Kind.HOLD_COMMITTED)


@dataclass(frozen=True)
class Posting:
    """An entry, with its debits and credits of the account."""

    part: Part
    debits: int
    credits: int


@dataclass(frozen=True)
class Statement:
    """A balance, and all postings to its account since an earlier one."""

    begin: Part | None
    """The account's opening, or an earlier balance. None if the file proves a balance alone."""
    postings: list[Posting]
    end: Part


def verify_statement(file: bytes | str, keys: str | Sequence[str], *, policy: bytes | str | None = None) -> Statement:
    """Verifies a balance proof with history, offline. `end.origin` and `end.entry.id` say which account it is of.

    The arguments are those of `verify_receipt`.

    Raises:
        ProofError: It proves nothing, does not satisfy the policy, or lacks a posting.
    """
    parts = verify_parts(file, keys, policy)
    begin, end, account = parts[0], parts[-1], parts[-1].entry.id
    require(end.entry.kind == Kind.BALANCE_STATED, "it states no balance, and a statement ends with one.", len(parts))
    if len(parts) == 1:
        return Statement(None, [], end)
    is_begin = begin.entry.kind in (Kind.ACCOUNT_OPENED, Kind.BALANCE_STATED) and begin.entry.id == account
    require(is_begin, f"it is neither the opening of the account '{account}' nor a balance of it.", 1)
    for number, (earlier, part) in enumerate(pairwise(parts), 2):
        is_later = part.origin == earlier.origin and part.index > earlier.index
        require(is_later, "it does not come after the part before it in the same chain.", number)
    postings = [_posting_of(part, account, number) for number, part in enumerate(parts[1:-1], 2)]

    # Totals only grow, so a missing posting shows in them.
    debits = end.entry.debits - begin.entry.debits - sum(posting.debits for posting in postings)
    credits = end.entry.credits - begin.entry.credits - sum(posting.credits for posting in postings)
    missing = f"debits of {debits} and credits of {credits} are missing, in minor units."
    require(debits == credits == 0, f"The statement is not complete: {missing}")
    return Statement(begin, postings, end)


def _posting_of(part: Part, account: str, number: int) -> Posting:
    transfers = part.entry.transfers if part.entry.kind in _POSTINGS else []
    debits = sum(transfer.amount for transfer in transfers if transfer.debit == account)
    credits = sum(transfer.amount for transfer in transfers if transfer.credit == account)
    require(debits or credits, f"it posts nothing to the account '{account}'.", number)
    return Posting(part, debits, credits)
