"""Keeps a job from being acked, or a message from being committed, before what was enqueued for it is stored."""

from __future__ import annotations

import asyncio
from concurrent.futures import Future
from contextvars import ContextVar

Confirmation = Future[Exception | None]

_entered: ContextVar[tuple[Outputs, ...]] = ContextVar("mq_client outputs", default=())


class Outputs:
    """The messages that one handler or one consumer's loop has enqueued, with any client. Thread-safe."""

    def __init__(self) -> None:
        self.failure: Exception | None = None
        self.is_open = True
        self._pending: set[Confirmation] = set()

    def enter(self) -> None:
        """Collects what the current thread or task enqueues, and the tasks that it starts, while this is open."""
        if self not in (entered := _entered.get()):
            _entered.set((*(each for each in entered if each.is_open), self))

    async def wait(self) -> None:
        """Waits for the messages so far. Once one has failed, always raises its error."""
        for confirmation in self._pending.copy():
            if not confirmation.done():
                await asyncio.wrap_future(confirmation)
            self._on_confirmed(confirmation)
        if self.failure:
            raise self.failure

    def _on_confirmed(self, confirmation: Confirmation) -> None:
        self.failure = self.failure or confirmation.result()
        self._pending.discard(confirmation)


def track() -> Confirmation | None:
    """Adds a message to the caller's outputs, if it has any. The result must get the message's failure, or None."""
    if not (entered := _entered.get()):
        return None
    confirmation: Confirmation = Future()
    confirmation.set_running_or_notify_cancel()  # A cancelled wait must not cancel it.
    for outputs in entered:
        if outputs.is_open:
            outputs._pending.add(confirmation)
            confirmation.add_done_callback(outputs._on_confirmed)
    return confirmation
