"""Codec 3: LZ4 frames (lz4_Frame_format.md 1.6, KIP-57). lz4_block.py handles the blocks.

Writes frames like the Java producer: independent 64 KiB blocks with only a header checksum, since the
batch has its own. Also reads linked blocks and optional checksums.
"""

from __future__ import annotations

import struct
from typing import Optional

from .errors import CodecError
from .lz4_block import compress_block, decompress_block
from .xxhash32 import xxh32

_MAGIC = 0x184D2204
_WORD = struct.Struct("<I")
_BLOCK_SIZES = {4: 1 << 16, 5: 1 << 18, 6: 1 << 20, 7: 1 << 22}
_AS_IT_IS = 0x80000000
_WINDOW = 65536

_VERSION = 0x40
_INDEPENDENT = 0x20
_BLOCK_CHECKSUM = 0x10
_CONTENT_SIZE = 0x08
_CONTENT_CHECKSUM = 0x04
_DICTIONARY = 0x01


def _header() -> bytes:
    descriptor = bytes((_VERSION | _INDEPENDENT, 4 << 4))
    return _WORD.pack(_MAGIC) + descriptor + bytes((xxh32(descriptor) >> 8 & 0xFF,))


_HEADER = _header()


def compress(data: bytes, level: Optional[int] = None) -> bytes:
    """Compress into one frame. ``level`` is ignored, because only the fast encoder is implemented."""
    parts = [_HEADER]
    for begin in range(0, len(data), _WINDOW):
        chunk = data[begin : begin + _WINDOW]
        block = compress_block(chunk)
        if len(block) < len(chunk):
            parts.append(_WORD.pack(len(block)))
            parts.append(block)
        else:
            parts.append(_WORD.pack(len(chunk) | _AS_IT_IS))
            parts.append(chunk)
    parts.append(b"\x00\x00\x00\x00")
    return b"".join(parts)


def decompress(data: bytes, limit: int) -> bytes:
    """Decompress one or more frames to at most ``limit`` bytes."""
    out = bytearray()
    at = 0
    try:
        while at < len(data) or at == 0:
            at = _frame(data, at, out, limit)
    except (struct.error, IndexError):
        raise CodecError("lz4: truncated frame") from None
    return bytes(out)


def _frame(data: bytes, at: int, out: bytearray, limit: int) -> int:
    if _WORD.unpack_from(data, at)[0] != _MAGIC:
        raise CodecError("lz4: invalid magic number")
    flags, sizes = data[at + 4], data[at + 5]
    if flags & 0xC0 != _VERSION:
        raise CodecError("lz4: unknown frame version")
    if flags & _DICTIONARY:
        raise CodecError("lz4: frames with a dictionary are not supported")
    block_max = _BLOCK_SIZES.get(sizes >> 4)
    if block_max is None:
        raise CodecError("lz4: unknown block size")
    end = at + 6 + (8 if flags & _CONTENT_SIZE else 0)
    # Producers of message format 0 included the magic number in this checksum (KAFKA-3160).
    if data[end] not in [xxh32(data[begin:end]) >> 8 & 0xFF for begin in (at + 4, at)]:
        raise CodecError("lz4: header checksum mismatch")
    begin = len(out)
    at = _blocks(data, end + 1, out, limit, flags, block_max)
    if flags & _CONTENT_CHECKSUM:
        if _WORD.unpack_from(data, at)[0] != xxh32(bytes(out[begin:])):
            raise CodecError("lz4: content checksum mismatch")
        at += 4
    return at


def _blocks(
    data: bytes, at: int, out: bytearray, limit: int, flags: int, block_max: int
) -> int:
    first = len(out)
    while True:
        size = _WORD.unpack_from(data, at)[0]
        at += 4
        if size == 0:
            return at
        is_raw = size & _AS_IT_IS
        size &= ~_AS_IT_IS
        if size > block_max or size > len(data) - at:
            raise CodecError("lz4: block is truncated or too large")
        block = data[at : at + size]
        at += size
        if flags & _BLOCK_CHECKSUM:
            if _WORD.unpack_from(data, at)[0] != xxh32(block):
                raise CodecError("lz4: block checksum mismatch")
            at += 4
        room = min(block_max, limit - len(out))
        if is_raw:
            if size > room:
                raise CodecError("lz4: decompressed data exceeds the size limit")
            out += block
        else:
            before = b"" if flags & _INDEPENDENT else bytes(out[max(first, len(out) - _WINDOW) :])
            out += decompress_block(block, room, before)
