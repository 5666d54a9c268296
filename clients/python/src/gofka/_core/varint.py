"""Zigzag varints, as used inside record batches."""

from __future__ import annotations

from typing import List, Tuple


def encode(value: int) -> bytes:
    """Encode a signed 64-bit integer."""
    value = (value << 1) ^ (value >> 63)
    if value < 128:
        return bytes((value,))
    out = bytearray()
    while value > 127:
        out.append(value & 127 | 128)
        value >>= 7
    out.append(value)
    return bytes(out)


#: Precomputed encodings of 0 to 4095, which cover nearly all lengths and deltas.
SMALL: List[bytes] = [encode(value) for value in range(4096)]


def decode(data: bytes, p: int) -> Tuple[int, int]:
    """Return the value at `p` and the position after it. Raise IndexError or ValueError for invalid data."""
    value = data[p]
    p += 1
    if value > 127:
        value &= 127
        shift = 7
        while True:
            byte = data[p]
            p += 1
            value |= (byte & 127) << shift
            if byte < 128:
                break
            shift += 7
            if shift > 63:
                raise ValueError("varint exceeds 64 bits")
    return (value >> 1) ^ -(value & 1), p
