"""Holds the jobs that wait for a handler, and decides how many more to ask for. Does no I/O."""

from collections import deque

from . import _proto as pb
from ._leases import HeldLeases, Lease

# The worker leases ahead half of what it finishes in this period. Fast handlers then never wait for the server, and
# slow ones leave the backlog to other workers.
_PERIOD_SECONDS = 0.2
# If handlers slow down, jobs that have waited this long return to the queue.
_WAIT_SECONDS_MAX = 2.0
# Room for two messages of the default maximum size.
_BYTES_MAX = 16 * 1024 * 1024


class Prefetch:
    def __init__(self, leases: HeldLeases, jobs_max: int) -> None:
        self._leases = leases
        self._jobs_max = jobs_max
        self._waiting: deque[Lease] = deque()
        self._credit = self._credit_bytes = self._waiting_bytes = 0
        self._finished = self._finished_before = self._period = 0

    def receive(self, leased: pb.ReceiveResponse, now: float) -> None:
        self._credit -= len(leased.messages)
        self._credit_bytes -= leased.credit_bytes
        for lease in self._leases.receive(leased, now):
            self._waiting.append(lease)
            self._waiting_bytes += lease.size

    def take(self, now: float) -> Lease | None:
        """Returns the next job, and releases those that another worker may hold by now."""
        while self._waiting:
            lease = self._waiting.popleft()
            self._waiting_bytes -= lease.size
            if not lease.job.lease_lost and now < lease.renewed_at + lease.duration:
                return lease
            self._leases.release(lease)
        return None

    def count_finished(self, now: float) -> None:
        self._enter_period(now)
        self._finished += 1

    def grant(self, idle_handlers: int, now: float) -> pb.Credit | None:
        messages = max(0, idle_handlers + self._target(now) - len(self._waiting) - self._credit)
        size = max(0, _BYTES_MAX - self._waiting_bytes - self._credit_bytes)
        if not messages and size < _BYTES_MAX // 2:
            return None
        self._credit += messages
        self._credit_bytes += size
        return pb.Credit(messages=messages, bytes=size)

    def release_surplus(self, now: float) -> bool:
        """Returns whether the caller must revoke the stream's credit, which would bring the released jobs back."""
        if len(self._waiting) <= self._target(now) or now - self._waiting[0].received_at <= _WAIT_SECONDS_MAX:
            return False
        self.reset(self._target(now))
        return True

    def reset(self, kept: int = 0) -> None:
        """Releases the waiting jobs beyond `kept`, and forgets the stream's credit."""
        self._credit = self._credit_bytes = 0
        while len(self._waiting) > kept:
            lease = self._waiting.pop()
            self._waiting_bytes -= lease.size
            self._leases.release(lease)

    def _target(self, now: float) -> int:
        self._enter_period(now)
        return min(self._jobs_max, max(self._finished, self._finished_before) // 2)

    def _enter_period(self, now: float) -> None:
        period = int(now / _PERIOD_SECONDS)
        if period != self._period:
            self._finished_before = self._finished if period == self._period + 1 else 0
            self._finished, self._period = 0, period
