"""Whether the parts of a receipt belong together (docs/reference/formats.md, "Parts of a receipt")."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import NamedTuple

from ..models import Transfer
from ._entry import CREATIONS, ENDS, Entry, Kind
from ._input import MAX_SHARDS
from ._keys import read_keys
from ._part import MAGIC, Part, verify_part
from ._policy import Policy
from ._text import ProofError, limited, read_text, require

_MAX_LENGTH = 1 << 24


@dataclass(frozen=True)
class Receipt:
    """The proven entries."""

    subject: Part
    decision: Part | None
    """The entry that decided a transaction across shards."""
    legs: list[Part]
    """Its entries on the other shards."""
    versions: list[Part]
    """The entries that gave a transaction its metadata, by revision."""


def verify_receipt(
    file: bytes | str,
    keys: str | Sequence[str],
    *,
    ledger: str | None = None,
    transaction: str | None = None,
    policy: bytes | str | None = None,
) -> Receipt:
    """Verifies a receipt, offline. `subject.entry.kind` says what it proves: a voided reservation has a receipt too.

    Args:
        file: The receipt.
        keys: The verifier keys that you trust, or the texts of files of them with their signed changes.
        ledger: The ledger that it has to be of. One key may sign for many.
        transaction: The transaction that it has to be of.
        policy: The text of a policy: the witnesses that must have cosigned each part.

    Raises:
        ProofError: It proves nothing, does not satisfy the policy, or is of another ledger or transaction.
    """
    parts = verify_parts(file, keys, policy)
    origin, entry = parts[0].origin, parts[0].entry
    require(ledger is None or origin.split("/")[-2:-1] == [ledger], f"the receipt is of {origin}, not of the ledger '{ledger}'.")
    ids = [entry.id, entry.part_of] if entry.is_last_part else [entry.id]
    is_it = entry.kind in (*CREATIONS, *ENDS, Kind.METADATA_CHANGED) and transaction in ids
    require(transaction is None or is_it, f"the receipt is not of the transaction '{transaction}'.")
    return _tie(parts)


def verify_parts(file: bytes | str, keys: str | Sequence[str], policy: bytes | str | None) -> list[Part]:
    """Verifies each part of a file by itself."""
    trusted = read_keys(keys)
    witnesses = None if policy is None else Policy(policy)
    texts = re.split(f"(?<=\n)(?={re.escape(MAGIC)}\n)", limited(read_text(file), _MAX_LENGTH, "a receipt"))
    parts = []
    for number, text in enumerate(texts, 1):
        try:
            parts.append(verify_part(text, trusted, witnesses))
        except ProofError as error:
            raise ProofError(str(error), number if len(texts) > 1 else None) from None
    return parts


def _tie(parts: list[Part]) -> Receipt:
    at = 0
    while parts[at].entry.kind == Kind.METADATA_CHANGED:
        at += 1
        require(at < len(parts) and _is_version_before(parts[at], parts[at - 1]), "it is missing: the metadata before.", at + 1)
    versions = parts[at::-1] if parts[at].entry.kind in CREATIONS else []
    if parts[0].entry.kind in ENDS and len(parts) > 1:
        at = 1
        require(_is_reservation_of(parts[1], parts[0]), "it is not the reservation across shards that part 1 ends.", 2)
    decision = None if parts[at].entry.votes is None else parts[at]
    legs = _legs_of(parts, at) if decision else []
    used = at + 1 + len(legs)
    require(used == len(parts), "no earlier part refers to it.", used + 1)
    return Receipt(parts[0], decision, legs, versions)


def _precedes(earlier: Part, later: Part) -> bool:
    return (earlier.origin, earlier.entry.id) == (later.origin, later.entry.id) and earlier.index < later.index


def _is_version_before(part: Part, later: Part) -> bool:
    entry, change = part.entry, later.entry
    if not _precedes(part, later) or part.index != change.previous:
        return False
    if change.revision == 1:
        return entry.kind in CREATIONS and part.index == change.creation
    return (entry.kind, entry.revision, entry.creation) == (Kind.METADATA_CHANGED, change.revision - 1, change.creation)


def _is_reservation_of(part: Part, end: Part) -> bool:
    is_covered = end.entry.kind != Kind.PENDING_POSTED or _covers(part.entry.transfers, end.entry.transfers)
    return part.entry.kind == Kind.RESERVED_ACROSS_SHARDS and _precedes(part, end) and is_covered


class _Layout(NamedTuple):
    shards: int
    is_together: bool

    def shard_of(self, account: str) -> int:
        return _hash(account.partition(":")[0] if self.is_together else account) % self.shards

    def shards_of(self, transfer: Transfer) -> tuple[int, int]:
        return self.shard_of(transfer.debit), self.shard_of(transfer.credit)


def _legs_of(parts: list[Part], at: int) -> list[Part]:
    decision = parts[at].entry
    match = re.fullmatch("(.+)/(0|[1-9][0-9]{0,2})", parts[at].origin)
    if not match or not decision.votes or not decision.transfers:
        raise ProofError("it is no decision of a shard.", at + 1)
    ledger, home = match[1], int(match[2])

    # A receipt does not have the ledger's layout. One layout must give this home and these participants.
    layouts = [_Layout(shards, is_together) for shards in range(max(2, home + 1), MAX_SHARDS + 1) for is_together in (False, True)]
    layouts = [layout for layout in layouts if _participants(decision, layout, home) == [vote.shard for vote in decision.votes]]
    require(layouts, f"whatever the number of shards, '{decision.id}' has another home or other participants than this.", at + 1)
    for i, vote in enumerate(decision.votes, at + 1):
        origin = f"{ledger}/{vote.shard}"
        is_it = i < len(parts) and (parts[i].origin, parts[i].index, parts[i].leaf_hash) == (origin, vote.position, vote.leaf_hash)
        require(
            is_it and _is_leg_of(parts[i].entry, decision, home), f"it is missing: the leg in entry {vote.position} of {origin}.", i + 1
        )
        layouts = [layout for layout in layouts if _holds(parts[i].entry, decision, layout, vote.shard)]
        require(layouts, f"the leg holds other transfers than those of '{decision.id}' that touch its shard.", i + 1)
    return parts[at + 1 : at + 1 + len(decision.votes)]


def _participants(decision: Entry, layout: _Layout, home: int) -> list[int] | None:
    """None if the layout gives the transaction another home."""
    deciders = decision.formula_accounts or [bound.account for bound in decision.bounds] or [decision.transfers[0].debit]
    if not decision.reverses and layout.shard_of(deciders[0]) != home:
        return None
    return sorted({shard for transfer in decision.transfers for shard in layout.shards_of(transfer)} - {home})


def _is_leg_of(leg: Entry, decision: Entry, home: int) -> bool:
    is_pending = decision.kind == Kind.RESERVED_ACROSS_SHARDS or bool(decision.formula_accounts)
    expected = (Kind.PREPARED, decision.id, home, decision.attempt, is_pending, decision.past_overdraft)
    return (leg.kind, leg.id, leg.home, leg.attempt, leg.is_pending, leg.past_overdraft) == expected


def _holds(leg: Entry, decision: Entry, layout: _Layout, shard: int) -> bool:
    """Computed amounts may come to less than was held, unless they have a total."""
    touching = [i for i, transfer in enumerate(decision.transfers) if shard in layout.shards_of(transfer)]
    transfers = [decision.transfers[i] for i in touching]
    may_be_less = decision.formula_accounts and decision.total is None
    fits = _covers(leg.transfers, transfers) if may_be_less else leg.transfers == transfers
    return fits and leg.assets == [decision.assets[i] for i in touching]


def _covers(held: list[Transfer], posted: list[Transfer]) -> bool:
    """The same accounts in the same order, with at most these amounts."""
    return len(held) == len(posted) and all(
        (one.debit, one.credit) == (other.debit, other.credit) and one.amount >= other.amount
        for one, other in zip(held, posted, strict=True)
    )


@lru_cache(maxsize=4096)
def _hash(text: str) -> int:
    """FNV-1a, the high half folded into the low one."""
    value = 14695981039346656037
    for byte in text.encode():
        value = (value ^ byte) * 1099511628211 % 2**64
    return value ^ (value >> 32)
