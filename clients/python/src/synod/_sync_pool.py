"""The connections of each process. `_async_pool` has the same for each event loop."""

import os
from threading import Lock

import httpx


class Pool:
    """A forked process inherits open connections. If it used them, it could read the answer to another process's request."""

    def __init__(self, given: httpx.Client | None, limits: httpx.Limits) -> None:
        self._is_given = given is not None
        self._limits = limits
        self._http = given or httpx.Client(limits=limits)
        self._process = os.getpid()
        self._locks: dict[int, Lock] = {}

    def client(self) -> httpx.Client:
        process = os.getpid()

        # An inherited lock may be held for good.
        with self._locks.setdefault(process, Lock()):
            if self._process != process:
                self._drop_inherited()
                self._process = process
            return self._http

    def close(self) -> None:
        if not self._is_given:
            self.client().close()

    def _drop_inherited(self) -> None:
        if self._is_given:
            # httpx can neither copy a client nor reopen one. A closed transport connects anew, and closing it sends nothing.
            for transport in filter(None, [self._http._transport, *self._http._mounts.values()]):
                transport.close()
        else:
            self._http = httpx.Client(limits=self._limits)
