"""Codec 4: Zstandard (RFC 8878, KIP-110).

Uses the standard library on Python 3.14 and later, and otherwise the zstandard or cramjam package. There
is no pure Python fallback, because entropy coding would take seconds per megabyte.
"""

from __future__ import annotations

from importlib import import_module
from typing import Any, Callable, List, Optional, Tuple

from .errors import CodecError, MissingCodecError

Compress = Callable[[bytes, Optional[int]], bytes]
Decompress = Callable[[bytes, int], bytes]
_LEVEL = 3
_TOO_MUCH = "zstd: decompressed data exceeds the size limit"


def _standard() -> Tuple[Compress, Decompress]:
    native: Any = import_module("compression.zstd")

    def decompress(data: bytes, limit: int) -> bytes:
        parts: List[bytes] = []
        room = limit
        rest = data
        while rest or not parts:
            unpacker = native.ZstdDecompressor()
            part = unpacker.decompress(rest, room + 1)
            if len(part) > room:
                raise CodecError(_TOO_MUCH)
            if not unpacker.eof:
                raise CodecError("zstd: truncated data")
            parts.append(part)
            room -= len(part)
            rest = unpacker.unused_data
        return b"".join(parts)

    return lambda data, level: bytes(native.compress(data, level=level)), decompress


def _zstandard() -> Tuple[Compress, Decompress]:
    native: Any = import_module("zstandard")

    def compress(data: bytes, level: Optional[int]) -> bytes:
        return bytes(native.ZstdCompressor(level=_LEVEL if level is None else level).compress(data))

    def decompress(data: bytes, limit: int) -> bytes:
        parts: List[bytes] = []
        room = limit
        rest = data
        while rest or not parts:
            unpacker = native.ZstdDecompressor().decompressobj()
            # zstandard has no output limit, so feed it small pieces. Each input byte yields at most one
            # 128 KiB block.
            size = 0
            part = bytearray()
            for size in range(0, len(rest), _STEP):
                part += unpacker.decompress(rest[size : size + _STEP])
                if len(part) > room:
                    raise CodecError(_TOO_MUCH)
                if unpacker.eof:
                    break
            if not unpacker.eof:
                raise CodecError("zstd: truncated data")
            parts.append(bytes(part))
            room -= len(part)
            rest = unpacker.unused_data + rest[size + _STEP :]
        return b"".join(parts)

    return compress, decompress


_STEP = 1024
_FIRST_GUESS = 4


def _cramjam() -> Tuple[Compress, Decompress]:
    native = import_module("cramjam").zstd

    def decompress(data: bytes, limit: int) -> bytes:
        room = min(limit, max(len(data) * _FIRST_GUESS, 4096))
        while True:
            buffer = bytearray(room + 1)
            try:
                size = native.decompress_into(data, buffer)
            except Exception as error:
                # cramjam raises the same error for corrupt data and for a full buffer.
                if room >= limit:
                    raise CodecError(f"zstd: data is corrupt or exceeds the size limit ({error})") from None
            else:
                if size <= room:
                    return bytes(buffer[:size])
                if room >= limit:
                    raise CodecError(_TOO_MUCH)
            room = min(limit, room * 4)

    return lambda data, level: bytes(native.compress(data, _LEVEL if level is None else level)), decompress


def _find() -> Optional[Tuple[Compress, Decompress]]:
    for find in (_standard, _zstandard, _cramjam):
        try:
            return find()
        except ImportError:
            continue
    return None


_found: Optional[Tuple[Compress, Decompress]] = None


def _codec() -> Tuple[Compress, Decompress]:
    global _found
    if _found is None:
        _found = _find()
    if _found is None:
        raise MissingCodecError(
            "zstd needs Python 3.14 or later, or an extra: pip install 'gofka[zstd]'"
        )
    return _found


def require() -> None:
    """Raise MissingCodecError if zstd isn't available."""
    _codec()


def compress(data: bytes, level: Optional[int] = None) -> bytes:
    """Compress into one frame at ``level`` 1 to 22. Default: 3."""
    return _codec()[0](data, level)


def decompress(data: bytes, limit: int) -> bytes:
    """Decompress to at most ``limit`` bytes."""
    _, unpack = _codec()
    try:
        return unpack(data, limit)
    except (CodecError, MemoryError):
        raise
    except Exception as error:
        raise CodecError(f"zstd: {error}") from None
