"""Match finder for the pure Python snappy and LZ4 encoders.

A loop over bytes would cost about a microsecond per byte. Instead, this skips ahead in growing steps
while nothing matches (as both reference encoders do), looks up four bytes at a time in a dict, and
measures a match by comparing slices.
"""

from __future__ import annotations

from typing import Callable

_MIN = 4


def common_prefix(data: bytes, a: int, b: int, most: int) -> int:
    """Return the length of the common prefix at positions ``a`` and ``b``, up to ``most``."""
    length = 0
    step = 16
    while length < most:
        size = min(step, most - length)
        left = data[a + length : a + length + size]
        right = data[b + length : b + length + size]
        if left != right:
            differing = int.from_bytes(left, "little") ^ int.from_bytes(right, "little")
            return length + ((differing & -differing).bit_length() - 1) // 8
        length += size
        step = min(step * 4, 65536)
    return length


def find_matches(
    data: bytes,
    start: int,
    end: int,
    match_end: int,
    distance_max: int,
    emit: Callable[[int, int, int, int], None],
) -> int:
    """Call ``emit(literal_from, at, distance, length)`` for each match in ``data[start:end]``.

    Matches start before ``end`` and stop by ``match_end``. Returns the start of the trailing literals.
    """
    seen: "dict[bytes, int]" = {}
    get = seen.get
    at = literal = start
    misses = 32
    last = min(end, match_end - _MIN + 1)
    while at < last:
        word = data[at : at + _MIN]
        before = get(word)
        seen[word] = at
        if before is None or at - before > distance_max:
            at += misses >> 5
            misses += 1
            continue
        length = _MIN + common_prefix(data, before + _MIN, at + _MIN, match_end - at - _MIN)
        emit(literal, at, at - before, length)
        at += length
        literal = at
        misses = 32
        # Index a position inside the match so that a later repetition is found in full.
        inside = at - 2
        seen[data[inside : inside + _MIN]] = inside
    return literal
