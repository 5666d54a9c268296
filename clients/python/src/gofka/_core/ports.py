"""The only interfaces between the core and a shell.

A shell calls the core from a single thread (its own or the event loop's), and then calls
:meth:`Engine.run`.
"""

from __future__ import annotations

from typing import Any, Callable, NamedTuple, Optional, Protocol, TypeVar, Union

from .tasks import Engine, Promise

T = TypeVar("T")


class Address(NamedTuple):
    host: str
    port: int

    def __str__(self) -> str:
        """Format as in `bootstrap_servers`, with brackets around an IPv6 address."""
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"


class Listener(Protocol):
    """The core's end of a connection, called by the shell."""

    def on_open(self) -> None: ...

    def on_data(self, data: bytes) -> None: ...

    def on_closed(self, error: Optional[BaseException]) -> None:
        """Called once, last. `error` is None if the peer closed the connection cleanly."""


class Link(Protocol):
    """The shell's end of a connection, called by the core."""

    def write(
        self, data: Union[bytes, bytearray], on_written: Optional[Callable[[], None]] = None
    ) -> None:
        """Queue bytes, and call `on_written` once the kernel has them all. Call only during an engine turn."""

    def close(self) -> None:
        """Close the connection without calling `on_closed`."""


class Ports(Protocol):
    """A shell, as the core sees it."""

    @property
    def engine(self) -> Engine: ...

    def connect(self, address: Address, listener: Listener, tls: Optional[Any]) -> Link:
        """Start connecting and report the result to the listener. `tls` is an ``ssl.SSLContext``."""
        ...

    def wall_ms(self) -> int:
        """Return the wall-clock time in milliseconds since the Unix epoch."""
        ...

    def offload(self, work: Callable[[], T]) -> Promise[T]:
        """Run blocking work, such as a token callback or a DNS lookup, on another thread."""
        ...
