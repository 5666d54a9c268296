"""Helpers for the ``__repr__`` of public classes."""

from __future__ import annotations

from .options import Common


def object_text(thing: object, **fields: object) -> str:
    """Format ``<Class name=value ...>``, omitting fields that are None."""
    words = [f"{name}={value!r}" for name, value in fields.items() if value is not None]
    return f"<{' '.join([type(thing).__name__, *words])}>"


def client_text(client: object, options: Common, closed: bool, **fields: object) -> str:
    """Format a client's servers, client id and closed state. Never includes a password."""
    servers = ",".join(map(str, options.bootstrap))
    return object_text(
        client,
        bootstrap_servers=servers,
        client_id=options.client_id,
        **fields,
        closed=closed or None,
    )
