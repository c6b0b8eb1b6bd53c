"""Lets callers on any event loop share one client."""

import asyncio
import logging
import os
import threading
from collections.abc import Awaitable, Callable
from typing import TypeVar

from ._loop_thread import shared_loop_thread
from ._nodes import check_process

T = TypeVar("T")


class HomeLoop:
    """The event loop that owns a client's buffer and makes its unary calls. The first use chooses it.

    By default it is the background loop, because the caller's may end with the request that it serves.
    """

    def __init__(self) -> None:
        self._loop: asyncio.AbstractEventLoop | None = None
        self._is_adopted = False
        self._pid = 0
        self._choice_lock = threading.RLock()

    def adopt_running_loop(self) -> None:
        """Saves the thread switches. The caller must close the client before its loop ends."""
        # Other threads tend to have a loop per request, and gRPC keeps every loop that it has run on in memory.
        if threading.current_thread() is threading.main_thread():
            self._choose(asyncio.get_running_loop(), is_adopted=True)

    def release(self) -> None:
        """Lets a closed client answer calls after an adopted loop has ended."""
        if self._is_adopted:
            self._loop = None

    def is_in_background(self) -> bool:
        return self._pid == os.getpid() and not self._is_adopted

    def get(self) -> asyncio.AbstractEventLoop:
        loop = self._loop or self._choose(shared_loop_thread().loop, is_adopted=False)
        check_process(self._pid)
        if self._is_adopted and not loop.is_running():
            raise RuntimeError("the event loop that entered this client has stopped; use it without `async with`")
        return loop

    async def run(self, start: Callable[[], Awaitable[T]]) -> T:
        return await run_on(self.get(), start)

    def _choose(self, loop: asyncio.AbstractEventLoop, *, is_adopted: bool) -> asyncio.AbstractEventLoop:
        with self._choice_lock:
            if not self._loop:
                self._pid, self._is_adopted, self._loop = os.getpid(), is_adopted, loop
            return self._loop


async def run_on(loop: asyncio.AbstractEventLoop, start: Callable[[], Awaitable[T]]) -> T:
    if loop is asyncio.get_running_loop():
        return await start()

    async def on_loop() -> T:
        return await start()

    return await asyncio.wrap_future(asyncio.run_coroutine_threadsafe(on_loop(), loop))


def _is_worth_logging(record: logging.LogRecord) -> bool:
    """Drops the two harmless errors that grpc.aio logs when it runs on several loops.

    It wakes all loops with one byte, which only the first can read. And a cancelled call can end after its loop.
    """
    error = record.exc_info[1] if record.exc_info else None
    return "PollerCompletionQueue" not in str(record.msg) or not (
        isinstance(error, BlockingIOError) or str(error) == "Event loop is closed"
    )


logging.getLogger("asyncio").addFilter(_is_worth_logging)
