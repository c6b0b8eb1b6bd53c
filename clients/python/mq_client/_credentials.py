"""TLS and the authorization header."""

import base64
import inspect
import ipaddress
import re
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path

import grpc

from ._checks import check_flag
from ._options import ClientOptions, Tls
from ._tokens import TokenFunction


class Credentials:
    def __init__(self, addresses: Sequence[str], options: ClientOptions) -> None:
        self.tls = _channel_credentials(options.get("tls", False))
        user, password, token = options.get("user"), options.get("password"), options.get("token")
        if (user is None) != (password is None) or (user is not None and token is not None):
            raise ValueError("give either a user and a password, or a token")
        may_sign_in = self.tls or options.get("allow_plaintext_sign_in") or all(map(_is_loopback, addresses))
        if (user is not None or token is not None) and not may_sign_in:
            raise ValueError("passwords and tokens are not sent to another machine in plain text; set tls")
        if inspect.iscoroutinefunction(options.get("token")):
            raise TypeError("the token function runs on a thread, so it must not be async")
        self._provider = TokenFunction(partial(_obtain, token)) if callable(token) else None
        self._header = None if token is None or callable(token) else _bearer(token)
        if user is not None:
            pair = f"{_text('user', user)}:{_text('password', password)}"
            self._header = "Basic " + base64.b64encode(pair.encode()).decode()

    async def metadata(self, timeout: float) -> tuple[tuple[str, str], ...]:
        header = await self._provider.call(timeout) if self._provider else self._header
        return (("authorization", header),) if header else ()


def _channel_credentials(tls: Tls | bool) -> object:
    if not isinstance(tls, Tls):
        return grpc.ssl_channel_credentials() if check_flag("tls", tls, "True, False or a Tls") else None
    if (tls.certificate is None) != (tls.key is None):
        raise ValueError("a client certificate needs both certificate and key")
    paths = (tls.ca, tls.key, tls.certificate)
    return grpc.ssl_channel_credentials(*(None if path is None else Path(path).read_bytes() for path in paths))


def _text(name: str, value: object) -> str:
    if isinstance(value, (bytes, bytearray)):
        return value.decode()
    # Configuration files turn digits into numbers, and frameworks wrap secrets in objects that define their text.
    if type(value).__str__ is object.__str__ and type(value) is not int:
        raise TypeError(f"{name} must be a string or bytes, but has the type {type(value).__name__}")
    return f"{value}"


def _obtain(function: Callable[[], object]) -> str:
    token = function()
    if token in (None, "", b""):
        raise ValueError("the token function returned nothing")
    return _bearer(token)


def _bearer(given: object) -> str:
    token = _text("token", given)
    if not re.fullmatch("[!-~]+", token):
        raise ValueError("a token must consist of visible ASCII characters; check it for a trailing newline")
    return "Bearer " + token


def _is_loopback(address: str) -> bool:
    host = address.rpartition(":")[0].strip("[]")
    try:
        return host == "localhost" or ipaddress.ip_address(host).is_loopback
    except ValueError:
        return False
