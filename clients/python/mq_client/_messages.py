"""What an application receives, and what a handler raises to choose a job's outcome."""

import json
from datetime import datetime, timezone
from typing import Any, NamedTuple

from . import _proto as pb
from ._times import Seconds, seconds, to_seconds


class Published(NamedTuple):
    """Where a message is stored. One that is not due yet has a `schedule_id`, and the offset -1."""

    partition: int
    offset: int
    duplicate: bool = False
    schedule_id: str | None = None


class Message:
    """A received message. `attempt` is 1 at its first delivery to the group."""

    def __init__(self, message: pb.Message) -> None:
        self.id: str = message.message_id
        self.topic: str = message.topic
        self.partition: int = message.partition
        self.offset: int = message.offset
        self.key: bytes | None = message.key if message.HasField("key") else None
        self.payload: bytes = message.payload
        self.tombstone: bool = message.null_payload
        self.headers: dict[str, str] = dict(message.headers)
        self.timestamp = datetime.fromtimestamp(to_seconds(message.timestamp), timezone.utc)
        self.attempt: int = message.delivery_attempt

    def text(self) -> str:
        return self.payload.decode()

    def json(self) -> Any:
        return json.loads(self.payload)

    def __repr__(self) -> str:
        return f"<{type(self).__name__} {self.topic} {self.partition}:{self.offset}>"


class Job(Message):
    """A message that is leased to a worker."""

    lease_lost = False
    """Becomes true when the worker learns that it no longer holds the job. A long handler should then stop."""


class Reject(Exception):
    """Raised by a handler to dead-letter its job without further attempts."""


class Retry(Exception):
    """Raised by a handler to fail this attempt, and to replace the group's backoff with `delay`."""

    def __init__(self, reason: str, delay: Seconds) -> None:
        super().__init__(reason)
        self.delay = seconds("delay", delay)
        if self.delay > 366 * 86_400:
            raise ValueError(f"delay must be at most 366 days, but is {delay!r}")
