"""A member of a queue group: connects the stream, the leases and the handler."""

import asyncio
from contextlib import suppress
from time import monotonic

from . import _proto as pb
from ._connection import Connection, Stream
from ._errors import MqError
from ._handler import Handler, HandlerRunner
from ._leases import HeldLeases, Lease
from ._pauses import Pauses
from ._prefetch import Prefetch
from ._retry import Reconnects, log
from ._signals import stop_on_signal
from ._times import Seconds, duration, seconds, to_seconds

# A lease is due for renewal after a third of its duration, so these checks renew it before half has passed.
_CHECKS_PER_LEASE = 6
_CHECK_SECONDS_MAX = 0.25
# How long the server gets to confirm the last nacks, and then to end the stream.
_CLOSE_SECONDS = 2.0
# How long a handler may take to stop at the time limit before the worker warns.
_OVERRUN_SECONDS = 1.0


class AsyncWorker:
    """Passes jobs to a handler until it is stopped. It reconnects for as long as no node is available."""

    def __init__(
        self, connection: Connection, topic: str, group: str, handler: Handler, *, concurrency: int = 1,
        prefetch_max: int | None = None, lease: Seconds | None = None, priority_order: bool = False,
        drain_timeout: Seconds = 30,
    ) -> None:
        for name, value, least in (("concurrency", concurrency, 1), ("prefetch_max", prefetch_max or 0, 0)):
            if not isinstance(value, int) or value < least:
                raise ValueError(f"{name} must be an integer of at least {least}, but is {value!r}")
        self._connection = connection
        self._name = f"The worker of group '{group}'"
        self._init = pb.ConsumeInit(
            topics=[topic], consumer_group=group, ack_mode="QUEUE", lease=duration("lease", lease),
            priority_order=priority_order,
        )
        self._concurrency = concurrency
        self._drain_seconds = seconds("drain_timeout", drain_timeout)
        self._handler = HandlerRunner(handler)
        self._leases = HeldLeases()
        self._prefetch = Prefetch(self._leases, prefetch_max)
        self._running: dict[Lease, asyncio.Task[None]] = {}
        self._stream: Stream[pb.ConsumeResponse] | None = None  # Set while the server has accepted one.
        self._pauses = Pauses(monotonic())
        self._silence_max = 0.0
        self._hold_reason = ""
        self._check_seconds = _CHECK_SECONDS_MAX
        self._is_advance_scheduled = False
        self._failure: Exception | None = None
        self._stopping, self._drained = asyncio.Event(), asyncio.Event()
        self._loop = asyncio.get_running_loop()
        self._check_timer = self._loop.call_later(self._check_seconds, self._check)
        self._task = asyncio.create_task(self._work())

    def stop(self) -> None:
        """Begins to drain: returns prefetched jobs, and lets running handlers finish. Thread-safe."""
        if not self._task.done():
            self._loop.call_soon_threadsafe(self._begin_drain)

    async def wait(self) -> None:
        """Waits until the worker has stopped. Raises the error that stopped it, if any."""
        await asyncio.shield(self._task)
        if self._failure:
            raise self._failure

    async def run(self) -> None:
        """Like `wait`, but also stops the worker on SIGINT or SIGTERM, or when the calling task is cancelled."""
        with stop_on_signal(self.stop):
            try:
                await self.wait()
            finally:
                self.stop()

    def _begin_drain(self) -> None:
        if self._stream and not self._stopping.is_set():
            self._stream.send(pb.ConsumeRequest(credit=pb.Credit(revoke=True)))
        self._stopping.set()
        self._advance_soon()

    async def _work(self) -> None:
        reader = asyncio.create_task(self._read_until_failure())
        try:
            await self._stopping.wait()
            if not await self._drains_within(self._drain_seconds):
                log.warning("%s did not drain in time; jobs that may run again: %d", self._name, len(self._leases))
                self._give_up_handlers()
                await self._drains_within(_CLOSE_SECONDS)
            self._drained.set()
            # After a half-close, jobs that are still on their way return without losing an attempt.
            if self._stream:
                self._stream.half_close()
                await asyncio.wait([reader], timeout=_CLOSE_SECONDS)
        finally:
            self._stopping.set()
            self._drained.set()
            self._leases.abandon()
            self._give_up_handlers()
            self._handler.close()
            self._check_timer.cancel()
            reader.cancel()
            await asyncio.wait([reader])

    async def _drains_within(self, timeout: float) -> bool:
        with suppress(asyncio.TimeoutError):
            await asyncio.wait_for(self._drained.wait(), timeout)
        return self._drained.is_set()

    def _give_up_handlers(self) -> None:
        """Uses an attempt of each running job, so that one that always hangs ends as a dead letter."""
        for lease, task in self._running.items():
            nack = pb.Settlement(action=pb.Settlement.NACK, reason="the worker stopped before the handler finished")
            self._leases.settle(lease, nack)
            lease.job.lease_lost = True
            task.cancel()
        self._running.clear()
        self._advance_soon()

    async def _read_until_failure(self) -> None:
        try:
            await self._read_streams()
        except Exception as error:
            log.error("%s is stopping after %s", self._name, error)
            self._failure = error
            self._leases.abandon()
            self._begin_drain()

    async def _read_streams(self) -> None:
        reconnects = Reconnects(self._name)
        ready = pb.ConsumeReady()
        while not self._drained.is_set():
            try:
                async with self._connection.stream("Consume", pb.ConsumeResponse) as stream:
                    previous = self._leases.previous_stream(ready)
                    init = pb.ConsumeInit(consumer_id=ready.consumer_id, previous_stream=previous)
                    init.MergeFrom(self._init)
                    stream.send(pb.ConsumeRequest(init=init))
                    ready = (await stream.read(self._connection.timeout)).ready
                    reconnects.signed_in = reconnects.accepted = True
                    await self._read(stream, ready)
            except MqError as error:
                if not self._drained.is_set():
                    await reconnects.pause_or_raise(error)

    async def _read(self, stream: Stream[pb.ConsumeResponse], ready: pb.ConsumeReady) -> None:
        self._pauses.silence, self._silence_max = 0, 2 * to_seconds(ready.heartbeat_interval) + _CHECK_SECONDS_MAX
        self._prefetch.max_attempts = ready.max_attempts
        self._stream, stream.on_written = stream, self._advance_soon
        try:
            while True:
                self._advance_soon()
                self._on_response(await stream.read())
        finally:
            self._stream = None
            self._prefetch.reset()
            self._leases.on_disconnect()

    def _on_response(self, response: pb.ConsumeResponse) -> None:
        received_at = self._pauses.on_response(monotonic())
        for result in response.settled.results:
            self._leases.on_result(result)
        if response.HasField("leased"):
            self._prefetch.receive(response.leased, received_at)
            interval = min(_CHECK_SECONDS_MAX, to_seconds(response.leased.lease) / _CHECKS_PER_LEASE)
            if interval != self._check_seconds:
                self._check_seconds = interval
                self._schedule_check()
        elif response.HasField("heartbeat") and response.heartbeat.hold_reason != self._hold_reason:
            self._hold_reason = response.heartbeat.hold_reason
            if self._hold_reason:
                log.warning("%s is waiting for jobs: %s", self._name, self._hold_reason)

    def _advance_soon(self) -> None:
        """Defers the next step, so that the jobs that finish in one turn of the loop share a request."""
        if not self._is_advance_scheduled:
            self._is_advance_scheduled = True
            self._loop.call_soon(self._advance)

    def _advance(self) -> None:
        self._is_advance_scheduled = False
        now = monotonic()
        if self._stopping.is_set():
            self._prefetch.reset()
            if not self._running and not self._leases:
                self._drained.set()
        while len(self._running) < self._concurrency and (lease := self._prefetch.take(now)):
            self._running[lease] = asyncio.create_task(self._handle(lease))
        # Settlements gather while an earlier request is being written.
        if self._stream and not self._stream.unwritten:
            self._send(self._stream, now)

    def _send(self, stream: Stream[pb.ConsumeResponse], now: float) -> None:
        while settlements := self._leases.take_request(now):
            stream.send(pb.ConsumeRequest(settle=pb.Settlements(settlements=settlements)))
        if not self._stopping.is_set():
            if credit := self._prefetch.grant(self._concurrency - len(self._running), now):
                stream.send(pb.ConsumeRequest(credit=credit))

    def _schedule_check(self) -> None:
        self._check_timer.cancel()
        self._check_timer = self._loop.call_later(self._check_seconds, self._check)

    def _check(self) -> None:
        """Does all that depends on time, so that a job needs no timer of its own."""
        self._schedule_check()
        now = monotonic()
        self._pauses.tick(now)
        if self._stream and self._pauses.silence > self._silence_max:
            self._stream.time_out(pb.ConsumeRequest(detach=pb.Detach()))
        if self._prefetch.release_surplus(self._concurrency - len(self._running), now) and self._stream:
            self._stream.send(pb.ConsumeRequest(credit=pb.Credit(revoke=True)))
        self._leases.queue_due(now)
        for lease, task in self._running.items():
            if now >= lease.deadline:
                self._handler.cancel(lease.job, task)
            if now >= lease.deadline + _OVERRUN_SECONDS and not lease.warned:
                lease.warned = True
                log.warning("%r is past its time limit, and keeps its slot until the handler ends", lease.job)
        self._advance_soon()

    async def _handle(self, lease: Lease) -> None:
        # Another task may have blocked the loop since this one was created.
        if monotonic() < lease.job._held_until:
            self._leases.finish(lease, await self._handler.run(lease.job), monotonic())
        else:
            self._leases.release(lease)
        self._running.pop(lease, None)
        self._prefetch.count_finished(monotonic())
        self._advance_soon()
