"""CRC-32C, the checksum of record batches. Uses a native package if one is installed.

In Python a loop over bytes is slow, but XOR and shifts on huge integers run at memory speed. So the
fallback treats the message as an integer and shortens it before looping. The checksum is a polynomial's
remainder mod P, and P divides some sparse polynomials, such as x^6777 + x^484 + x^100 + 1. Replacing
x^6777 with x^484 + x^100 + 1 therefore keeps the remainder: remove the front of the message and XOR it
onto the rest at three shifts. Squaring a multiple of P doubles its exponents, which gives one such
polynomial for every message size. Below a few thousand bits there is no four-term multiple, so a
six-term one is used.

Long messages are folded block by block with the eighth power of the first polynomial. Blocks are whole
bytes, fit in the CPU cache, and share the same shifts and masks. A single block remains at the end.
"""

from __future__ import annotations

from typing import Any, Callable, Dict, List, Optional, Tuple, Union

Buffer = Union[bytes, bytearray, memoryview]

_POLYNOMIAL = 0x82F63B78
#: Nonzero exponents of a four-term and a six-term multiple of P.
_LONG = (6777, 484, 100)
_SHORT = (290, 136, 113, 107, 32)
#: Minimum size in bits for each multiple. Below the second, the byte loop is just as fast.
_LONG_BITS_MIN = 16_000
_SHORT_BITS_MIN = 500
#: Bytes that the eighth power of the long multiple removes in one step.
_BLOCK = 6777
_BITS, _B, _C = (exponent << 3 for exponent in _LONG)
_MASK_B, _MASK_C = (1 << _B) - 1, (1 << _C) - 1
#: Shorter messages are padded to one of these sizes with leading zeros.
_SIZES = (128, 256, 512, 1024, 2048, 4096, _BLOCK)


def _make_table() -> List[int]:
    table = []
    for value in range(256):
        for _ in range(8):
            value = (value >> 1) ^ (_POLYNOMIAL if value & 1 else 0)
        table.append(value)
    return table


_table = _make_table()

#: Reduction steps (bits to remove, their mask, the shifts to apply), and the number of bits left.
_Steps = Tuple[List[Tuple[int, int, Tuple[int, ...]]], int]
_steps: Dict[int, _Steps] = {}


def _steps_of(size: int) -> _Steps:
    """Return the reduction steps for a message of this size."""
    found = _steps.get(size)
    if found is not None:
        return found
    steps, bits = [], size * 8
    while bits > _SHORT_BITS_MIN:
        exponents = _LONG if bits > _LONG_BITS_MIN else _SHORT
        # Scale the highest exponent to between one third and two thirds of the remaining bits.
        double = 0
        while exponents[0] * 3 << double <= bits:
            double += 1
        a, *others = (exponent << double for exponent in exponents)
        off = min(bits - a, a - others[0]) & ~7
        a -= off
        steps.append((off, (1 << off) - 1, (*(a - other for other in others), a)))
        bits -= off
    return _steps.setdefault(size, (steps, bits))


def crc32c_python(data: Buffer) -> int:
    """Compute the checksum in pure Python."""
    size = len(data)
    if size * 8 < _SHORT_BITS_MIN:
        return _loop(data, 0xFFFFFFFF) ^ 0xFFFFFFFF
    if size <= _BLOCK:
        block = next(each for each in _SIZES if each >= size)
        # CRC-32C is reflected, so bit 0 is the coefficient of the highest power.
        number = (int.from_bytes(data, "little") ^ 0xFFFFFFFF) << (block - size) * 8
    else:
        block, number = _BLOCK, _fold_blocks(data, size)
    steps, left = _steps_of(block)
    for off, mask, shifts in steps:
        front = number & mask
        number >>= off
        for shift in shifts:
            number ^= front << shift
    return _loop(number.to_bytes(left >> 3, "little"), 0) ^ 0xFFFFFFFF


def _fold_blocks(data: Buffer, size: int) -> int:
    """Fold the message into one block with the same remainder."""
    from_bytes = int.from_bytes
    p = (size - 1) % _BLOCK + 1
    number = from_bytes(data[:p], "little") << _BITS - 8 * p
    # Invert the first 32 bits, which may extend into the next block.
    number ^= 0xFFFFFFFF << _BITS - 8 * p
    over = number >> _BITS
    number ^= over << _BITS
    while p < size:
        # Account for the bits that the block folds back onto itself, and for their own folding.
        low = number & _MASK_B ^ (number & _MASK_C) << _B - _C
        low ^= low << _B - _C ^ low << _B
        number ^= number >> _B ^ number >> _C ^ low << _BITS - 2 * _B
        number ^= from_bytes(data[p : p + _BLOCK], "little") ^ over
        over = 0
        p += _BLOCK
    return number

def _loop(data: Buffer, crc: int) -> int:
    table = _table
    for byte in data:
        crc = table[(crc ^ byte) & 255] ^ crc >> 8
    return crc


def _find_native() -> Optional[Callable[[Any], int]]:
    try:
        import google_crc32c
    except ImportError:
        pass
    else:
        if google_crc32c.implementation == "c":
            return lambda data: int(google_crc32c.value(bytes(data)))
    try:
        import crc32c as package
    except ImportError:
        return None
    return lambda data: int(package.crc32c(data))


_chosen: Optional[Callable[[Any], int]] = None


def crc32c(data: Buffer) -> int:
    """Compute the checksum with the fastest available implementation."""
    global _chosen
    if _chosen is None:
        _chosen = _find_native() or crc32c_python
    return _chosen(data)
