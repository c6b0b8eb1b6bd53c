"""A member of a log group. It uses Subscribe, for which the server decompresses batches."""

from __future__ import annotations

import asyncio
from collections import deque
from datetime import datetime

from . import _proto as pb
from ._connection import Connection
from ._errors import ConflictError, MqError
from ._messages import Message
from ._retry import Reconnects, log
from ._times import timestamp

# Bounds the work that is repeated after a crash.
_COMMIT_INTERVAL_SECONDS = 1.0
# Few, because each may have megabytes. gRPC's flow control holds back the rest.
_BUFFERED_MAX = 8


class AsyncConsumer:
    """Iterates over the messages of this member's partitions. Uncommitted ones come again after a reconnect."""

    def __init__(
        self, connection: Connection, topic: str, group: str, *,
        start: str | datetime = "earliest", auto_commit: bool = True,
    ) -> None:
        if not group:
            raise ValueError("a consumer needs the name of its group")
        self._connection = connection
        self._name = f"The consumer of group '{group}'"
        self._request = pb.SubscribeRequest(topic=topic, consumer_group=group, start=_position(start))
        self._buffer: deque[Message] = deque()
        self._arrived, self._taken = asyncio.Event(), asyncio.Event()
        self._current: Message | None = None
        self._uncommitted: dict[int, int] = {}  # The offset after the last processed message, by partition.
        self._failure: Exception | None = None
        self._closing: asyncio.Task[None] | None = None
        self._task = asyncio.create_task(self._read_until_failure())
        self._committer = asyncio.create_task(self._commit_periodically()) if auto_commit else None

    def __aiter__(self) -> AsyncConsumer:
        return self

    async def __anext__(self) -> Message:
        self._mark_processed()
        while not self._closing:
            if self._buffer:
                self._current = self._buffer.popleft()
                self._taken.set()
                return self._current
            if self._failure:
                raise self._failure
            self._arrived.clear()
            await self._arrived.wait()
        raise StopAsyncIteration

    async def commit(self) -> None:
        """Commits all messages that the iterator has returned, including the current one."""
        self._mark_processed()
        await self._commit_processed()

    async def close(self) -> None:
        """Ends the iteration and leaves the group. With `auto_commit`, commits all but the current message."""
        self._closing = self._closing or asyncio.create_task(self._leave())
        await asyncio.shield(self._closing)

    async def __aenter__(self) -> AsyncConsumer:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def _leave(self) -> None:
        self._arrived.set()
        if self._committer:
            self._committer.cancel()
            await self._commit_or_warn()
        self._task.cancel()
        await asyncio.wait([self._task])

    def _mark_processed(self) -> None:
        if self._current:
            self._uncommitted[self._current.partition] = self._current.offset + 1
            self._current = None

    async def _commit_periodically(self) -> None:
        while not self._closing and not self._failure:
            await asyncio.sleep(_COMMIT_INTERVAL_SECONDS)
            await self._commit_or_warn()

    async def _commit_or_warn(self) -> None:
        try:
            await self._commit_processed()
        except MqError as error:
            log.warning("%s could not commit: %s", self._name, error)

    async def _commit_processed(self) -> None:
        await asyncio.gather(*(self._commit(partition, offset) for partition, offset in self._uncommitted.items()))

    async def _commit(self, partition: int, offset: int) -> None:
        request = pb.CommitOffsetRequest(
            topic=self._request.topic, consumer_group=self._request.consumer_group, partition=partition, offset=offset
        )
        try:
            await self._connection.call("CommitOffset", request, pb.CommitOffsetResponse)
        except MqError as error:
            # After a seek, the offset is obsolete, and the stream continues at the new position.
            if error.reason != "COMMIT_FENCED":
                raise
        if self._uncommitted.get(partition) == offset:
            del self._uncommitted[partition]

    async def _read_until_failure(self) -> None:
        reconnects = Reconnects(self._name)
        try:
            while not self._closing:
                try:
                    await self._read(reconnects)
                except MqError as error:
                    self._buffer.clear()
                    await reconnects.pause_or_raise(error)
                    if self._committer:
                        await self._commit_or_warn()  # The next stream starts at the committed offsets.
        except Exception as error:
            self._failure = error
            self._arrived.set()

    async def _read(self, reconnects: Reconnects) -> None:
        async with self._connection.stream("Subscribe", pb.Message) as stream:
            stream.send(self._request)
            stream.half_close()
            while True:
                message = await stream.read()
                if message.token:
                    raise ConflictError("WRONG_ACK_MODE", "this is a queue group; read it with a worker")
                reconnects.accepted = True
                self._buffer.append(Message(message))
                self._arrived.set()
                if len(self._buffer) >= _BUFFERED_MAX:
                    self._taken.clear()
                    await self._taken.wait()


def _position(start: str | datetime) -> pb.StartPosition:
    if isinstance(start, datetime):
        return pb.StartPosition(time=timestamp(start))
    if start not in ("earliest", "latest"):
        raise ValueError(f"start must be 'earliest', 'latest' or a datetime, but is {start!r}")
    return pb.StartPosition(earliest=True) if start == "earliest" else pb.StartPosition(latest=True)
