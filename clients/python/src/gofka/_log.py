"""Loggers that import `logging` on first use, which speeds up short programs that never log.

Applications configure them as usual, through ``logging.getLogger("gofka")`` and its children.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, cast

if TYPE_CHECKING:
    from logging import Logger


class _Lazy:
    def __init__(self, name: str) -> None:
        self._name = name

    def __getattr__(self, what: str) -> Any:
        from logging import getLogger

        return getattr(getLogger(self._name), what)


def get_logger(name: str) -> "Logger":
    return cast("Logger", _Lazy(name))
