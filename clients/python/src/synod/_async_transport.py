"""Sends requests, pages and batches until they are answered."""

import re
import time
from collections.abc import AsyncIterator, Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Protocol, Self, TypeVar

import httpx

from ._async_pool import AsyncPool
from ._async_tasks import Background, any_done, sleep, started
from ._leaders import Leaders, ledger_of
from ._retry import Attempt, RetryPolicy, Schedule, as_unknown, delay_of, is_transient
from ._servers import Servers
from ._wire import decode, encode, query_of, segment_of
from .errors import ItemsFailed, OutcomeUnknown, ProtocolError, Refused, RequestError, Unavailable
from .models import Account, BatchRequest, BatchResults, ItemResult, Transaction

MAX_PAGE = 1_000
IDENTIFY_SECONDS = 4


class _Page(Protocol):
    next: str | None


class _Written(Protocol):
    is_new: bool


T = TypeVar("T")
P = TypeVar("P", bound=_Page)
W = TypeVar("W", bound=_Written)
R = TypeVar("R", Account, Transaction)


class AsyncTransport:
    def __init__(self, servers: Sequence[str], api_key: str | None, policy: RetryPolicy, http: httpx.AsyncClient | None) -> None:
        key = (api_key or "").strip()
        if not re.fullmatch("[!-~]*", key):
            raise ValueError("The API key has a character that no key has.")
        self.policy = policy
        self._servers = Servers(servers)
        self._leaders = Leaders(self._servers.all)
        self._background = Background()
        self._headers = {"Authorization": f"Bearer {key}"} if key else {}

        # With a limit on connections, probes would queue behind the requests that they watch.
        self._pool = AsyncPool(http, httpx.Limits(max_connections=None, max_keepalive_connections=100))

    async def aclose(self) -> None:
        await self._background.stop()
        await self._pool.aclose()

    async def send(self, method: str, path: str, body: bytes | None, is_write: bool, is_at_most_once: bool = False) -> Attempt:
        schedule = Schedule(self.policy)
        is_unknown = False
        ledger = ledger_of(path) if len(self._servers.all) > 1 else ""
        while True:
            server = self._server_for(ledger)
            attempt = await self._attempt(server, method, path, body, schedule.attempt_time())
            self._learn(server, ledger, attempt)
            if 200 <= attempt.status < 300:
                attempt.follows_unknown = is_unknown
                return attempt
            is_unknown |= is_write and attempt.may_have_happened
            may_repeat = attempt.is_worth_repeating and not (is_unknown and is_at_most_once)

            # Retry-After is about the machine that answered.
            retry_after = attempt.retry_after if self._server_for(ledger) == server else None
            if not may_repeat or (delay := schedule.next_delay(retry_after)) is None:
                raise attempt.error(is_unknown, f"attempt {schedule.attempts} at {server}") from attempt.failure
            await sleep(delay)

    def _server_for(self, ledger: str) -> str:
        return self._leaders.find(ledger) or self._servers.current

    def _learn(self, server: str, ledger: str, attempt: Attempt) -> None:
        if attempt.is_fault_of_machine:
            self._leaders.forget(server)
            self._servers.leave(server)
        elif ledger:
            for address in self._leaders.learn(server, ledger, attempt.silo, attempt.leader):
                self._background.start(partial(self._identify, address))

    async def _identify(self, server: str) -> None:
        try:
            attempt = await self._exchange("GET", server + "/v1/caller", None, IDENTIFY_SECONDS)
        except Exception as error:  # The application may have closed its HTTP client meanwhile.
            attempt = Attempt(failure=error)
        self._leaders.identify(server, attempt.silo)

    async def _attempt(self, server: str, method: str, path: str, body: bytes | None, limit: float) -> Attempt:
        """A hung machine keeps its connections open. Probes distinguish it from one that is busy with a long request."""
        end = time.monotonic() + limit
        pauses = iter([0.6] * 3)
        with started(lambda: self._exchange(method, server + path, body, limit)) as exchange:
            while not await any_done(min(next(pauses, 2), end - time.monotonic()), exchange):
                if time.monotonic() >= end:
                    return Attempt(failure=TimeoutError(f"no answer within {limit:.1f} s"))
                if len(self._servers.all) == 1:
                    continue
                with started(lambda: self._exchange("GET", server + "/health/ready", None, limit)) as probe:
                    if not await any_done(min(self._servers.probe_time(), end - time.monotonic()), exchange, probe):
                        self._servers.note_slow(server)
                    elif exchange.done() or not probe.result().is_fault_of_machine:
                        continue
                    return Attempt(failure=TimeoutError("no answer, and a probe of /health/ready failed"))
            return exchange.result()

    async def _exchange(self, method: str, url: str, body: bytes | None, limit: float) -> Attempt:
        headers = self._headers if body is None else {**self._headers, "Content-Type": "application/json"}
        http = await self._pool.client()
        try:
            # A redirect may turn a POST into a GET, whose 200 would pass for the write's.
            response = await http.request(method, url, content=body, headers=headers, timeout=limit, follow_redirects=False)
        except httpx.RequestError as error:
            return Attempt(failure=error, is_unsent=isinstance(error, httpx.ConnectError | httpx.ConnectTimeout | httpx.PoolTimeout))
        retry_after = delay_of(response.headers.get("Retry-After", ""))
        location, silo, leader = (response.headers.get(name, "") for name in ("Location", "Synod-Silo", "Synod-Leader"))
        next_query = response.links.get("next", {}).get("url", "").partition("?")[2]
        return Attempt(response.status_code, response.content, retry_after, location, silo, leader, next_query)


@dataclass(frozen=True)
class AsyncRoute:
    """A path of the API, and the kinds of requests to it."""

    transport: AsyncTransport
    path: str

    def at(self, *segments: str) -> Self:
        return replace(self, path=self.path + "".join(map(segment_of, segments)))

    def with_query(self, query: Mapping[str, object]) -> Self:
        return replace(self, path=self.path + query_of(query))

    async def send(self, method: str, body: object = None, *, is_write: bool = True) -> Attempt:
        return await self.transport.send(method, self.path, None if body is None else encode(body), is_write)

    async def read(self, query: Mapping[str, object] | None = None) -> bytes:
        attempt = await self.with_query(query or {}).send("GET", is_write=False)
        return attempt.body

    async def files(self, query: Mapping[str, object]) -> AsyncIterator[bytes]:
        """A series of files, each of which names the next in the header Link."""
        route = self.with_query(query)
        while True:
            attempt = await route.send("GET", is_write=False)
            yield attempt.body
            if not attempt.next_query:
                return
            route = replace(self, path=f"{self.path}?{attempt.next_query}")

    async def get(self, model: type[T], query: Mapping[str, object] | None = None) -> T:
        return decode(model, await self.read(query))

    async def get_through_outage(self, model: type[T], query: Mapping[str, object]) -> T:
        """Repeats a read through an outage of any length. The retry policy ends only each round of attempts."""
        while True:
            try:
                return await self.get(model, query)
            except Unavailable as error:
                if error.code == "internal-error":
                    raise
            await sleep(self.transport.policy.max_delay)

    async def change(self, method: str, model: type[T], body: object = None) -> T:
        attempt = await self.send(method, body)
        return decode(model, attempt.body)

    async def change_at_most_once(self, method: str, model: type[T], body: object) -> T:
        """Sends a change that could undo a later one, and so is not sent again after an attempt that may have happened."""
        attempt = await self.transport.send(method, self.path, encode(body), is_write=True, is_at_most_once=True)
        return decode(model, attempt.body)

    async def change_newest(self, model: type[R], body_of: Callable[[int], object], stale: type[Refused]) -> R:
        """Reads the revision, and sends a change with it.

        If another change comes first, it begins again, unless one of its own attempts may have been applied: it would then undo the other.
        """
        while True:
            read = await self.get(model)
            try:
                return await self.change("PATCH", model, body_of(read.revision))
            except stale as refusal:
                if refusal.follows_unknown:
                    raise

    async def create(self, method: str, model: type[W], body: object = None) -> W:
        attempt = await self.send(method, body)
        written = decode(model, attempt.body)
        written.is_new = attempt.status == 201
        return written

    async def items(self, model: type[P], query: Mapping[str, object], items_of: Callable[[P], list[T]]) -> AsyncIterator[T]:
        """A page may be empty and still have a next one."""
        parameters = {"limit": MAX_PAGE, **query}
        while True:
            page = await self.get(model, parameters)
            for item in items_of(page):
                yield item
            if not page.next:
                return
            parameters["cursor"] = page.next


async def submit_batch(ledger: AsyncRoute, batch: BatchRequest) -> list[ItemResult]:
    """Submits a batch, and repeats the items that failed transiently."""
    schedule = Schedule(ledger.transport.policy)
    results = await _ask(ledger, batch) if batch.items else []
    while not (batch.atomic or batch.preview) and any(map(is_transient, results)) and (delay := schedule.next_delay()):
        await sleep(delay)
        places = [i for i, result in enumerate(results) if is_transient(result)]
        try:
            answers = await _ask(ledger, replace(batch, items=[batch.items[i] for i in places]))
        except OutcomeUnknown:
            results = [as_unknown(result) if is_transient(result) else result for result in results]
            break
        except RequestError:
            break
        for i, answer in zip(places, answers, strict=True):
            # An unknown outcome stays unknown: a later 503 is only about the later request.
            if results[i].status != 504 or not is_transient(answer):
                results[i] = answer
    if any(result.status >= 300 for result in results):
        raise ItemsFailed(results)
    return results


async def _ask(ledger: AsyncRoute, batch: BatchRequest) -> list[ItemResult]:
    attempt = await ledger.at("batches").send("POST", batch, is_write=not batch.preview)
    results = decode(BatchResults, attempt.body).results
    if len(results) != len(batch.items):
        raise ProtocolError(f"A batch of {len(batch.items)} was answered with {len(results)} results.")
    return [as_unknown(result) if attempt.follows_unknown and is_transient(result) else result for result in results]
