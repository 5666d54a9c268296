"""The base exception and the errors that the client detects itself. Import them from ``gofka.errors``."""

from __future__ import annotations

from typing import ClassVar, Optional


def _with_advice(text: str, advice: str) -> str:
    end = "" if text.endswith(("?", ".")) else "."
    return f"{text}{end} {advice}" if advice else text


class GofkaError(Exception):
    """Base class for this package's exceptions.

    `retriable` means the same call may succeed later. `fatal` means the client can no longer be used and
    must be closed. `advice` suggests a fix.
    """

    retriable: ClassVar[bool] = False
    fatal: ClassVar[bool] = False
    advice: ClassVar[str] = ""

    def __init__(self, message: str = "") -> None:
        super().__init__(message)
        self.message = message

    def __str__(self) -> str:
        return _with_advice(self.message or type(self).__name__, self.advice)


class BrokerError(GofkaError):
    """An error returned by a broker. There is one subclass for each Kafka error code."""

    #: Kafka's error code, name and description.
    code: ClassVar[int] = -1
    name: ClassVar[str] = ""
    meaning: ClassVar[str] = ""

    def __str__(self) -> str:
        text = f"{self.meaning} ({self.name})"
        if self.message:
            text = f"{self.message}: {text}"
        return _with_advice(text, self.advice)


class ConfigurationError(GofkaError, ValueError):
    """An option is unknown, invalid, or conflicts with another option."""

    advice = "See the options table in the documentation"


class ClientClosedError(GofkaError):
    """The client is closed or closing."""

    advice = "Create a new client; a closed one can't be reused"


class ForkedError(GofkaError):
    """The client was created before a fork, so its thread exists only in the parent process."""

    advice = "Create the client after the fork"


class WrongLoopError(GofkaError):
    """A gofka.aio client was used from a different event loop than its own."""

    advice = "Create one client for each event loop"


class WrongThreadError(GofkaError):
    """A blocking call was made on the client's own thread, where it would deadlock."""

    advice = "Don't block in callbacks; move the work to another thread"


class IllegalStateError(GofkaError):
    """The call isn't valid in the client's current state."""


class ClientTimeoutError(GofkaError, TimeoutError):
    """The operation timed out."""

    retriable = True


class BrokerConnectionError(GofkaError, ConnectionError):
    """A broker is unreachable, or the connection closed before the response arrived."""

    retriable = True
    advice = "The client reconnects automatically; if this persists, check the host, port and network"

    def __init__(self, message: str = "", was_sent: bool = False) -> None:
        super().__init__(message)
        #: True if the request was sent, so the broker may have processed it.
        self.was_sent = was_sent


class NoBrokersError(BrokerConnectionError):
    """None of the bootstrap servers could be reached."""

    advice = "Check bootstrap_servers, and that a broker is listening there"


class NotKafkaError(BrokerConnectionError):
    """The server doesn't speak the Kafka protocol, or it expects TLS."""

    retriable = False
    advice = "Check the port and security_protocol; PLAINTEXT and SSL use different listeners"


class TlsError(BrokerConnectionError):
    """The TLS handshake failed."""

    retriable = False
    advice = "Check security_protocol, ssl_cafile, and that the certificate matches the host name"


class AuthenticationError(GofkaError):
    """SASL authentication failed without an error code from the broker, or the mechanism is unavailable."""

    fatal = True
    advice = "Check sasl_mechanism, sasl_plain_username and sasl_plain_password"


class ProtocolError(GofkaError):
    """The client received data that it can't decode."""

    advice = "If the server is a Kafka broker, please report this"


class CorruptBatchError(ProtocolError):
    """A record batch has an invalid checksum, length or count."""

    advice = "The data was corrupted on disk or in transit; retry, or seek past the batch"


class SerializationError(GofkaError):
    """A serializer or deserializer failed, or a key, value or header can't be converted to bytes."""

    advice = "See __cause__ for the original exception"


class BufferFullError(ClientTimeoutError):
    """The buffer stayed full for max_block_ms because records are sent faster than brokers accept them."""

    advice = "Send more slowly, raise buffer_memory, or check why the brokers are slow"


class DeliveryTimeoutError(ClientTimeoutError):
    """A record wasn't acknowledged within delivery_timeout_ms. The broker may still have written it."""

    advice = "See __cause__ for the last error"


class RecordTooLargeError(GofkaError):
    """The record is larger than max_request_size or buffer_memory."""

    advice = "Raise max_request_size (and max.message.bytes of the topic), or send smaller records"


class MissingCodecError(GofkaError):
    """A compression codec needs a package that isn't installed."""

    advice = ""


class TransactionAbortedError(GofkaError):
    """The record was dropped because its transaction was aborted."""

    advice = "Send it again in the next transaction"


class CommitFailedError(GofkaError):
    """The offsets weren't committed because the group rebalanced without this member."""

    advice = "Poll to rejoin the group; if this happens often, raise max_poll_interval_ms or lower max_poll_records"


class NoOffsetError(GofkaError):
    """There is no committed offset and auto_offset_reset is "none"."""

    advice = "Seek, or set auto_offset_reset to earliest or latest"


class LogTruncationError(GofkaError):
    """The log was truncated below the consumer's position, and auto_offset_reset is "none" (KIP-320)."""

    advice = "Seek to the new end of the log or earlier; the broker lost the records after it"


def describe(error: Optional[BaseException]) -> str:
    """Format an error as one line for logs and messages."""
    return "unknown" if error is None else f"{type(error).__name__}: {error}"
