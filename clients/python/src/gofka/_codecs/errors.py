"""Codec errors."""

from __future__ import annotations

from .._errors import CorruptBatchError, MissingCodecError

__all__ = ["CodecError", "MissingCodecError"]


class CodecError(CorruptBatchError):
    """The compressed data is malformed, or it decompresses to more than the limit."""
