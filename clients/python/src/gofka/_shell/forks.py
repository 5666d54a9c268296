"""Disables shells in a forked child, which lacks their thread or loop and shares the parent's sockets."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Union
from weakref import WeakSet

from .._errors import ForkedError

if TYPE_CHECKING:
    from .loop import LoopShell
    from .threads import ThreadShell

_shells: "WeakSet[Union[ThreadShell, LoopShell]]" = WeakSet()


def note(shell: "Union[ThreadShell, LoopShell]") -> None:
    _shells.add(shell)


def refusal() -> ForkedError:
    return ForkedError("this client was created before the process forked")


def _after_fork() -> None:
    for shell in list(_shells):
        shell.forked = True


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)
