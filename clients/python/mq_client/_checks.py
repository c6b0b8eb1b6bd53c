"""Checks of arguments, for callers without a type checker."""

import math
from collections.abc import Mapping
from typing import Any

# Values from the environment whose truth in Python is what they say. That of "false" and "0" is not.
_FLAG_TEXTS = ("", "1", "true", "yes", "on")


def check_name(name: str, value: str) -> str:
    if not isinstance(value, (str, bytes)):
        raise TypeError(f"{name} must be a string, but is {value!r}")
    return value


def check_flag(name: str, value: object, expected: str = "True or False") -> bool:
    if value and value != 1 and not (isinstance(value, str) and value.lower() in _FLAG_TEXTS):
        raise TypeError(f"{name} must be {expected}, but is a {type(value).__name__}")
    return bool(value)


def check_number(name: str, value: Any, expected: str = "a number") -> None:
    if value is True or not hasattr(value, "__float__"):
        raise TypeError(f"{name} must be {expected}, but is {value!r}")
    if math.isnan(value):
        raise ValueError(f"{name} must be {expected}, but is NaN")


def check_options(options: Mapping[str, object], declared: Any) -> None:
    """Checks the names, flags and numbers of keyword arguments against a TypedDict."""
    types = declared.__annotations__
    for name, value in options.items():
        if name not in types:
            raise TypeError(f"unknown option {name!r}; expected one of {', '.join(types)}")
        if types[name] is bool:
            check_flag(name, value)
        elif types[name] in (int, float) and value is not None:
            check_number(name, value)
