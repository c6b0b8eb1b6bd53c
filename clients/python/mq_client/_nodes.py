"""Chooses the node for each call. Any node will do, because nodes forward calls."""

import asyncio
import os
import re
from collections.abc import Iterable, Sequence
from functools import cache

import grpc

from . import _gevent
from ._errors import closed, unavailable
from ._version import VERSION

# The preferred node has this long to connect before the others are tried too, as in RFC 8305.
_HEAD_START_SECONDS = 0.25
# After this time, the caller gets an error to report. The channels keep connecting.
_CONNECT_SECONDS = 1.0

# The first process that connected. A forked child inherits gRPC's state without its threads, so its calls would hang.
_grpc_pid = cache(os.getpid)


def check_process(pid: int) -> None:
    if os.getpid() != pid:
        raise RuntimeError("gRPC does not survive fork(); make no call before the fork, or spawn the child process")


def parse_addresses(addresses: str | Sequence[str]) -> list[str]:
    given = addresses.split(",") if isinstance(addresses, str) else addresses
    parsed = [str(address).strip() for address in given] if isinstance(given, Iterable) else []
    if not parsed or not all(map(_is_address, parsed)):
        raise ValueError(f"expected one or more addresses of the form host:port, but got {addresses!r}")
    return parsed


def _is_address(text: str) -> bool:
    match = re.fullmatch(r"[^/\s]+:(\d+)", text)
    return match is not None and int(match[1]) < 65_536


class Nodes:
    """Confined to one event loop."""

    def __init__(self, addresses: list[str], tls: object, keepalive: float) -> None:
        self._addresses = addresses
        self._tls = tls
        self._keepalive_millis = round(keepalive * 1000)
        self._channels: list[grpc.aio.Channel] = []  # The first is preferred.
        self._connecting: dict[grpc.aio.Channel, asyncio.Task[None]] = {}
        self.closed = False

    async def pick(self) -> grpc.aio.Channel:
        """Returns a connected channel."""
        if self.closed:
            raise closed()
        check_process(_grpc_pid())
        # A channel binds to the running loop, which may not exist when the client is created.
        self._channels = self._channels or [self._open(address) for address in self._addresses]
        if _is_ready(self._channels[0]):
            return self._channels[0]
        for count, timeout in ((1, _HEAD_START_SECONDS), (len(self._channels), _CONNECT_SECONDS)):
            attempts = [self._connect(channel) for channel in self._channels[:count]]
            await asyncio.wait(attempts, timeout=timeout, return_when=asyncio.FIRST_COMPLETED)
            if self.closed:
                raise closed()
            for index, channel in enumerate(self._channels[:count]):
                if _is_ready(channel):
                    self._rotate(index)
                    return channel
        return await self._probe(self._channels[0])

    def avoid(self, channel: grpc.aio.Channel) -> None:
        """Prefers the next node. Calls that are open on this one continue."""
        if channel is self._channels[0]:
            self._rotate(1)

    async def close(self) -> None:
        self.closed = True
        for attempt in self._connecting.values():
            attempt.cancel()
        for channel in self._channels:
            await channel.close()

    def _rotate(self, index: int) -> None:
        self._channels = self._channels[index:] + self._channels[:index]

    def _connect(self, channel: grpc.aio.Channel) -> asyncio.Task[None]:
        if channel not in self._connecting or self._connecting[channel].done():
            self._connecting[channel] = asyncio.create_task(channel.channel_ready())
        return self._connecting[channel]

    async def _probe(self, channel: grpc.aio.Channel) -> grpc.aio.Channel:
        """gRPC tells why it cannot connect only by failing a call, so this makes one that has no effect."""
        try:
            await channel.unary_unary("/grpc.health.v1.Health/Check")(b"", timeout=_HEAD_START_SECONDS)
        except grpc.aio.AioRpcError as error:
            raise unavailable(
                f"cannot connect to {', '.join(self._addresses)} {'with' if self._tls else 'without'} TLS: "
                f"{error.details()}"
            ) from None
        return channel

    def _open(self, address: str) -> grpc.aio.Channel:
        if _gevent.is_active():
            _gevent.start_grpc_poller()
        options = [
            ("grpc.primary_user_agent", f"mq-python/{VERSION}"),
            ("grpc.max_receive_message_length", -1),
            ("grpc.enable_retries", 0),
            ("grpc.use_local_subchannel_pool", 1),
            # By default, gRPC waits up to two minutes between attempts, and 30 s between DNS queries.
            ("grpc.initial_reconnect_backoff_ms", 100),
            ("grpc.max_reconnect_backoff_ms", 500),
            ("grpc.dns_min_time_between_resolutions_ms", 1000),
            # Despite its name, this is the timeout of one attempt.
            ("grpc.min_reconnect_backoff_ms", 2 * self._keepalive_millis),
            ("grpc.keepalive_time_ms", self._keepalive_millis),
            ("grpc.keepalive_timeout_ms", self._keepalive_millis),
            ("grpc.http2.ping_timeout_ms", self._keepalive_millis),
            ("grpc.keepalive_permit_without_calls", 1),
            ("grpc.http2.max_pings_without_data", 0),
        ]
        if self._tls:
            return grpc.aio.secure_channel(address, self._tls, options)
        return grpc.aio.insecure_channel(address, options)


def _is_ready(channel: grpc.aio.Channel) -> bool:
    return channel.get_state() is grpc.ChannelConnectivity.READY
