"""Short texts for ``repr``, so that clients and what they return can be read in a debugger or a log line.

Place in the flow: the ``__repr__`` of public classes.
"""

from __future__ import annotations

from .options import Common


def object_text(thing: object, **fields: object) -> str:
    """``<Class name=value ...>``, without the fields that are None."""
    words = [f"{name}={value!r}" for name, value in fields.items() if value is not None]
    return f"<{' '.join([type(thing).__name__, *words])}>"


def client_text(client: object, options: Common, closed: bool, **fields: object) -> str:
    """Where the client connects, who it is, and whether it can still be used. Never a password."""
    servers = ",".join(map(str, options.bootstrap))
    return object_text(
        client,
        bootstrap_servers=servers,
        client_id=options.client_id,
        **fields,
        closed=closed or None,
    )
