"""Compression for record batches: gzip, snappy, LZ4 and zstd, selected by Kafka's codec number.

Each codec is imported on first use. Decompression always takes a limit on the output size.
"""

from __future__ import annotations

from importlib import import_module
from typing import Any, Dict, Optional, Union

from .errors import CodecError, MissingCodecError

__all__ = ["CODECS", "CodecError", "MissingCodecError", "codec_number", "compress", "decompress"]

#: Codec numbers, as stored in a batch's attributes, by ``compression_type``.
CODECS: Dict[str, int] = {"none": 0, "gzip": 1, "snappy": 2, "lz4": 3, "zstd": 4}
_MODULES = {1: "gzip", 2: "snappy", 3: "lz4_frame", 4: "zstd"}
_loaded: Dict[int, Any] = {}


def _module(codec: int) -> Any:
    if codec not in _MODULES:
        raise CodecError(f"the batch has unknown compression type {codec}")
    module = _loaded[codec] = import_module(f"gofka._codecs.{_MODULES[codec]}")
    return module


def codec_number(name: Optional[str]) -> int:
    """Return a codec's number. None means no compression.

    :raises ValueError: if the name is unknown.
    :raises MissingCodecError: if the codec needs a package that isn't installed.
    """
    number = CODECS.get("none" if name is None else name)
    if number is None:
        raise ValueError(f"compression_type must be one of {', '.join(CODECS)}, not {name!r}")
    if number == 4:
        _module(number).require()
    return number


def compress(codec: int, data: bytes, level: Optional[int] = None) -> bytes:
    """Compress ``data``. The meaning of ``level`` depends on the codec.

    :raises MissingCodecError: if zstd isn't available.
    """
    if codec == 0:
        return data
    packed: bytes = (_loaded.get(codec) or _module(codec)).compress(data, level)
    return packed


def decompress(codec: int, data: Union[bytes, bytearray, memoryview], limit: int) -> bytes:
    """Decompress ``data`` to at most ``limit`` bytes.

    :raises CodecError: if the data is corrupt, the output exceeds the limit, or the codec is unknown.
    :raises MissingCodecError: if zstd isn't available.
    """
    whole = data if isinstance(data, bytes) else bytes(data)
    if codec == 0:
        return whole
    unpacked: bytes = (_loaded.get(codec) or _module(codec)).decompress(whole, limit)
    return unpacked
