"""The entries that stand in receipts (docs/reference/formats.md, "Entry")."""

from base64 import b64decode
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from enum import IntEnum
from hashlib import sha256
from typing import Literal, NamedTuple

from ..models import Bound, Transfer


class Kind(IntEnum):
    ACCOUNT_OPENED = 2
    POSTED = 3
    RESERVED = 4
    PENDING_POSTED = 5
    PENDING_VOIDED = 6
    PENDING_EXPIRED = 7
    POSTED_ACROSS_SHARDS = 9
    RESERVED_ACROSS_SHARDS = 10
    PREPARED = 11
    HOLD_COMMITTED = 12
    TIME_PASSED = 15
    BALANCE_STATED = 19
    METADATA_CHANGED = 22
    CLOSED_BALANCE_STATED = 31
    PENDING_REPLACED = 35


CREATIONS = (Kind.POSTED, Kind.RESERVED, Kind.POSTED_ACROSS_SHARDS, Kind.RESERVED_ACROSS_SHARDS)
RESERVATIONS = (Kind.RESERVED, Kind.RESERVED_ACROSS_SHARDS)
ENDS = (Kind.PENDING_POSTED, Kind.PENDING_VOIDED, Kind.PENDING_REPLACED, Kind.PENDING_EXPIRED)


class GrantChange(NamedTuple):
    """The effect of the transfer with this number, from 0, on a grant. `transaction` gave the grant, and debited `giver`."""

    transfer: int
    kind: Literal["given", "drawn", "returned", "lapsed"]
    transaction: str
    expires_at: datetime
    giver: str
    amount: int


class Vote(NamedTuple):
    """The place and the hash of a participant's leg."""

    shard: int
    position: int
    leaf_hash: bytes


@dataclass
class Entry:
    """An entry has the fields of its kind. Amounts are in minor units."""

    kind: Kind
    timestamp: datetime
    id: str
    commitment: bytes | None = None

    # Transactions
    transfers: list[Transfer] = field(default_factory=list)
    reference: str = ""
    reverses: str = ""
    part_of: str = ""
    is_last_part: bool = field(default=False, kw_only=True)
    """It posts all that was left of the reservation `part_of`."""
    replaced_by: str = field(default="", kw_only=True)
    """The successor, in an entry of the kind `PENDING_REPLACED`."""
    effective_at: datetime | None = None
    expires_at: datetime | None = None
    post_at: datetime | None = None
    past_overdraft: bool = False
    total: int | None = None
    bounds: list[Bound] = field(default_factory=list)
    grant_changes: list[GrantChange] = field(default_factory=list, kw_only=True)
    formula_accounts: list[str] = field(default_factory=list)

    # Transactions across shards, and their legs
    assets: list[str] = field(default_factory=list)
    attempt: int = 0
    votes: list[Vote] | None = None
    home: int = 0
    is_pending: bool = False

    # Changes of metadata. `creation` and `previous` are indexes of entries.
    revision: int = 0
    creation: int = 0
    previous: int = 0

    # Accounts and their posted totals. `before` is the date of a closed balance.
    asset: str = ""
    normal_side: Literal["credit", "debit"] = "credit"
    overdraft: int | Literal["unlimited"] = 0
    debits: int = 0
    credits: int = 0
    before: datetime | None = None

    def proves_metadata(self, metadata: Mapping[str, str], salt: str | None) -> bool:
        """Says whether these are all the pairs that the entry commits to. `salt` is their `metadata_salt`."""
        if not metadata:
            return self.commitment is None
        texts = [text for pair in sorted((key.encode(), value.encode()) for key, value in metadata.items()) for text in pair]
        try:
            salt_bytes = b64decode(salt or "", validate=True)
            pairs = len(metadata).to_bytes(2) + b"".join(len(text).to_bytes(2) + text for text in texts)
        except (ValueError, OverflowError):
            return False

        # A longer salt could hide pairs.
        return len(salt_bytes) == 32 and sha256(b"M" + salt_bytes + pairs).digest() == self.commitment
