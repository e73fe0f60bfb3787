"""The values of the API that Python has no type for."""

from datetime import date, datetime
from typing import Annotated, TypeAlias

Amount: TypeAlias = Annotated[int, "amount"]
"""A whole number of minor units."""

When: TypeAlias = datetime | date | str
"""A moment with a time zone, or the beginning of a day, month, quarter or year of the ledger, such as `2026-Q1`."""
