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
