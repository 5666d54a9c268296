"""All exceptions of this package. Each is a subclass of :class:`GofkaError`.

Errors returned by a broker are subclasses of :class:`BrokerError`, one for each Kafka error code:
UNKNOWN_TOPIC_OR_PARTITION is `UnknownTopicOrPartitionError`. Every class has `retriable` (the same call
may succeed later), `fatal` (the client must be closed) and `advice` (what to do).
"""

from __future__ import annotations

from ._errors import *  # noqa: F401,F403
from ._errors import BrokerError, GofkaError as GofkaError, describe as describe
from ._protocol.broker_errors import *  # noqa: F401,F403
from ._protocol.broker_errors import BY_CODE, UnknownServerError


def for_code(code: int, message: str = "") -> BrokerError:
    """Return the exception for a response's error code. Unknown codes map to UnknownServerError."""
    known = BY_CODE.get(code)
    if known is None:
        return UnknownServerError(f"{message}: error code {code}" if message else f"error {code}")
    return known(message)


def check(code: int, message: str = "") -> None:
    """Raise the exception for `code` unless it is 0."""
    if code:
        raise for_code(code, message)
