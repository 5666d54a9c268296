"""Codec 1: gzip (RFC 1952), using the standard library's zlib."""

from __future__ import annotations

import zlib
from typing import List, Optional

from .errors import CodecError

_GZIP = 31


def compress(data: bytes, level: Optional[int] = None) -> bytes:
    """Compress at ``level`` -1 to 9. None uses zlib's default."""
    packer = zlib.compressobj(-1 if level is None else level, zlib.DEFLATED, _GZIP)
    return packer.compress(data) + packer.flush()


def decompress(data: bytes, limit: int) -> bytes:
    """Decompress one or more gzip members to at most ``limit`` bytes."""
    parts: List[bytes] = []
    room = limit
    rest = data
    while rest or not parts:
        unpacker = zlib.decompressobj(_GZIP)
        try:
            part = unpacker.decompress(rest, room + 1)
        except zlib.error as error:
            raise CodecError(f"gzip: {error}") from None
        if len(part) > room:
            raise CodecError("gzip: decompressed data exceeds the size limit")
        if not unpacker.eof:
            raise CodecError("gzip: truncated data")
        parts.append(part)
        room -= len(part)
        rest = unpacker.unused_data
    return b"".join(parts)
