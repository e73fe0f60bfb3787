"""The rules for repeating a request (docs/reference/api/README.md, "Retries"), without input or output."""

import random
import time
from dataclasses import astuple, dataclass
from email.utils import mktime_tz, parsedate_tz

from ._wire import decode
from .errors import OutcomeUnknown, ProtocolError, Refused, RequestError, Unavailable, code_of
from .models import ItemProblem, ItemResult, Problem
from .refusals import BY_CODE


@dataclass(frozen=True, kw_only=True)
class RetryPolicy:
    """When to give up. Times are in seconds."""

    attempts: int = 10
    """The most attempts, including the first."""
    total_time: float = 60
    """The longest time for all attempts and the waits between them."""
    attempt_time: float = 20
    """The longest time for one attempt."""
    first_delay: float = 0.1
    """The longest wait after the first attempt. It doubles with each."""
    max_delay: float = 5
    """The longest wait between two attempts."""

    def __post_init__(self) -> None:
        if not all(value > 0 for value in astuple(self)):
            raise ValueError("Each value of a retry policy is above 0.")


class Schedule:
    """The attempts and the time that one call has used."""

    def __init__(self, policy: RetryPolicy) -> None:
        self.attempts = 1
        self._policy = policy
        self._end = time.monotonic() + policy.total_time

    def attempt_time(self) -> float:
        return max(0.001, min(self._policy.attempt_time, self._end - time.monotonic()))

    def next_delay(self, retry_after: float | None = None) -> float | None:
        """Counts another attempt, and returns the wait before it. None if no attempt is left."""
        longest = min(self._policy.first_delay * (1 << min(self.attempts - 1, 30)), self._policy.max_delay)
        delay = max(retry_after or 0, random.uniform(longest / 2, longest))
        if self.attempts >= self._policy.attempts or time.monotonic() + delay >= self._end:
            return None
        self.attempts += 1
        return delay


@dataclass
class Attempt:
    """An answer, or with status 0 a failure of the transport."""

    status: int = 0
    body: bytes = b""
    retry_after: float | None = None
    location: str = ""
    silo: str = ""
    leader: str = ""
    next_query: str = ""
    """The query of the next file, from the header Link; empty for none."""
    failure: Exception | None = None
    is_unsent: bool = False
    follows_unknown: bool = False
    """True if an earlier attempt of the write may have happened."""

    @property
    def problem(self) -> Problem | None:
        try:
            return decode(Problem, self.body)
        except ProtocolError:
            return None  # A proxy may answer with any body.

    @property
    def is_foreign(self) -> bool:
        """True for a failure without one of Synod's problems. A proxy may send it after it has passed the request on."""
        return self.status >= 300 and not code_of(self.problem)

    @property
    def is_fault_of_proxy(self) -> bool:
        return self.status >= 500 and self.is_foreign

    @property
    def is_fault_of_machine(self) -> bool:
        return self.status in (0, 502, 503, 504) or self.is_fault_of_proxy

    @property
    def may_have_happened(self) -> bool:
        return not self.is_unsent if self.status == 0 else self.is_foreign or (self.status >= 500 and self.status != 503)

    @property
    def is_worth_repeating(self) -> bool:
        return self.status in (0, 408, 429, 502, 504) or (self.status == 503 and self.retry_after is not None) or self.is_fault_of_proxy

    def error(self, is_unknown: bool, where: str) -> RequestError:
        problem = self.problem
        why = repr(self.failure) if self.failure else _describe(self.status, problem, self.location)
        is_refusal = self.status not in (0, 408, 429) and self.status < 500

        # A refusal by the ledger's rules is final for this id. A refusal of the caller says nothing about earlier attempts.
        if is_unknown and (not is_refusal or self.is_foreign or self.status in (401, 403)):
            return OutcomeUnknown(f"The outcome is unknown after {where}: {why}", self.status, problem)
        if is_refusal:
            refusal = BY_CODE.get(code_of(problem), Refused)(why, self.status, problem)
            refusal.follows_unknown = is_unknown
            return refusal
        return Unavailable(f"Gave up after {where}: {why}", self.status, problem)


def delay_of(retry_after: str) -> float | None:
    if retry_after.isdecimal():
        return float(retry_after)
    moment = parsedate_tz(retry_after)
    return mktime_tz(moment) - time.time() if moment else None


def is_transient(result: ItemResult) -> bool:
    return result.status in (429, 503, 504)


def as_unknown(result: ItemResult) -> ItemResult:
    problem = ItemProblem(type="urn:synod:problem:outcome-unknown", title="Outcome unknown", detail="Repeat the item with the same id.")
    return ItemResult(id=result.id, status=504, problem=problem)


def _describe(status: int, problem: Problem | None, location: str) -> str:
    if status < 400 and location:
        return f"The answer redirects to {location}. Use the service's final address. (HTTP {status})"
    if problem is None:
        return f"The request failed. (HTTP {status})"
    item = "" if problem.item is None else f"Item {problem.item}: "
    errors = "".join(f"\n  {error.path}: {error.message}" for error in problem.errors or [])
    return f"{item}{problem.detail} (HTTP {status} {code_of(problem)}){errors}"
