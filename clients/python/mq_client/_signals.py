"""Turns SIGINT and SIGTERM into a graceful stop."""

import os
import signal
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager

_stops: list[Callable[[], object]] = []
_restores: list[Callable[[], object]] = []


@contextmanager
def stop_on_signal(stop: Callable[[], object]) -> Iterator[None]:
    """The first signal stops all registered workers, and a second has its usual effect."""
    if threading.current_thread() is not threading.main_thread():
        yield
        return
    if not _restores:
        _intercept(signal.SIGINT)
        _intercept(signal.SIGTERM)
    _stops.append(stop)
    try:
        yield
    finally:
        _stops.remove(stop)
        if not _stops:
            _restore()


def _intercept(number: signal.Signals) -> None:
    previous = signal.signal(number, _on_signal)
    _restores.append(lambda: signal.signal(number, previous or signal.SIG_DFL))


def _restore() -> None:
    while _restores:
        _restores.pop()()


def _on_signal(*_: object) -> None:
    _restore()
    for stop in _stops:
        stop()


# A process that a handler forks must not ignore SIGTERM, with which multiprocessing ends its children.
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_restore)
