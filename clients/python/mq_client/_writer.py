"""Sends the requests for one topic so that a retry stores nothing twice. See docs/decisions/client-libraries.md."""

import asyncio
import secrets
from contextlib import suppress
from dataclasses import dataclass, field
from time import monotonic

from . import _proto as pb
from ._connection import Connection
from ._errors import MqError
from ._messages import Published
from ._retry import retry
from ._shards import SHARD_WAIT_SECONDS, ShardStatus

# The server keeps a deduplication id for minutes, and a producer id for days. Only a client that has sent this many
# batches takes a producer id, so that short scripts cannot use them up.
BATCHES_BEFORE_PRODUCER_ID = 100

_PRODUCER_UNUSABLE = ("PRODUCER_NOT_FOUND", "PRODUCER_FENCED", "SEQUENCE_GAP", "SEQUENCE_FORGOTTEN")


def _retry_id() -> str:
    """The prefix promises that a repeat goes to the same partition, so the server need not ask the other shards."""
    return "mq-retry:" + secrets.token_urlsafe(16)


@dataclass
class _Producer:
    id: int
    epoch: int
    sequences: dict[int, int] = field(default_factory=dict)


class IdempotentWriter:
    """The caller must send only one batch at a time to each partition."""

    def __init__(self, connection: Connection, topic: str, shards: ShardStatus) -> None:
        self.deduplication_window = 0.0
        self._connection = connection
        self._topic = topic
        self._shards = shards
        self._batches = 0
        self._producer: _Producer | None = None
        self._registration = asyncio.Lock()

    async def write_single(self, request: pb.PublishRequest, deadline: float) -> Published:
        safe_until = monotonic() + self._safe_seconds()
        if request.deduplication_id:
            return await self._publish(request, deadline, safe_until)
        try:
            request.deduplication_id = _retry_id()
            published = await self._publish(request, deadline, safe_until)
            return published._replace(duplicate=False)._with_id(published.id)
        except MqError as error:
            if error.outcome_unknown or error.reason != "LIMIT_REACHED":
                raise
        request.deduplication_id = ""
        return await self._publish(request, deadline, idempotent_until=0)

    async def write_batch(self, partition: int, batch: pb.RecordBatch, deadline: float) -> pb.PublishBatchResponse:
        self._batches += 1
        first, second = self._with_sequence, self._with_deduplication_id
        if self._safe_seconds() >= self._connection.timeout and not await self._prefers_producer_id(deadline):
            first, second = second, first
        try:
            return await first(partition, batch, deadline)
        except MqError as error:
            if error.outcome_unknown or error.reason not in ("LIMIT_REACHED", *_PRODUCER_UNUSABLE):
                raise
            fallback = first if error.reason in _PRODUCER_UNUSABLE else second
        self._batches = 0
        return await fallback(partition, batch, deadline)

    async def _prefers_producer_id(self, deadline: float) -> bool:
        if self._producer is not None:
            return True
        if self._batches <= BATCHES_BEFORE_PRODUCER_ID or self._shards.is_degraded():
            return False
        if self._shards.is_sharded():
            # A registration needs all shards. Other batches keep using deduplication ids meanwhile.
            self._batches = 0
            with suppress(MqError):
                producer = await self._register(min(deadline, monotonic() + SHARD_WAIT_SECONDS))
                self._producer = self._producer or producer
            return self._producer is not None
        return True

    async def _publish(self, request: pb.PublishRequest, deadline: float, idempotent_until: float) -> Published:
        response = await self._connection.call("Publish", request, pb.PublishResponse, deadline, idempotent_until)
        published = Published(response.partition, response.offset, response.duplicate, response.schedule_id or None)
        return published._with_id(response.schedule_id or response.message_id)

    def _safe_seconds(self) -> float:
        # The other half of the window is for the last retry to reach the leader.
        return self.deduplication_window / 2

    async def _with_deduplication_id(
        self, partition: int, batch: pb.RecordBatch, deadline: float
    ) -> pb.PublishBatchResponse:
        request = pb.PublishBatchRequest(
            topic=self._topic, partition=partition, batch=batch, deduplication_id=_retry_id()
        )
        return await self._connection.call(
            "PublishBatch", request, pb.PublishBatchResponse, deadline, monotonic() + self._safe_seconds()
        )

    async def _with_sequence(self, partition: int, batch: pb.RecordBatch, deadline: float) -> pb.PublishBatchResponse:
        async with self._registration:
            if self._producer is None:
                self._producer = await retry(self._register, deadline)
            producer = self._producer
        request = pb.PublishBatchRequest(topic=self._topic, partition=partition, batch=batch)
        request.batch.producer_id, request.batch.producer_epoch = producer.id, producer.epoch
        request.batch.base_sequence = producer.sequences.get(partition, 0)
        try:
            response = await self._connection.call("PublishBatch", request, pb.PublishBatchResponse, deadline)
        except MqError as error:
            # If this batch was stored after all, the server would drop the next one with its number as a duplicate.
            if (error.outcome_unknown or error.reason in _PRODUCER_UNUSABLE) and self._producer is producer:
                self._producer, self._batches = None, 0
            raise
        producer.sequences[partition] = (request.batch.base_sequence + batch.count) % 2**32
        return response

    async def _register(self, deadline: float) -> _Producer:
        # Each attempt has its own id, so one that arrives late cannot fence its successor.
        init = pb.PublishStreamInit(topic=self._topic, producer_id=secrets.randbits(63) | 1)
        async with self._connection.stream("PublishStream", pb.PublishStreamResponse) as stream:
            stream.send(pb.PublishStreamRequest(init=init))
            response = await stream.read(deadline - monotonic())
        return _Producer(init.producer_id, response.ready.producer_epoch)
