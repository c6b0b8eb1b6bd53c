"""Finds out which partitions of a topic are in shards that cannot commit."""

import math
from time import monotonic

from . import _proto as pb
from ._connection import Connection
from ._errors import MqError

# A call that needs all shards is given up after this time. By then, the server has noticed a shard that is stuck.
SHARD_WAIT_SECONDS = 3.0
# How soon the client notices a shard's failure or recovery. Each check costs one round trip.
_CHECK_SECONDS = 1.0


class ShardStatus:
    def __init__(self, connection: Connection, topic: str) -> None:
        self.latest = pb.PublishStreamReady()
        self.unavailable_partitions: set[int] = set()
        self._connection = connection
        self._topic = topic
        self._check_at = 0.0

    def is_sharded(self) -> bool:
        return bool(self.latest.shards)

    def is_degraded(self) -> bool:
        return bool(self.latest.unavailable_shards)

    async def check_if_due(self, deadline: float, *, is_urgent: bool) -> None:
        if monotonic() < self._check_at and not is_urgent:
            return
        try:
            # Without a producer id, a stream opens without a commit.
            async with self._connection.stream("PublishStream", pb.PublishStreamResponse) as stream:
                stream.send(pb.PublishStreamRequest(init=pb.PublishStreamInit(topic=self._topic)))
                self.latest = (await stream.read(min(SHARD_WAIT_SECONDS, deadline - monotonic()))).ready
        except MqError as error:
            if not error.retryable or monotonic() >= deadline:
                raise
            self._check_at = monotonic() + _CHECK_SECONDS
            return
        self.unavailable_partitions = {
            partition for partition, shard in enumerate(self.latest.shards) if shard in self.latest.unavailable_shards
        }
        self._check_at = monotonic() + _CHECK_SECONDS if self.is_sharded() else math.inf
