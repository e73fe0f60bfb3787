"""Concurrent exchanges on threads. `_async_tasks` has the same on asyncio."""

from collections.abc import Callable, Iterator
from concurrent.futures import FIRST_COMPLETED, Future, wait
from contextlib import contextmanager
from contextvars import copy_context
from threading import Thread
from time import sleep as sleep
from typing import TypeVar

T = TypeVar("T")


@contextmanager
def started(work: Callable[[], T]) -> Iterator[Future[T]]:
    """A blocking read cannot be cancelled, so abandoned work runs until its own time-out."""
    future: Future[T] = Future()

    def run() -> None:
        try:
            future.set_result(work())
        except Exception as error:
            future.set_exception(error)

    # The threads of a pool would delay the program's exit, and would not survive a fork.
    Thread(target=copy_context().run, args=(run,), daemon=True).start()
    yield future


def any_done(seconds: float, *tasks: Future[T]) -> bool:
    return bool(wait(tasks, seconds, FIRST_COMPLETED).done)


class Background:
    """Work that no caller waits for."""

    def start(self, work: Callable[[], None]) -> None:
        Thread(target=copy_context().run, args=(work,), daemon=True).start()

    def stop(self) -> None:
        """A blocking read cannot be cancelled, so the work runs until its own time-out."""
