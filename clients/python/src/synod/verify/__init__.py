"""Verifies receipts of a Synod ledger, offline (docs/reference/formats.md). Needs the extra `verify`."""

from ._entry import Entry, GrantChange, Kind
from ._part import Checkpoint, Part, verify_checkpoint
from ._policy import Cosignature
from ._receipt import Receipt, verify_receipt
from ._statement import Posting, Statement, verify_statement
from ._text import ProofError

__all__ = [
    "Checkpoint",
    "Cosignature",
    "Entry",
    "GrantChange",
    "Kind",
    "Part",
    "Posting",
    "ProofError",
    "Receipt",
    "Statement",
    "verify_checkpoint",
    "verify_receipt",
    "verify_statement",
]
