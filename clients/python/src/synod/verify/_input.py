"""Reads the primitives of entries (docs/reference/formats.md, "Primitives"). Each value has one encoding, and any other is refused."""

import re
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from itertools import pairwise
from typing import Literal

from ..models import Transfer
from ._text import read_text, require

MAX_SHARDS = 256

_MAX_TRANSFERS = 1000
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_ID = re.compile("[A-Za-z0-9:_./-]{1,128}")
_ASSET = re.compile("[A-Z][A-Z0-9]{0,11}/([12]?[0-9]|3[0-8])")
_REFERENCE = re.compile(b"[^\x00-\x1f\x7f]{0,256}")


def check(condition: object, otherwise: str) -> None:
    require(condition, f"its proof is valid, but its content is not an entry: {otherwise}.")


def are_rising(numbers: Sequence[int]) -> bool:
    return all(earlier < later for earlier, later in pairwise(numbers))


class Input:
    """Reads bytes in their order."""

    def __init__(self, data: bytes) -> None:
        self._rest = memoryview(data)

    def end(self) -> None:
        check(not self._rest, "bytes follow its end")

    def take(self, count: int) -> bytes:
        check(count <= len(self._rest), "it ends too early")
        taken = bytes(self._rest[:count])
        self._rest = self._rest[count:]
        return taken

    def optional(self, count: int) -> bytes | None:
        return self.take(count) if self.flag() else None

    def number(self, size: int) -> int:
        return int.from_bytes(self.take(size))

    def within(self, size: int, least: int, most: int, what: str) -> int:
        number = self.number(size)
        check(least <= number <= most, f"{what} is out of range")
        return number

    def flag(self) -> bool:
        return self.within(1, 0, 1, "a flag") == 1

    def ordinal(self) -> int:
        return self.within(4, 1, 2**31 - 1, "an attempt or a revision")

    def shard(self) -> int:
        return self.within(4, 0, MAX_SHARDS - 1, "a shard")

    def amount(self) -> int:
        digits = self.take(self.number(1))
        check(len(digits) <= 16 and not digits.startswith(b"\0"), "an amount has a leading zero, or more than 16 bytes")
        return int.from_bytes(digits)

    def optional_id(self) -> str:
        """An id, or the empty text for none."""
        id = read_text(self.take(self.number(1)))
        check(not id or _ID.fullmatch(id), "a name is not an id")
        return id

    def id(self) -> str:
        id = self.optional_id()
        check(id, "an id is empty")
        return id

    def asset(self) -> str:
        asset = read_text(self.take(self.number(1)))
        check(_ASSET.fullmatch(asset), "a text is not an asset")
        return asset

    def reference(self) -> str:
        utf8 = self.take(self.number(2))
        check(_REFERENCE.fullmatch(utf8), "a text cannot be a reference")
        return read_text(utf8)

    def time(self) -> datetime:
        return _EPOCH + timedelta(microseconds=self.within(8, 0, 2**53 - 1, "a time"))

    def optional_time(self) -> datetime | None:
        """A time, with 0 for none."""
        time = self.time()
        return None if time == _EPOCH else time

    def side(self) -> Literal["credit", "debit"]:
        return "debit" if self.flag() else "credit"

    def overdraft(self) -> int | Literal["unlimited"]:
        return "unlimited" if self.flag() else self.amount()

    def transfers(self) -> list[Transfer]:
        count = self.within(2, 1, _MAX_TRANSFERS, "the number of transfers")
        transfers = [Transfer(debit=self.id(), credit=self.id(), amount=self.amount()) for _ in range(count)]
        check(all(transfer.debit != transfer.credit for transfer in transfers), "a transfer debits and credits the same account")
        return transfers
