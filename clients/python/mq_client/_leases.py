"""Tracks a worker's leases across streams, until the server confirms their settlement. Does no I/O."""

from dataclasses import dataclass
from itertools import islice

from . import _proto as pb
from ._messages import Job
from ._retry import log
from ._times import to_seconds

# The server's limits.
_REQUEST_SETTLEMENTS_MAX = 1000
_UNANSWERED_MAX = 4000
_HELD_TOKENS_MAX = 1000
# The server shortens leases to 2 s when it notices that their stream has ended, which can happen at any time.
_INHERITED_RENEWAL_SECONDS = 1.0


@dataclass(eq=False, slots=True)
class Lease:
    job: Job
    token: str
    response_number: int
    size: int
    duration: float
    received_at: float
    renewed_at: float  # The lease lasts for `duration` from this time.
    renewing_since: float | None = None
    inherited: bool = False  # Whether it arrived on an earlier stream.
    settlement: pb.Settlement | None = None


class HeldLeases:
    def __init__(self) -> None:
        self._held: dict[str, Lease] = {}
        self._unsent: dict[str, Lease] = {}
        self._refused: list[Lease] = []
        self._responses = self._unanswered = 0

    def __len__(self) -> int:
        return len(self._held)

    def receive(self, leased: pb.ReceiveResponse, now: float) -> list[Lease]:
        self._responses += 1
        size, duration = leased.credit_bytes // max(1, len(leased.messages)), to_seconds(leased.lease)
        leases = [Lease(Job(each), each.token, self._responses, size, duration, now, now) for each in leased.messages]
        self._held.update((lease.token, lease) for lease in leases)
        return leases

    def settle(self, lease: Lease, settlement: pb.Settlement) -> None:
        if lease.settlement is None and lease.token in self._held:
            settlement.token = lease.token
            lease.settlement = settlement
            self._unsent[lease.token] = lease

    def release(self, lease: Lease) -> None:
        self.settle(lease, pb.Settlement(action=pb.Settlement.RELEASE))

    def queue_due(self, now: float) -> None:
        """Queues the renewals that are due, and the settlements that the server could not store."""
        self._unsent.update((lease.token, lease) for lease in self._refused)
        self._refused.clear()
        for lease in self._held.values():
            interval = min(lease.duration / 3, _INHERITED_RENEWAL_SECONDS) if lease.inherited else lease.duration / 3
            if lease.settlement is None and lease.renewing_since is None and now >= lease.renewed_at + interval:
                self._unsent[lease.token] = lease

    def take_request(self, now: float) -> list[pb.Settlement]:
        settlements = []
        for token in list(islice(self._unsent, min(_REQUEST_SETTLEMENTS_MAX, _UNANSWERED_MAX - self._unanswered))):
            lease = self._unsent.pop(token)
            if lease.settlement is None:
                lease.renewing_since = now
            settlements.append(lease.settlement or pb.Settlement(token=token, action=pb.Settlement.RENEW))
        self._unanswered += len(settlements)
        return settlements

    def on_result(self, result: pb.SettleResult) -> None:
        self._unanswered -= 1
        lease = self._held.get(result.token)
        if lease is None:
            return
        if result.action == pb.Settlement.RENEW:
            self._on_renewal(lease, result)
        elif not result.HasField("failed"):
            del self._held[lease.token]
        elif result.failed.retryable:
            self._refused.append(lease)
        else:
            del self._held[lease.token]
            # A settlement that is repeated after a reconnect also fails if the first one succeeded.
            if result.action != pb.Settlement.RELEASE and not lease.inherited:
                log.warning("%r was not settled, and may run again: %s", lease.job, result.failed.message)

    def _on_renewal(self, lease: Lease, result: pb.SettleResult) -> None:
        asked, lease.renewing_since = lease.renewing_since, None
        if not result.HasField("failed"):
            lease.renewed_at = asked or lease.renewed_at
        elif not result.failed.retryable and lease.settlement is None:
            # The lease stays held without renewals, because an ack succeeds until the job is leased again.
            lease.job.lease_lost = True
            lease.renewing_since = asked

    def on_disconnect(self) -> None:
        """Queues a settlement or a renewal of every lease for the next stream."""
        self._unsent, self._unanswered = dict(self._held), 0
        self._refused.clear()
        for lease in self._held.values():
            lease.inherited = True

    def previous_stream(self, ready: pb.ConsumeReady) -> pb.PreviousStream | None:
        tokens = {lease.response_number: lease.token for lease in self._held.values()}
        if not ready.HasField("stream_id") or len(tokens) > _HELD_TOKENS_MAX:
            return None
        return pb.PreviousStream(stream_id=ready.stream_id, held_tokens=tokens.values())

    def abandon(self) -> None:
        for lease in self._held.values():
            lease.job.lease_lost = True
        self._held.clear()
        self.on_disconnect()
