"""``gofka-py produce`` sends each line of stdin or of the given files as a record."""

from __future__ import annotations

import argparse
import codecs
import sys
from typing import Any, BinaryIO, Iterator, List, Optional, Tuple

from .._errors import ConfigurationError, GofkaError
from .common import Progress, client_options, subcommand, unescaped

_FAILURES_SHOWN = 5


def add_to(commands: Any) -> None:
    parser = subcommand(commands, "produce", "Write each input line as a record.", run)
    parser.add_argument("topic")
    parser.add_argument("files", nargs="*", help="files to read (default: standard input)")
    parser.add_argument(
        "-K", "--key-separator", metavar="TEXT",
        help=r"split each line into key and value at this separator, such as : or \t",
    )
    parser.add_argument("-k", "--key", help="key for all records")
    parser.add_argument("-p", "--partition", type=int, help="partition to write to (default: chosen by key)")
    parser.add_argument(
        "-H", "--header", action="append", default=[], metavar="NAME=VALUE", help="add a header; repeatable"
    )
    parser.add_argument("-z", "--compression", help="gzip, snappy, lz4 or zstd")
    parser.add_argument("-0", "--null", metavar="TEXT", help="send null for values equal to this text")
    parser.add_argument("-q", "--quiet", action="store_true", help="don't show progress")


def _headers(pairs: List[str]) -> List[Tuple[str, bytes]]:
    found = []
    for pair in pairs:
        name, equals, value = pair.partition("=")
        if not equals:
            raise ConfigurationError(f"-H takes NAME=VALUE, not {pair}")
        found.append((name, value.encode()))
    return found


def _lines(files: List[str]) -> Iterator[bytes]:
    if not files:
        yield from _lines_of(sys.stdin.buffer, "standard input")
    for name in files:
        with open(name, "rb") as file:
            yield from _lines_of(file, name)


def _lines_of(file: BinaryIO, name: str) -> Iterator[bytes]:
    """Yield lines without their LF or CRLF ending, and without a leading byte order mark."""
    for number, line in enumerate(file):
        if number == 0:
            if line.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
                raise ConfigurationError(f"{name} is UTF-16 text; save it as UTF-8")
            if line.startswith(codecs.BOM_UTF8):
                line = line[len(codecs.BOM_UTF8) :]
        if line.endswith(b"\n"):
            line = line[: -2 if line.endswith(b"\r\n") else -1]
        yield line


def run(options: argparse.Namespace) -> None:
    from ..producer import Producer

    headers = _headers(options.header)
    separator = None if options.key_separator is None else unescaped(options.key_separator)
    null = None if options.null is None else options.null.encode()
    progress = Progress("records", quiet=options.quiet)
    failures: List[GofkaError] = []

    def delivered(error: Optional[GofkaError], _: Any) -> None:
        if error is not None:
            failures.append(error)

    more = {} if options.compression is None else {"compression_type": options.compression}
    with Producer(**client_options(options, **more)) as producer:
        for line in _lines(options.files):
            key = None if options.key is None else options.key.encode()
            if separator is not None and separator in line:
                key, _, line = line.partition(separator)
            producer.send(
                options.topic,
                None if line == null else line,
                key=key,
                headers=headers,
                partition=options.partition,
                on_delivery=delivered,
            )
            progress.add(1, len(line))
            if failures:
                break
        producer.flush()
    progress.done()
    for error in failures[:_FAILURES_SHOWN]:
        print(f"gofka-py: {error}", file=sys.stderr)
    if failures:
        raise GofkaError(f"{len(failures)} records were not delivered")
