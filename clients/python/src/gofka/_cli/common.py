"""Helpers shared by the subcommands: connection options, progress output and tables."""

from __future__ import annotations

import argparse
import re
import sys
import time
from typing import Any, Callable, Dict, List, Optional, Sequence

from .._errors import ConfigurationError

Run = Callable[[argparse.Namespace], None]
#: Progress updates are more frequent on a terminal than in a file.
_TERMINAL_EVERY_S = 0.2
_FILE_EVERY_S = 5.0
_ESCAPES = {b"t": b"\t", b"n": b"\n", b"r": b"\r", b"0": b"\0", b"\\": b"\\"}
_NAMES = ("client_id", "client_rack", "group_id", "group_instance_id", "group_remote_assignor", "transactional_id")


def unescaped(text: str) -> bytes:
    r"""A separator as typed: `\t`, `\n`, `\r`, `\0`, `\\`, `\xfe` for one byte, `\u001f` for a character."""

    def meant(found: "re.Match[bytes]") -> bytes:
        escape = found.group(1)
        if escape.startswith(b"x"):
            return bytes([int(escape[1:], 16)])
        if escape.startswith(b"u"):
            return chr(int(escape[1:], 16)).encode(errors="replace")
        return _ESCAPES[escape]

    return re.sub(rb"\\([tnr0\\]|x[0-9a-fA-F]{2}|u[0-9a-fA-F]{4})", meant, text.encode())


def subcommand(commands: Any, name: str, about: str, run: Optional[Run]) -> argparse.ArgumentParser:
    parser: argparse.ArgumentParser = commands.add_parser(name, help=about, description=about)
    if run is not None:
        parser.set_defaults(run=run)
        connection(parser)
    return parser


def connection(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group("connection")
    group.add_argument(
        "-b", "--bootstrap", default="localhost:9092", metavar="HOST:PORT", help="(default %(default)s)"
    )
    group.add_argument(
        "-X",
        "--option",
        action="append",
        default=[],
        metavar="NAME=VALUE",
        help="set a client option, such as security_protocol=SASL_SSL; repeatable",
    )


def _is_text(name: str) -> bool:
    """Return True for options that stay strings, since names and passwords may look like numbers."""
    is_secret = name.startswith(("sasl_", "ssl_")) and name not in ("ssl_check_hostname", "sasl_delegation_token")
    return is_secret or name in _NAMES


def _value(text: str) -> Any:
    if text in ("True", "true"):
        return True
    if text in ("False", "false"):
        return False
    for kind in (int, float):
        try:
            return kind(text)
        except ValueError:
            continue
    return text


def client_options(options: argparse.Namespace, **more: Any) -> Dict[str, Any]:
    """Build the keyword arguments for a client."""
    given: Dict[str, Any] = {"bootstrap_servers": options.bootstrap, **more}
    for pair in options.option:
        name, equals, value = pair.partition("=")
        if not equals:
            raise ConfigurationError(f"-X takes NAME=VALUE, not {pair}")
        given[name] = value if _is_text(name) else _value(value)
    return given


class Progress:
    """Reports progress on stderr. Updates one line on a terminal, and otherwise prints a line periodically."""

    def __init__(self, what: str, total: Optional[int] = None, quiet: bool = False) -> None:
        self._what = what
        self._total = total
        self._quiet = quiet
        self._is_terminal = sys.stderr.isatty()
        self._begin = self._last = time.monotonic()
        self._wrote = False
        self.count = 0
        self.bytes = 0

    def add(self, count: int, size: int = 0) -> None:
        self.count += count
        self.bytes += size
        now = time.monotonic()
        every = _TERMINAL_EVERY_S if self._is_terminal else _FILE_EVERY_S
        if not self._quiet and now - self._last >= every:
            self._last = now
            self._write("\r" if self._is_terminal else "", "" if self._is_terminal else "\n")

    def line(self) -> str:
        seconds = max(1e-9, time.monotonic() - self._begin)
        share = "" if not self._total else f" of {self._total:,} ({self.count / self._total:.0%})"
        return (
            f"{self.count:,} {self._what}{share} in {seconds:.1f} s: "
            f"{self.count / seconds:,.0f}/s, {self.bytes / seconds / 1e6:.1f} MB/s"
        )

    def _write(self, before: str, after: str) -> None:
        self._wrote = True
        sys.stderr.write(f"{before}{self.line()}   {after}")
        sys.stderr.flush()

    def done(self) -> None:
        if not self._quiet:
            self._write("\r" if self._is_terminal and self._wrote else "", "\n")


def table(head: Sequence[str], rows: Sequence[Sequence[Any]]) -> None:
    """Print aligned columns, without colors so that scripts can parse them."""
    texts: List[List[str]] = [list(head)] + [[str(cell) for cell in row] for row in rows]
    widths = [max(len(row[place]) for row in texts) for place in range(len(head))]
    for row in texts:
        cells = (cell.ljust(width) for cell, width in zip(row, widths))
        print("  ".join(cells).rstrip())
