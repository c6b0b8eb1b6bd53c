"""Stores enqueued messages before their process ends, and fails the process if that is impossible."""

import atexit
import os
import sys
import threading
from functools import cache
from importlib import import_module
from typing import Any, NoReturn, Protocol
from weakref import WeakSet

from ._retry import log

_RESULT_SENDERS = (("multiprocessing.pool", "worker"), ("concurrent.futures.process", "_sendback_result"))
_OS_EXIT_SECONDS_MAX = 30


class Buffer(Protocol):
    def flush_blocking(self, *, is_last: bool) -> None: ...


has_flushed = False
"""Whether the last flush has ended. An exit handler that runs later must wait for each of its messages."""

_buffers: WeakSet[Buffer] = WeakSet()
_abandoned: dict[int, Exception] = {}  # By process id.


def watch(buffer: Buffer) -> None:
    """Includes a buffer in the flushes of the current process."""
    _buffers.add(buffer)
    _flush_before_os_exit()
    if (multiprocessing := sys.modules.get("multiprocessing")) and multiprocessing.parent_process():
        _watch_child()


def abandon(failure: Exception) -> None:
    """Takes over the failure of a client that was dropped without a flush."""
    _abandoned.setdefault(os.getpid(), failure)


def fail() -> None:
    """Changes the status of an interpreter that is exiting."""
    if not isinstance(sys.stderr, _Unflushable):
        stream: Any = _Unflushable(sys.stderr)
        sys.stderr = stream


class _Unflushable:
    """Python ignores what an exit handler raises, but exits with 120 if its last flush of a standard stream fails.

    Unlike `os._exit`, this lets the other exit handlers run, and the program's files close.
    """

    def __init__(self, stream: Any) -> None:
        self._stream = stream

    def __getattr__(self, name: str) -> Any:
        return getattr(self._stream, name)

    def flush(self) -> None:
        self._stream.flush()
        if sys.is_finalizing():
            raise OSError("enqueued messages were not stored")


def _flush_all(*, is_last: bool) -> None:
    first = _abandoned.pop(os.getpid(), None)
    for buffer in list(_buffers):
        try:
            buffer.flush_blocking(is_last=is_last)
        except Exception as failure:
            first = first or failure
    if first:
        raise first


def _try_last_flush() -> bool:
    global has_flushed
    try:
        _flush_all(is_last=True)
    except (Exception, KeyboardInterrupt) as failure:
        log.error("The process is ending, but not all enqueued messages were stored: %r", failure)
        return False
    finally:
        has_flushed = True
    return True


@atexit.register
def _flush_at_exit() -> None:
    if not _try_last_flush():
        fail()


@cache
def _flush_before_os_exit() -> None:
    """`os._exit` runs no exit handler, but it is how the forked children of RQ and Celery normally end."""
    end = os._exit

    def flush_and_end(status: int) -> NoReturn:
        try:
            # A watchdog must be able to end a process whose event loop hangs.
            threading.Timer(_OS_EXIT_SECONDS_MAX, end, [status or 1]).start()
            if not _try_last_flush():
                status = status or 1
        finally:
            end(status)

    os._exit = flush_and_end


@cache
def _watch_child() -> None:
    """Hooks into a child of multiprocessing, which has no public way to run code at the following two points."""
    _flush_after_threads(import_module("multiprocessing.util"))
    if queues := sys.modules.get("multiprocessing.queues"):
        _flush_before_results(queues)


def _flush_after_threads(util: Any) -> None:
    """Every kind of child waits for its threads, and then flushes its output.

    The wait cannot be the hook, because it may have begun before a thread enqueues the first message.
    """
    flush_streams = util._flush_std_streams

    def flush() -> None:
        has_failed = sys._getframe(1).f_code.co_name == "_bootstrap" and not _try_last_flush()
        flush_streams()
        if has_failed:
            raise SystemExit(1)

    util._flush_std_streams = flush


def _flush_before_results(queues: Any) -> None:
    """`with Pool()` kills its workers once it has their results, and ignores their exit status.

    So a task's messages are stored before its result is pickled. Both kinds of pool send a failure of that step to
    the caller.
    """
    pickler = queues._ForkingPickler

    def dumps(*arguments: object) -> object:
        sender = sys._getframe(2)  # The caller of the queue's `put`.
        if (sender.f_globals.get("__name__"), sender.f_code.co_name) in _RESULT_SENDERS:
            _flush_all(is_last=False)
        return pickler.dumps(*arguments)

    queues._ForkingPickler = type(pickler.__name__, (pickler,), {"dumps": staticmethod(dumps)})
