"""The values of the API that Python has no type for."""

from datetime import date, datetime
from enum import Enum
from typing import Annotated, Final, TypeAlias

Amount: TypeAlias = Annotated[int, "amount"]
"""A whole number of minor units."""

When: TypeAlias = datetime | date | str
"""A moment with a time zone, or the beginning of a day, month, quarter or year of the ledger, such as `2026-Q1`."""


class Omitted(Enum):
    """The default of a field whose absence means "all" or "no limit". `None` in such a field is sent, and the service refuses it."""

    OMITTED = "omitted"


OMITTED: Final = Omitted.OMITTED
