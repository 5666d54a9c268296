"""The ``gofka-py`` command: produce, consume, topics, groups and perf.

Each subcommand is a module in this package and uses the client's public API. Results go to stdout, and
progress and errors to stderr. Exit codes: 0 success, 1 failure, 2 usage error, 130 Ctrl-C.
"""

from __future__ import annotations

import argparse
import os
import sys
from typing import List, Optional

from .. import __version__
from .._errors import ConfigurationError, GofkaError


def _parser() -> argparse.ArgumentParser:
    from . import consume, groups, perf, produce, topics

    parser = argparse.ArgumentParser(
        prog="gofka-py", description="Command-line client for Gofka and Apache Kafka."
    )
    parser.add_argument("--version", action="version", version=f"gofka {__version__}")
    commands = parser.add_subparsers(dest="command", metavar="COMMAND", required=True)
    for module in (produce, consume, topics, groups, perf):
        module.add_to(commands)
    return parser


def main(words: Optional[List[str]] = None) -> int:
    """Run one command and return its exit code."""
    options = _parser().parse_args(words)
    try:
        options.run(options)
        return 0
    except KeyboardInterrupt:
        return 130
    except BrokenPipeError:
        # The reader closed the pipe. Redirect stdout, or Python would report the error again at exit.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return 0
    except ConfigurationError as error:
        print(f"gofka-py: {error}", file=sys.stderr)
        return 2
    except (GofkaError, OSError) as error:
        print(f"gofka-py: {error}", file=sys.stderr)
        return 1
