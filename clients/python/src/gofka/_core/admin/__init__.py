"""The admin client's logic, without I/O.

tools/twins.py generates ``gofka.Admin`` and ``gofka.aio.Admin`` from these classes, so every public
coroutine and its docstring becomes public API.
"""

from __future__ import annotations

from .configs import ConfigsAdmin
from .groups import GroupsAdmin
from .security import SecurityAdmin
from .topics import TopicsAdmin


class AdminCore(TopicsAdmin, ConfigsAdmin, GroupsAdmin, SecurityAdmin):
    """Combines all admin operations."""
