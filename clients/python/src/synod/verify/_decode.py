"""Reads an entry (docs/reference/formats.md, "Entry"). An entry has one encoding, and any other bytes are refused."""

from ._additions import read_additions
from ._entry import CREATIONS, Entry, Kind, Vote
from ._input import MAX_SHARDS, Input, are_rising, check
from ._text import require

_MAX_METADATA_REVISION = 1000


def read_entry(data: bytes) -> Entry:
    read = Input(data)
    version, kind = read.take(2)
    require(version in (1, 2) and kind in list(Kind), "its proof is valid, but its content is not an entry that is known here.")
    entry = Entry(Kind(kind), read.time(), "" if kind == Kind.TIME_PASSED else read.id())
    _read_body(entry, read)
    if entry.kind in (Kind.POSTED_ACROSS_SHARDS, Kind.RESERVED_ACROSS_SHARDS):
        _read_agreement(entry, read)
    if version == 2:
        read_additions(entry, read)
    _check_amounts(entry)
    read.end()
    return entry


def _read_body(entry: Entry, read: Input) -> None:
    if entry.kind in (Kind.ACCOUNT_OPENED, Kind.BALANCE_STATED, Kind.CLOSED_BALANCE_STATED):
        entry.asset = read.asset()
        entry.normal_side = read.side()
    match entry.kind:
        case Kind.ACCOUNT_OPENED:
            entry.overdraft = read.overdraft()
            entry.commitment = read.optional(32)
        case Kind.BALANCE_STATED:
            entry.debits, entry.credits, _, _ = (read.amount() for _ in range(4))
        case Kind.CLOSED_BALANCE_STATED:
            entry.before = read.time()
            entry.debits = read.amount()
            entry.credits = read.amount()
        case Kind.POSTED | Kind.POSTED_ACROSS_SHARDS:
            entry.transfers = read.transfers()
            entry.reference = read.reference()
            entry.commitment = read.optional(32)
            entry.reverses = read.optional_id()
        case Kind.RESERVED | Kind.RESERVED_ACROSS_SHARDS:
            entry.transfers = read.transfers()
            entry.expires_at = read.optional_time()
            entry.reference = read.reference()
            entry.commitment = read.optional(32)
        case Kind.PENDING_POSTED:
            entry.transfers = read.transfers()
        case Kind.PENDING_REPLACED:
            entry.replaced_by = read.id()
        case Kind.HOLD_COMMITTED:
            read.take(8 + 8 + 32)  # Its leg, and the link to the decision.
            entry.transfers = read.transfers()
        case Kind.PREPARED:
            _read_leg(entry, read)
        case Kind.METADATA_CHANGED:
            _read_metadata_change(entry, read)


def _read_leg(entry: Entry, read: Input) -> None:
    entry.home = read.shard()
    entry.attempt = read.ordinal()
    entry.is_pending = read.flag()
    entry.transfers = read.transfers()
    entry.assets = [read.asset() for _ in entry.transfers]


def _read_metadata_change(entry: Entry, read: Input) -> None:
    entry.creation = read.number(8)
    entry.revision = read.within(4, 1, _MAX_METADATA_REVISION, "a revision")
    entry.previous = read.number(8)
    entry.commitment = read.optional(32)
    follows = entry.previous == entry.creation if entry.revision == 1 else entry.previous > entry.creation
    check(follows, "the first change of metadata, and no other, follows the transaction's own entry")


def _read_agreement(entry: Entry, read: Input) -> None:
    entry.attempt = read.ordinal()
    entry.assets = [read.asset() for _ in entry.transfers]
    count = read.within(2, 1, MAX_SHARDS - 1, "the number of votes")
    entry.votes = [Vote(read.shard(), read.number(8), read.take(32)) for _ in range(count)]
    check(are_rising([vote.shard for vote in entry.votes]), "its votes are not in the order of the shards")


def _check_amounts(entry: Entry) -> None:
    amounts = [transfer.amount for transfer in entry.transfers]
    if entry.kind in (*CREATIONS, Kind.PENDING_POSTED):
        check(any(amounts), "it moves nothing")

    # A part of a reservation lists every transfer of the reservation, and a computed amount may come to 0.
    may_have_zeros = entry.part_of or entry.formula_accounts or entry.is_pending
    if entry.kind in (*CREATIONS, Kind.PREPARED) and not may_have_zeros:
        check(all(amounts), "a transfer moves nothing")
