"""The event loop behind the blocking clients."""

import asyncio
import os
import threading
from collections.abc import Callable, Coroutine
from functools import cache
from typing import Any, TypeVar

from ._nodes import check_process

T = TypeVar("T")
_creation_lock = threading.Lock()


class LoopThread:
    def __init__(self, pid: int) -> None:
        self.loop = asyncio.new_event_loop()
        self._pid = pid
        self._thread = threading.Thread(target=self.loop.run_forever, name="mq-client", daemon=True)
        self._thread.start()

    def check_caller(self) -> None:
        """Raises where waiting for the loop would hang."""
        check_process(self._pid)
        if threading.get_ident() == self._thread.ident:
            raise RuntimeError("a future's callback or an async handler must not call the blocking client")

    def wait(self, start: Callable[[], Coroutine[Any, Any, T]]) -> T:
        self.check_caller()
        future = asyncio.run_coroutine_threadsafe(start(), self.loop)
        try:
            return future.result()
        finally:
            future.cancel()  # Has an effect only after an interruption, such as KeyboardInterrupt.

    def call(self, function: Callable[[], T]) -> T:
        async def on_loop() -> T:
            return function()

        return self.wait(on_loop)


_of_process = cache(LoopThread)


def shared_loop_thread() -> LoopThread:
    """All clients share one loop, because grpc.aio logs spurious errors if several loops use it at once."""
    with _creation_lock:
        return _of_process(os.getpid())
