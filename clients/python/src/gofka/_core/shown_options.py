"""Builds a client's `__signature__` on demand, so that `help()` and editors list each option and its type."""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from inspect import Signature


class _Default:
    def __repr__(self) -> str:
        return "..."


class ShownOptions:
    """Descriptor for `__signature__`.

    :param kind: the TypedDict and its module in `_core`, such as ``producer_options.ProducerOptions``.
    :param positional: name of the variadic parameter before the options, if any.
    """

    def __init__(self, kind: str, positional: str = "") -> None:
        self._kind = kind
        self._positional = positional

    def __get__(self, _instance: Any, _owner: Any) -> Signature:
        from inspect import Parameter, Signature

        home, _, name = self._kind.partition(".")
        options = getattr(import_module(f"gofka._core.{home}"), name)
        shown = [
            Parameter(each, Parameter.KEYWORD_ONLY, default=_Default(), annotation=_text(kind))
            for each, kind in options.__annotations__.items()
        ]
        if self._positional:
            shown.insert(0, Parameter(self._positional, Parameter.VAR_POSITIONAL, annotation="str"))
        return Signature(shown)


def _text(annotation: Any) -> str:
    return str(getattr(annotation, "__forward_arg__", annotation)).strip("\"'")
