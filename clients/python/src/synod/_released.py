"""A service before 3.0 answers the repeat of a reservation with 200 even if its money was released. That is no success."""

from .errors import Refused
from .models import Problem, Transaction
from .refusals import BY_CODE

_STATUS = 422


def unless_released(transaction: Transaction) -> Transaction:
    """Returns a transaction that a request has made or repeated, unless it is voided or has expired."""
    if transaction.resolution and (successor := transaction.resolution.replaced_by):
        raise _refusal(transaction, "already-replaced", f"was replaced by '{successor}'. Continue with that one.", successor)
    if transaction.status == "voided":
        raise _refusal(transaction, "already-voided", "was voided. To reserve again, use a new id.")
    if transaction.status == "expired":
        raise _refusal(transaction, "already-expired", "has expired. To reserve again, use a new id.")
    return transaction


def _refusal(transaction: Transaction, code: str, end: str, successor: str | None = None) -> Refused:
    detail = f"The pending transaction '{transaction.id}' {end}"
    problem = Problem(
        type=f"urn:synod:problem:{code}", title="The pending transaction has ended.", status=_STATUS, detail=detail, replaced_by=successor
    )
    return BY_CODE[code](detail, _STATUS, problem)
