"""Holds the jobs that wait for a handler, and decides how many more to ask for. Does no I/O."""

import math
from collections import deque

from . import _proto as pb
from ._leases import HeldLeases, Lease

# The worker leases ahead half of what it finishes in this period. Fast handlers then never wait for the server, and
# slow ones leave the backlog to other workers.
_PERIOD_SECONDS = 0.2
# If handlers slow down, jobs that have waited this long return to the queue.
_WAIT_SECONDS_MAX = 2.0
# Credit that the worker has not needed for this long is revoked. A crash uses an attempt of every job that it brings.
_UNUSED_SECONDS_MAX = 1.0
_JOBS_MAX_DEFAULT = 1000
# Room for two messages of the default maximum size.
_BYTES_MAX = 16 * 1024 * 1024


class Prefetch:
    def __init__(self, leases: HeldLeases, jobs_max: int | None) -> None:
        self.max_attempts = 0  # The group's setting, or 0 if the server does not tell.
        self._leases = leases
        self._jobs_max = jobs_max
        self._waiting: deque[Lease] = deque()
        self._credit = self._credit_bytes = self._waiting_bytes = 0
        self._finished = self._finished_before = self._period = 0
        self._needed_at = self._received_at = self._revoked_at = -math.inf
        self._credit_since = -math.inf  # No job can have arrived before this time.
        self._may_have_more_credit = False

    def receive(self, leased: pb.ReceiveResponse, now: float) -> None:
        self.max_attempts, self._received_at = leased.max_attempts, now
        # Jobs that crossed a revocation used the old credit, but are subtracted from the new.
        self._may_have_more_credit |= now - self._revoked_at < _UNUSED_SECONDS_MAX
        self._credit -= len(leased.messages)
        self._credit_bytes -= leased.credit_bytes
        for lease in self._leases.receive(leased, max(now, self._credit_since)):
            self._waiting.append(lease)
            self._waiting_bytes += lease.response.bytes_each

    def take(self, now: float) -> Lease | None:
        """Returns the next job, and releases those that have waited too long."""
        while self._waiting:
            lease = self._waiting.popleft()
            self._waiting_bytes -= lease.response.bytes_each
            if lease.is_fresh(now):
                lease.started = True
                lease.update_job()
                return lease
            self._leases.release(lease)
        return None

    def count_finished(self, now: float) -> None:
        self._enter_period(now)
        self._finished += 1

    def grant(self, idle_handlers: int, now: float) -> pb.Credit | None:
        if self._leases.is_recovering():
            return None
        messages = max(0, self._wanted(idle_handlers, now) - self._credit)
        size = max(0, _BYTES_MAX - self._waiting_bytes - self._credit_bytes)
        if not messages and size < _BYTES_MAX // 2:
            return None
        if self._credit == 0 and not self._may_have_more_credit and now - self._revoked_at >= _UNUSED_SECONDS_MAX:
            self._credit_since = now
        self._credit += messages
        self._credit_bytes += size
        return pb.Credit(messages=messages, bytes=size)

    def release_surplus(self, idle_handlers: int, now: float) -> bool:
        """Gives up the jobs and the credit that are not needed. Returns whether the caller must revoke the credit."""
        if self._credit <= max(0, self._wanted(idle_handlers, now)):
            self._needed_at = now
        unused_since = min(self._needed_at, self._received_at) if self._may_have_more_credit else self._needed_at
        if len(self._waiting) > self._target(now) and now - self._waiting[0].response.received_at > _WAIT_SECONDS_MAX:
            self.reset(self._target(now))
        elif now - unused_since > _UNUSED_SECONDS_MAX:
            self.reset(len(self._waiting))
        else:
            return False
        self._needed_at, self._revoked_at, self._may_have_more_credit = now, now, False
        return True

    def reset(self, kept: int = 0) -> None:
        """Releases the waiting jobs beyond `kept`, and forgets the stream's credit."""
        self._credit = self._credit_bytes = 0
        while len(self._waiting) > kept:
            lease = self._waiting.pop()
            self._waiting_bytes -= lease.response.bytes_each
            self._leases.release(lease)

    def _wanted(self, idle_handlers: int, now: float) -> int:
        return idle_handlers + self._target(now) - len(self._waiting)

    def _target(self, now: float) -> int:
        self._enter_period(now)
        # With one attempt, a crash would dead-letter jobs that never ran.
        default = 0 if self.max_attempts == 1 else _JOBS_MAX_DEFAULT
        jobs_max = default if self._jobs_max is None else self._jobs_max
        return min(jobs_max, max(self._finished, self._finished_before) // 2)

    def _enter_period(self, now: float) -> None:
        period = int(now / _PERIOD_SECONDS)
        if period != self._period:
            self._finished_before = self._finished if period == self._period + 1 else 0
            self._finished, self._period = 0, period
