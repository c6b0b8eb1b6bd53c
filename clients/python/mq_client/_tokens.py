"""Calls the application's token function, and logs when it fails and when it recovers."""

import asyncio
import math
import threading
from collections.abc import Callable
from time import monotonic

from ._errors import NoTokenError
from ._retry import WARNING_INTERVAL_SECONDS, log

# A provider normally answers within a second, while the call may wait for a minute.
_SLOW_SECONDS = 5.0


class TokenFunction:
    """Usable on any event loop. Two loops that fail at the same moment may both log."""

    def __init__(self, function: Callable[[], str]) -> None:
        self._function = function
        self._warned = -math.inf
        self._is_failure_logged = False

    async def call(self, timeout: float) -> str:
        slow = asyncio.get_running_loop().call_later(
            _SLOW_SECONDS, self._warn, f"the token function has not returned for {_SLOW_SECONDS:.0f} s"
        )
        try:
            result = await self._result(timeout)
        except Exception as error:
            # The repr of an error can quote a token, as UnicodeDecodeError's does.
            cause = f"{type(error).__name__}: {error}"
            self._warn(cause)
            raise NoTokenError("UNAVAILABLE", f"cannot obtain a token: {cause}", retryable=True) from error
        finally:
            slow.cancel()
        if self._is_failure_logged:
            self._is_failure_logged = False
            log.warning("The client obtains tokens again")
        return result

    async def _result(self, timeout: float) -> str:
        if not threading.main_thread().is_alive():
            return self._function()  # Python's executors stop with the main thread.
        try:
            return await asyncio.wait_for(asyncio.to_thread(self._function), timeout)
        except asyncio.TimeoutError as error:
            raise TimeoutError(str(error) or "the token function did not return in time") from error

    def _warn(self, cause: str) -> None:
        if monotonic() - self._warned > WARNING_INTERVAL_SECONDS:
            self._warned, self._is_failure_logged = monotonic(), True
            log.warning("The client cannot obtain a token: %s", cause)
