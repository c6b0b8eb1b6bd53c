"""Runs under gevent, whose monkey patches turn threads into greenlets.

The client's event loop and the handlers become greenlets too, so that waiting for them blocks no other greenlet.
"""

import asyncio
import os
import selectors
import sys
import threading
from collections.abc import Callable
from functools import cache
from importlib import import_module
from types import SimpleNamespace
from typing import Any


def is_active() -> bool:
    """Raises under eventlet, where a call would freeze the process."""
    if (eventlet := sys.modules.get("eventlet.patcher")) and eventlet.is_monkey_patched("thread"):
        raise RuntimeError("gRPC cannot run on eventlet's green threads; use gevent or native threads")
    monkey = sys.modules.get("gevent.monkey")
    return bool(monkey and monkey.is_module_patched("threading"))


@cache
def start_grpc_poller() -> None:
    """Gives grpc.aio a native thread for its poller, which blocks in C and wakes event loops through a socket."""
    start_native = sys.modules["gevent.monkey"].get_original("_thread", "start_new_thread")

    def native_thread(target: Callable[[], None], **_: object) -> object:
        return SimpleNamespace(start=lambda: start_native(target, ()))

    core: Any = import_module("grpc._cython.cygrpc")
    core.threading = SimpleNamespace(**{**vars(threading), "Thread": native_thread})
    try:
        core.init_grpc_aio()  # Takes a reference that is never released, so gRPC starts no second poller.
    finally:
        core.threading = threading


class GreenletLoop(asyncio.SelectorEventLoop):
    """An event loop that other greenlets do not see.

    asyncio keeps the running loop per native thread. While one is set, `asyncio.run` and Django's ORM refuse to work.
    """

    def __init__(self) -> None:
        if not sys.modules["gevent"].get_hub().main_hub:
            # The greenlets of a pool's thread stop running when its task ends.
            raise RuntimeError("under gevent, make the first call from a greenlet of the main thread")
        selector: Any = selectors.DefaultSelector()
        select, pid = selector.select, os.getpid()

        def select_unless_forked(timeout: float | None) -> Any:
            ready = select(timeout)
            if os.getpid() != pid:
                threading.Event().wait()  # A greenlet survives fork(), and would consume its parent's events.
            return ready

        selector.select = select_unless_forked
        super().__init__(selector)

    def run_forever(self) -> None:
        greenlet = sys.modules["greenlet"]
        own, previous_tracer = greenlet.getcurrent(), greenlet.gettrace()
        suspended = _swap_thread_state(None, (None, None))

        def on_switch(event: str, origin_and_target: tuple[object, object]) -> None:
            nonlocal suspended
            if own in origin_and_target:
                suspended = _swap_thread_state(*suspended)
            if previous_tracer:
                previous_tracer(event, origin_and_target)

        greenlet.settrace(on_switch)
        super().run_forever()


def _swap_thread_state(loop: asyncio.AbstractEventLoop | None, generator_hooks: Any) -> tuple[Any, Any]:
    previous = asyncio._get_running_loop(), sys.get_asyncgen_hooks()
    asyncio._set_running_loop(loop)
    sys.set_asyncgen_hooks(*generator_hooks)
    return previous
