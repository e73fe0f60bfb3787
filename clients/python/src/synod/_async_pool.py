"""The connections of each event loop. `_sync_pool` has the same for each process."""

import os
from asyncio import AbstractEventLoop, get_running_loop
from collections.abc import AsyncGenerator

import httpx


class AsyncPool:
    """A connection works only in the process and the event loop that opened it."""

    def __init__(self, given: httpx.AsyncClient | None, limits: httpx.Limits) -> None:
        self._given = given
        self._process_of_given: int | None = None
        self._limits = limits
        self._tls = httpx.create_ssl_context() if given is None else True  # Loading certificates would block each new loop.
        self._open: dict[tuple[int, AbstractEventLoop], AsyncGenerator[httpx.AsyncClient, None]] = {}

    async def client(self) -> httpx.AsyncClient:
        if self._given is not None:
            # Closing inherited connections would also remove them from the parent's event loop, whose selector is shared.
            if self._process_of_given not in (None, os.getpid()):
                raise RuntimeError("The client given as `http` was used before a fork. Make one in each process. Nothing was sent.")
            self._process_of_given = os.getpid()
            return self._given
        here = os.getpid(), get_running_loop()
        if here not in self._open:
            for process, loop in self._open.copy():
                if loop.is_closed():
                    self._open.pop((process, loop), None)
            self._open[here] = _until_loop_ends(httpx.AsyncClient(limits=self._limits, verify=self._tls))
        return await anext(self._open[here])

    async def aclose(self) -> None:
        if opened := self._open.pop((os.getpid(), get_running_loop()), None):
            await opened.aclose()


async def _until_loop_ends(http: httpx.AsyncClient) -> AsyncGenerator[httpx.AsyncClient, None]:
    """`asyncio.run` closes unfinished generators before it closes its loop, which is the last chance to close connections."""
    try:
        while True:
            yield http
    finally:
        await http.aclose()
