"""The buffer of unconfirmed messages, with back-pressure and flushing."""

import asyncio
import concurrent.futures
import os
import threading
from collections import deque
from contextlib import suppress
from dataclasses import dataclass
from time import monotonic

from . import _exit, _outputs
from ._batcher import TopicBatcher
from ._connection import Connection
from ._errors import closed
from ._home_loop import HomeLoop
from ._loop_thread import shared_loop_thread
from ._messages import Published
from ._outgoing import Outgoing
from ._retry import log

# Roughly the memory of a message's objects and future, so that the limit also bounds tiny messages.
_OVERHEAD_BYTES = 1024

_Outcome = Published | Exception


@dataclass(eq=False)
class _Flush:
    last_number: int
    remaining: int
    done: asyncio.Event


class Publisher:
    """Confined to the home loop, except for `submit`: a thread switch for each message would limit the rate."""

    def __init__(self, connection: Connection, home: HomeLoop, buffer_bytes: int) -> None:
        if buffer_bytes < 1:
            raise ValueError(f"buffer_bytes must be positive, but is {buffer_bytes}")
        self._connection = connection
        self._home = home
        self._buffer_bytes = buffer_bytes
        self._topics: dict[str, TopicBatcher] = {}
        self._flushes: list[_Flush] = []
        self._room = asyncio.Event()
        self._failure: Exception | None = None
        self._inbox: deque[Outgoing] = deque()
        self._for_other_loops: dict[asyncio.AbstractEventLoop, list[tuple[Outgoing, _Outcome]]] = {}
        self._distributed = self._finished = self._finished_bytes = self._submitted_bytes = 0
        self._next_round, self._scheduled_round = 1, 0  # Of `_distribute`, which is scheduled once for many messages.
        self._closed = False
        # The loop must never take this lock: a signal handler that waits for the loop may have interrupted its holder.
        self._submitted_bytes_lock = threading.RLock()
        self._pid = 0  # The process that has enqueued.

    def __del__(self) -> None:
        if getattr(self, "_pid", 0) == os.getpid() and self._failure:
            _exit.abandon(self._failure)

    def submit(
        self, message: Outgoing,
        future: asyncio.Future[Published] | concurrent.futures.Future[Published], *, enqueued: bool,
    ) -> None:
        """Accepts a message even if the buffer is full, so that messages keep the order of the calls."""
        message.future, message.enqueued = future, enqueued
        message.deadline = monotonic() + self._connection.timeout
        if self._closed:
            raise closed()
        loop = self._home.get()
        if enqueued and not self._pid:
            self._pid = os.getpid()
            _exit.watch(self)
        message.confirmation = _outputs.track() if enqueued else None
        with self._submitted_bytes_lock:
            self._submitted_bytes += message.size + _OVERHEAD_BYTES
            self._inbox.append(message)
        if (next_round := self._next_round) != self._scheduled_round:
            loop.call_soon_threadsafe(self._distribute)
            self._scheduled_round = next_round

    def is_full(self) -> bool:
        return self._submitted_bytes - self._finished_bytes >= (1 if _exit.has_flushed else self._buffer_bytes)

    async def wait_for_room(self) -> None:
        while self.is_full():
            self._room.clear()
            await self._room.wait()

    async def flush(self) -> None:
        self._distribute()
        flush = _Flush(self._distributed, self._distributed - self._finished, asyncio.Event())
        if flush.remaining:
            self._flushes.append(flush)
            try:
                await flush.done.wait()
            finally:
                self._flushes.remove(flush)
        failure = self._failure
        # A concurrent flush covers the failed message too, and must not report success.
        if not self._flushes:
            self._failure = None
        if failure:
            raise failure

    def flush_blocking(self, *, is_last: bool) -> None:
        if self._pid != os.getpid() or (self._finished_bytes == self._submitted_bytes and not self._failure):
            return
        if self._home.is_in_background():
            shared_loop_thread().wait(self.flush)
        elif is_last:
            raise self._failure or RuntimeError("the event loop that entered a client has stopped before it was closed")

    async def close(self) -> None:
        self._closed = True
        await self.flush()

    def _distribute(self) -> None:
        self._next_round += 1
        for _ in range(len(self._inbox)):
            message = self._inbox.popleft()
            message.number = self._distributed = self._distributed + 1
            if message.topic not in self._topics:
                self._topics[message.topic] = TopicBatcher(self._connection, message.topic, self._finish)
            self._topics[message.topic].add(message)

    def _finish(self, message: Outgoing, outcome: _Outcome) -> None:
        # The failure is set first, because `flush_blocking` reads it and the counters from another thread.
        if message.enqueued and not self._failure and isinstance(outcome, Exception):
            log.warning("An enqueued message for '%s' has failed: %s", message.topic, outcome)
            self._failure = outcome
            if _exit.has_flushed:
                _exit.fail()
        self._finished += 1
        self._finished_bytes += message.size + _OVERHEAD_BYTES
        self._room.set()
        for flush in self._flushes:
            if message.number <= flush.last_number:
                flush.remaining -= 1
                if not flush.remaining:
                    flush.done.set()
        if message.confirmation:
            message.confirmation.set_result(outcome if isinstance(outcome, Exception) else None)
        if isinstance(message.future, asyncio.Future) and message.future.get_loop() is not asyncio.get_running_loop():
            if not self._for_other_loops:
                asyncio.get_running_loop().call_soon(self._notify_other_loops)
            self._for_other_loops.setdefault(message.future.get_loop(), []).append((message, outcome))
        else:
            _complete((message, outcome))

    def _notify_other_loops(self) -> None:
        while self._for_other_loops:
            loop, outcomes = self._for_other_loops.popitem()
            with suppress(RuntimeError):  # The loop is closed, so nothing awaits its futures.
                loop.call_soon_threadsafe(_complete, *outcomes)


def _complete(*outcomes: tuple[Outgoing, _Outcome]) -> None:
    for message, outcome in outcomes:
        try:
            if isinstance(outcome, Published):
                message.future.set_result(outcome)
            else:
                message.future.set_exception(outcome)
                message.future.exception()  # `flush` reports it, so asyncio need not log it for each ignored future.
        except (asyncio.InvalidStateError, concurrent.futures.InvalidStateError):
            pass  # The caller has cancelled the future, which does not withdraw the message.
