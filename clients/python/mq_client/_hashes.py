"""The two hash functions of the protocol, which the standard library lacks."""

import struct
from functools import cache

_MASK = 0xFFFFFFFF
_MURMUR_SEED = 0x9747B28C
_MURMUR_FACTOR = 0x5BD1E995
_CASTAGNOLI = 0x11EDC6F41
_CASTAGNOLI_REFLECTED = 0x82F63B78


def murmur2(data: bytes) -> int:
    """Austin Appleby's MurmurHash2 with Kafka's seed, as an unsigned number."""
    words, rest = divmod(len(data), 4)
    state = _MURMUR_SEED ^ len(data)
    for word in struct.unpack_from(f"<{words}I", data):
        word = word * _MURMUR_FACTOR & _MASK
        state = (state * _MURMUR_FACTOR ^ (word ^ word >> 24) * _MURMUR_FACTOR) & _MASK
    if rest:
        state = (state ^ int.from_bytes(data[-rest:], "little")) * _MURMUR_FACTOR & _MASK
    state = (state ^ state >> 13) * _MURMUR_FACTOR & _MASK
    return state ^ state >> 15


def crc32c(data: bytes) -> int:
    """Computes the CRC by folding one large integer, because a Python loop over the bytes is too slow.

    The CRC is a remainder modulo a polynomial P. It stays the same if the leading bits are multiplied by
    x^distance mod P, and moved `distance` bits towards the end. Each such fold removes up to half of the data.
    """
    value, bits = int.from_bytes(data, "little") ^ _MASK, 8 * len(data)
    while bits >= 128:
        distance = 1 << (bits.bit_length() - 2)
        removed = distance - 32
        head, product = value & ((1 << removed) - 1), 0
        for exponent in _power_of_x(distance):
            product ^= head << (32 - exponent)
        value, bits = (value >> removed) ^ product, bits - removed
    for _ in range(bits):
        value = (value >> 1) ^ (_CASTAGNOLI_REFLECTED if value & 1 else 0)
    return value ^ _MASK


@cache
def _power_of_x(power_of_two: int) -> tuple[int, ...]:
    """Returns the exponents of the terms of x^power_of_two mod P."""
    if power_of_two == 1:
        return (1,)
    square = sum(1 << 2 * exponent for exponent in _power_of_x(power_of_two // 2))
    while square.bit_length() > 32:
        square ^= _CASTAGNOLI << (square.bit_length() - 33)
    return tuple(exponent for exponent in range(32) if square >> exponent & 1)
