"""Concurrent exchanges on asyncio. `_sync_tasks` has the same on threads."""

import asyncio
from asyncio import sleep as sleep
from collections.abc import Callable, Coroutine, Iterator
from contextlib import contextmanager
from typing import Any, TypeVar

T = TypeVar("T")


@contextmanager
def started(work: Callable[[], Coroutine[Any, Any, T]]) -> Iterator[asyncio.Task[T]]:
    """Runs the work until the block ends."""
    task = asyncio.create_task(work())
    try:
        yield task
    finally:
        task.cancel()


async def any_done(seconds: float, *tasks: asyncio.Task[T]) -> bool:
    done, _ = await asyncio.wait(tasks, timeout=seconds, return_when=asyncio.FIRST_COMPLETED)
    return bool(done)


class Background:
    """Work that no caller waits for. An event loop keeps only weak references to its tasks."""

    def __init__(self) -> None:
        self._tasks: set[asyncio.Task[None]] = set()

    def start(self, work: Callable[[], Coroutine[Any, Any, None]]) -> None:
        task = asyncio.create_task(work())
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def stop(self) -> None:
        """Cancels the work on the running loop."""
        tasks = [task for task in self._tasks.copy() if task.get_loop() is asyncio.get_running_loop()]
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
