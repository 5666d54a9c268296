"""The LZ4 block format (lz4_Block_format.md). Uses the lz4 or cramjam package if one is installed."""

from __future__ import annotations

from importlib import import_module
from typing import Any, Callable, Optional, Tuple

from .errors import CodecError
from .matches import find_matches

#: The last five bytes must be literals, and no match may start in the last twelve.
_LAST_LITERALS = 5
_NO_MATCH_WITHIN = 12


def _more(out: bytearray, length: int) -> None:
    while length >= 255:
        out.append(255)
        length -= 255
    out.append(length)


def compress_block_pure(data: bytes) -> bytes:
    """Compress one independent block."""
    out = bytearray()
    size = len(data)

    def emit(begin: int, at: int, distance: int, length: int) -> None:
        literals = at - begin
        extra = length - 4
        out.append(min(literals, 15) << 4 | min(extra, 15))
        if literals >= 15:
            _more(out, literals - 15)
        out.extend(data[begin:at])
        out.extend((distance & 0xFF, distance >> 8))
        if extra >= 15:
            _more(out, extra - 15)

    rest = find_matches(data, 0, size - _NO_MATCH_WITHIN, size - _LAST_LITERALS, 0xFFFF, emit)
    literals = size - rest
    out.append(min(literals, 15) << 4)
    if literals >= 15:
        _more(out, literals - 15)
    out.extend(data[rest:])
    return bytes(out)


def _length(data: bytes, at: int, length: int) -> Tuple[int, int]:
    while True:
        byte = data[at]
        at += 1
        length += byte
        if byte != 255:
            return length, at


def decompress_block_pure(data: bytes, most: int, before: bytes = b"") -> bytes:
    """Decompress to at most ``most`` bytes. ``before`` is the preceding 64 KiB, for linked blocks."""
    out = bytearray(before)
    end = len(before) + most
    size = len(data)
    at = 0
    try:
        while True:
            token = data[at]
            at += 1
            length = token >> 4
            if length == 15:
                length, at = _length(data, at, 15)
            if length > size - at:
                raise CodecError("lz4: truncated block")
            if length:
                out += data[at : at + length]
                at += length
            if at == size:
                break
            distance = data[at] | data[at + 1] << 8
            at += 2
            length = (token & 15) + 4
            if length == 19:
                length, at = _length(data, at, 19)
            begin = len(out) - distance
            if distance == 0 or begin < 0:
                raise CodecError("lz4: a match refers to bytes before the start of the data")
            if length > end - len(out):
                raise CodecError("lz4: decompressed data exceeds the size limit")
            if distance >= length:
                out += out[begin : begin + length]
            else:
                out += (out[begin:] * (length // distance + 1))[:length]
    except IndexError:
        raise CodecError("lz4: truncated block") from None
    if len(out) > end:
        raise CodecError("lz4: decompressed data exceeds the size limit")
    return bytes(out[len(before) :]) if before else bytes(out)


Compress = Callable[[bytes], bytes]
Decompress = Callable[[bytes, int], bytes]


def _lz4() -> Tuple[Compress, Decompress]:
    native: Any = import_module("lz4.block")
    return (
        lambda data: bytes(native.compress(data, store_size=False)),
        lambda data, most: bytes(native.decompress(data, uncompressed_size=most)),
    )


def _cramjam() -> Tuple[Compress, Decompress]:
    native: Any = import_module("cramjam").lz4

    def decompress(data: bytes, most: int) -> bytes:
        # cramjam's decompress_block pads its output with zeros to the given length.
        out = bytearray(most)
        return bytes(out[: native.decompress_block_into(data, out)])

    return lambda data: bytes(native.compress_block(data, store_size=False)), decompress


def _native() -> Tuple[Optional[Compress], Optional[Decompress]]:
    for find in (_lz4, _cramjam):
        try:
            return find()
        except ImportError:
            continue
    return None, None


native_compress, native_decompress = _native()


def compress_block(data: bytes) -> bytes:
    return (native_compress or compress_block_pure)(data)


def decompress_block(data: bytes, most: int, before: bytes = b"") -> bytes:
    if native_decompress is None or before:
        return decompress_block_pure(data, most, before)
    try:
        return native_decompress(data, most)
    except Exception as error:
        raise CodecError(f"lz4: {error}") from None
