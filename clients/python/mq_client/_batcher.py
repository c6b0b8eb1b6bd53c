"""Assigns a topic's messages to partitions, and batches those that arrive while a request is in flight."""

import asyncio
import math
import random
from collections import deque
from collections.abc import Callable, Coroutine
from time import monotonic

from . import _proto as pb
from ._connection import Connection
from ._errors import InvalidArgumentError, MqError, NotFoundError, UnavailableError
from ._hashes import murmur2
from ._messages import Published
from ._outgoing import Outgoing, encode_batch
from ._shards import SHARD_WAIT_SECONDS, ShardStatus
from ._times import to_seconds
from ._writer import IdempotentWriter

# Half of what every server accepts.
_BATCH_BYTES_MAX = 512 * 1024
# Messages without a key fill a batch of this size before they move on to the next partition.
_STICKY_BYTES = 64 * 1024
# Enough requests for one partition to share an fsync, and far below the server's limit of calls.
_SINGLES_MAX = 64
# A batch times out with its oldest message, so this is the most that another message loses of its timeout.
_DEADLINE_SPREAD_SECONDS = 1.0
# How soon the client notices added partitions and changed settings.
_REFRESH_SECONDS = 30.0
# The server adds partitions only after 2 s without keys, so a key after this pause needs a fresh count.
_KEY_PAUSE_SECONDS = 1.0


class TopicBatcher:
    def __init__(
        self, connection: Connection, topic: str, finish: Callable[[Outgoing, Published | Exception], None]
    ) -> None:
        self._connection = connection
        self._topic = topic
        self._finish = finish
        self._shards = ShardStatus(connection, topic)
        self._writer = IdempotentWriter(connection, topic, self._shards)
        self._unassigned: deque[Outgoing] = deque()
        self._queues: dict[int, deque[Outgoing]] = {}  # Each has a task that sends it.
        self._tasks: set[asyncio.Task[None]] = set()
        self._partitions = self._message_bytes_max = self._sticky_bytes = 0
        self._sticky = random.getrandbits(31)
        self._refresh_at = 0.0
        self._keyed_at = -math.inf

    def add(self, message: Outgoing) -> None:
        if not self._unassigned:
            self._spawn(self._assign_all())
        self._unassigned.append(message)

    def _spawn(self, work: Coroutine[None, None, None]) -> None:
        task = asyncio.create_task(work)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def _assign_all(self) -> None:
        while self._unassigned:
            deadline = self._unassigned[0].deadline
            try:
                if await self._try_refresh(deadline):
                    break
            except Exception as error:
                if isinstance(error, MqError):
                    error.outcome_unknown = False  # No message was sent.
                while self._unassigned and self._unassigned[0].deadline <= deadline + _DEADLINE_SPREAD_SECONDS:
                    self._finish(self._unassigned.popleft(), error)
        while self._unassigned:
            self._assign(self._unassigned.popleft())

    async def _try_refresh(self, deadline: float) -> bool:
        await self._shards.check_if_due(deadline, is_urgent=self._shards.is_sharded() and self._has_key_after_pause())
        if self._shards.is_degraded():
            # DescribeTopic needs all shards.
            self._partitions = self._shards.latest.partitions
            self._message_bytes_max = self._shards.latest.message_bytes_max
            self._writer.deduplication_window = to_seconds(self._shards.latest.deduplication_window)
        elif monotonic() >= self._refresh_at or self._may_have_more_partitions():
            until = min(deadline, monotonic() + SHARD_WAIT_SECONDS) if self._shards.is_sharded() else deadline
            try:
                await self._describe(until)
            except UnavailableError as error:
                if until == deadline or not error.retryable:
                    raise
                return False
        return True

    def _may_have_more_partitions(self) -> bool:
        if self._shards.is_sharded():
            return self._shards.latest.partitions > self._partitions
        return self._has_key_after_pause()

    def _has_key_after_pause(self) -> bool:
        has_paused = monotonic() - self._keyed_at > _KEY_PAUSE_SECONDS
        return has_paused and any(message.key is not None for message in self._unassigned)

    async def _describe(self, deadline: float) -> None:
        request = pb.DescribeTopicRequest(name=self._topic)
        topic = (await self._connection.call("DescribeTopic", request, pb.DescribeTopicResponse, deadline)).topic
        self._partitions = len(topic.partitions)
        self._message_bytes_max = topic.effective_config.message_bytes_max
        self._writer.deduplication_window = to_seconds(topic.effective_config.deduplication_window)
        self._refresh_at = monotonic() + _REFRESH_SECONDS

    def _assign(self, message: Outgoing) -> None:
        if message.size > self._message_bytes_max > 0:
            text = f"the message has {message.size} bytes, but '{self._topic}' allows {self._message_bytes_max}"
            self._finish(message, InvalidArgumentError("MESSAGE_TOO_LARGE", text))
            return
        partition = self._partition_of(message)
        if partition not in self._queues:
            self._queues[partition] = deque()
            self._spawn(self._send_all(partition))
        self._queues[partition].append(message)

    def _partition_of(self, message: Outgoing) -> int:
        if message.key is not None:
            self._keyed_at = monotonic()
            return (murmur2(message.key) & 0x7FFFFFFF) % self._partitions
        current = self._sticky % self._partitions
        is_over = self._sticky_bytes >= _STICKY_BYTES or not self._queues.get(current)
        if is_over or current in self._shards.unavailable_partitions:
            self._sticky, self._sticky_bytes = self._next_partition(), 0
        self._sticky_bytes += message.size
        return self._sticky % self._partitions

    def _next_partition(self) -> int:
        """Prefers the shortest queue, so that a stuck shard cannot fill the buffer before the server reports it."""
        best, shortest = self._sticky + 1, math.inf
        if not self._shards.is_sharded():
            return best
        for step in range(1, self._partitions + 1):
            partition = (self._sticky + step) % self._partitions
            if partition in self._shards.unavailable_partitions:
                continue
            if partition not in self._queues:
                return partition
            if len(self._queues[partition]) < shortest:
                best, shortest = partition, len(self._queues[partition])
        return best

    async def _send_all(self, partition: int) -> None:
        queue = self._queues[partition]
        while queue:
            if queue[0].request is None:
                await self._send_batch(partition, _take_batch(queue))
            else:
                await asyncio.gather(*(self._send_single(partition, message) for message in _take_singles(queue)))
        del self._queues[partition]

    async def _send_batch(self, partition: int, messages: list[Outgoing]) -> None:
        try:
            stored = await self._writer.write_batch(partition, encode_batch(messages), messages[0].deadline)
        except Exception as error:
            if isinstance(error, InvalidArgumentError) and not error.outcome_unknown and len(messages) > 1:
                # One invalid message must not fail the others.
                await self._send_batch(partition, messages[:len(messages) // 2])
                await self._send_batch(partition, messages[len(messages) // 2:])
            else:
                self._fail(messages, error)
            return
        for offset, message in enumerate(messages, stored.base_offset):
            id = f"{stored.topic_id}-{partition}-{offset}" if stored.topic_id else ""
            self._finish(message, Published(partition, offset)._with_id(id))

    async def _send_single(self, partition: int, message: Outgoing) -> None:
        assert message.request is not None
        # Without a key, the server places a message by its id, so that it meets its repeats from other clients.
        if message.key is not None or not message.request.deduplication_id:
            message.request.partition = partition
        try:
            published = await self._writer.write_single(message.request, message.deadline)
        except Exception as error:
            self._fail([message], error)
            return
        self._finish(message, published)

    def _fail(self, messages: list[Outgoing], error: Exception) -> None:
        if isinstance(error, NotFoundError):
            self._refresh_at = 0.0
        for message in messages:
            self._finish(message, error)


def _take_batch(queue: deque[Outgoing]) -> list[Outgoing]:
    batch = [queue.popleft()]
    size, latest = len(batch[0].record), batch[0].deadline + _DEADLINE_SPREAD_SECONDS
    while queue and queue[0].request is None and queue[0].deadline <= latest:
        size += len(queue[0].record)
        if size > _BATCH_BYTES_MAX:
            break
        batch.append(queue.popleft())
    return batch


def _take_singles(queue: deque[Outgoing]) -> list[Outgoing]:
    """Takes messages that may overtake each other, because they share neither a key nor a deduplication id."""
    singles: list[Outgoing] = []
    seen: set[bytes | str | None] = set()
    while queue and (request := queue[0].request) is not None and len(singles) < _SINGLES_MAX:
        names: set[bytes | str | None] = {queue[0].key, request.deduplication_id or None}
        if names & seen:
            break
        seen |= names - {None}
        singles.append(queue.popleft())
    return singles
