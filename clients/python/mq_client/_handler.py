"""Runs the application's handler, and turns its outcome into a settlement."""

import asyncio
import inspect
import threading
from collections.abc import Callable
from concurrent.futures import Future
from contextlib import suppress
from queue import SimpleQueue

from . import _proto as pb
from ._messages import Job, Reject, Retry
from ._retry import log
from ._times import duration

Handler = Callable[[Job], object]

# The server keeps no more than this.
_REASON_CHARACTERS_MAX = 1000


class HandlerRunner:
    """Runs a coroutine function on the event loop, and any other handler on threads.

    The threads are daemons. Those of a ThreadPoolExecutor would let a hung handler keep the process from exiting.
    """

    def __init__(self, handler: Handler) -> None:
        if not callable(handler):
            raise TypeError(f"the handler must be a function, but is {handler!r}")
        self._handler = handler
        self._is_async = inspect.iscoroutinefunction(handler)
        self._calls: SimpleQueue[tuple[Job, Future[object]] | None] = SimpleQueue()
        self._threads = self._busy = 0

    async def run(self, job: Job) -> pb.Settlement:
        try:
            result = self._handler(job) if self._is_async else await self._call_on_thread(job)
            if inspect.isawaitable(result):
                await result
            elif inspect.isgenerator(result) or inspect.isasyncgen(result):
                raise TypeError("the handler is a generator, so its code has not run; remove its `yield`")
        except Reject as error:
            return pb.Settlement(action=pb.Settlement.REJECT, reason=_reason(error))
        except Retry as error:
            delay = duration("delay", error.delay)
            return pb.Settlement(action=pb.Settlement.NACK, reason=_reason(error), delay=delay)
        except (KeyboardInterrupt, GeneratorExit):
            raise
        except BaseException as error:
            log.warning("%r failed in attempt %d", job, job.attempt, exc_info=True)
            return pb.Settlement(action=pb.Settlement.NACK, reason=_reason(error, f"{type(error).__name__}: "))
        return pb.Settlement(action=pb.Settlement.ACK)

    def close(self) -> None:
        for _ in range(self._threads):
            self._calls.put(None)

    async def _call_on_thread(self, job: Job) -> object:
        if self._busy == self._threads:
            threading.Thread(target=self._serve, name=f"mq-handler-{self._threads}", daemon=True).start()
            self._threads += 1
        future: Future[object] = Future()
        future.set_running_or_notify_cancel()
        self._calls.put((job, future))
        self._busy += 1
        try:
            return await asyncio.wrap_future(future)
        finally:
            self._busy -= 1

    def _serve(self) -> None:
        while call := self._calls.get():
            job, future = call
            try:
                future.set_result(self._handler(job))
            except BaseException as error:
                # SystemExit would stop the event loop, and asyncio's futures refuse StopIteration.
                is_plain = isinstance(error, Exception) and not isinstance(error, StopIteration)
                future.set_exception(error if is_plain else RuntimeError(f"the handler raised {error!r}"))


def _reason(error: BaseException, text: str = "") -> str:
    with suppress(Exception):  # A broken __str__ must not leave the job unsettled.
        text += str(error)
    # Protobuf refuses the lone surrogates that undecodable file names leave in messages.
    return text[:_REASON_CHARACTERS_MAX].encode(errors="replace").decode()
