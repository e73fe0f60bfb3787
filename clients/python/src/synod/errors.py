"""The ways in which a call fails."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .models import ItemProblem, ItemResult, Problem

__all__ = [
    "InvalidWebhook",
    "ItemsFailed",
    "OutcomeUnknown",
    "ProtocolError",
    "Refused",
    "RequestError",
    "SecretLost",
    "SynodError",
    "Unavailable",
    "code_of",
]

_PREFIX = "urn:synod:problem:"


def code_of(problem: Problem | ItemProblem | None) -> str:
    """The last part of a problem's type, such as `insufficient-funds`. Empty without a problem."""
    return problem.type.removeprefix(_PREFIX) if problem and str(problem.type).startswith(_PREFIX) else ""


class SynodError(Exception):
    """The base of this client's errors."""


class RequestError(SynodError):
    """A request has failed. `status` and `problem` are those of its last attempt: 0 and None if that had no answer."""

    def __init__(self, message: str, status: int = 0, problem: Problem | None = None) -> None:
        super().__init__(message)
        self.status = status
        self.problem = problem
        self.code = code_of(problem)


class Refused(RequestError):
    """The service has refused the request. Nothing happened. Each known problem has a subclass."""

    follows_unknown = False
    """True if an earlier attempt got no answer. A change that is refused for its revision may then have been applied."""


class Unavailable(RequestError):
    """The service cannot answer now. Nothing happened: ask again later."""


class OutcomeUnknown(RequestError):
    """The write may have happened, or may still happen. Repeat it with the same id."""


class ItemsFailed(SynodError):
    """Some items of a batch have a `problem`, and the others took effect. `results` has all, in order. 504 is an unknown outcome."""

    def __init__(self, results: list[ItemResult]) -> None:
        super().__init__(results)
        self.results = results

    def __str__(self) -> str:
        failed = [result for result in self.results if result.status >= 300]
        why = failed[0].problem.detail if failed[0].problem else failed[0].status
        return f"{len(failed)} of {len(self.results)} items failed. The first is '{failed[0].id}': {why}"


class SecretLost(SynodError):
    """The webhook exists, but the only answer with its secret was lost. Call `webhooks.new_secret`."""


class ProtocolError(SynodError):
    """The answer is not one of this API. A write may have happened."""


class InvalidWebhook(SynodError):
    """The request to a webhook's receiver is not from the service, or is too old."""
