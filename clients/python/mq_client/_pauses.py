"""Tells a pause of this process, such as a blocked event loop or SIGSTOP, from the silence of a server."""

import math

# Four times the longest interval between ticks.
_PAUSE_SECONDS_MIN = 1.0
# gRPC reads on other threads, which a busy machine may resume well after the event loop.
_CATCH_UP_SECONDS = 1.0


class Pauses:
    def __init__(self, now: float) -> None:
        self.silence = 0.0  # For how long the worker has listened in vain.
        self._ticked_at = now
        self._paused_at = math.inf  # Set after a pause, while the worker catches up.
        self._resumed_at = now

    def tick(self, now: float) -> None:
        if now - self._ticked_at > _PAUSE_SECONDS_MIN:
            self._paused_at, self._resumed_at = self._ticked_at, now
        else:
            self.silence += now - self._ticked_at
            if now - self._resumed_at >= _CATCH_UP_SECONDS:
                self._paused_at = math.inf
        self._ticked_at = now

    def on_response(self, now: float) -> float:
        """Returns the earliest time at which the response may have arrived. During a pause, it waits in the socket."""
        self.silence = 0.0
        return min(self._paused_at, self._ticked_at if now - self._ticked_at > _PAUSE_SECONDS_MIN else now)
