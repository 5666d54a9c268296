"""Options that all clients share, with their defaults and validation.

Names match kafka-python's. Options take times in milliseconds, and the core uses seconds.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Callable, Dict, List, Mapping, Optional, Sequence, Tuple, Union

from typing import TypedDict

from .._errors import ConfigurationError
from .ports import Address

if TYPE_CHECKING:
    import ssl

MetricsHook = Callable[[Mapping[str, float]], None]


class CommonOptions(TypedDict, total=False):
    """Options that every client accepts. docs/python/options.md lists units and defaults."""

    bootstrap_servers: Union[str, Sequence[str]]
    client_id: str
    request_timeout_ms: int
    default_api_timeout_ms: int
    retry_backoff_ms: int
    retry_backoff_max_ms: int
    reconnect_backoff_ms: int
    reconnect_backoff_max_ms: int
    socket_connection_setup_timeout_ms: int
    connections_max_idle_ms: int
    metadata_max_age_ms: int
    receive_message_max_bytes: int
    security_protocol: str
    ssl_context: "Optional[ssl.SSLContext]"
    ssl_check_hostname: bool
    ssl_cafile: Optional[str]
    ssl_certfile: Optional[str]
    ssl_keyfile: Optional[str]
    ssl_password: Optional[str]
    ssl_ciphers: Optional[str]
    sasl_mechanism: Optional[str]
    sasl_plain_username: Optional[str]
    sasl_plain_password: Optional[str]
    sasl_delegation_token: bool
    sasl_oauth_token_provider: Any
    metrics_hook: Optional[MetricsHook]
    metrics_interval_ms: int


class OptionReader:
    """Reads and validates the caller's options one by one. Any that are left at the end are unknown."""

    def __init__(self, options: Mapping[str, Any]) -> None:
        self._left: Dict[str, Any] = dict(options)
        self._known: List[str] = []

    def _take(self, name: str, default: Any) -> Any:
        self._known.append(name)
        return self._left.pop(name, default)

    def any(self, name: str, default: Any = None) -> Any:
        return self._take(name, default)

    def integer(self, name: str, default: int, low: int = 0, high: int = 2**63 - 1) -> int:
        value = self._take(name, default)
        if value == float("inf"):
            # kafka-python accepts infinity for `retries`.
            return high
        if isinstance(value, bool) or not isinstance(value, (int, float)) or value % 1 != 0:
            raise ConfigurationError(f"{name} must be an integer, not {value!r}")
        if not low <= value <= high:
            raise ConfigurationError(f"{name} must be between {low} and {high}, not {value!r}")
        return int(value)

    def seconds(self, name: str, default_ms: int, low_ms: int = 0) -> float:
        """Read an option in milliseconds and return seconds."""
        value = self._take(name, default_ms)
        if isinstance(value, bool) or not isinstance(value, (int, float)) or not value >= low_ms:
            raise ConfigurationError(f"{name} must be at least {low_ms} ms, not {value!r}")
        return float(value) / 1000

    def flag(self, name: str, default: bool) -> bool:
        value = self._take(name, default)
        if not isinstance(value, bool):
            raise ConfigurationError(f"{name} must be True or False, not {value!r}")
        return value

    def text(self, name: str, default: Optional[str] = None) -> Optional[str]:
        value = self._take(name, default)
        if value is not None and not isinstance(value, str):
            raise ConfigurationError(f"{name} must be a string, not {value!r}")
        return value

    def choice(self, name: str, default: str, choices: Sequence[str]) -> str:
        value = self._take(name, default)
        if value not in choices:
            raise ConfigurationError(f"{name} must be one of {', '.join(choices)}, not {value!r}")
        return str(value)

    def callback(self, name: str) -> Any:
        value = self._take(name, None)
        if value is not None and not callable(value):
            raise ConfigurationError(f"{name} must be callable, not {value!r}")
        return value

    def end(self) -> None:
        """Reject options that haven't been read."""
        if not self._left:
            return
        import difflib

        name = sorted(self._left)[0]
        near = difflib.get_close_matches(name, self._known, 1)
        hint = f"; did you mean {near[0]}?" if near else ""
        raise ConfigurationError(f"unknown option {name}{hint}")


def parse_address(text: str) -> Address:
    """Parse `host`, `host:port`, `[::1]:port` or `PLAINTEXT://host:port`. The default port is 9092."""
    bare = text.strip()
    if "://" in bare:
        bare = bare.split("://", 1)[1]
    if bare.startswith("["):
        host, bracket, rest = bare[1:].partition("]")
        port = rest[1:] if rest.startswith(":") else ""
        legal = bool(bracket) and (rest == "" or rest.startswith(":"))
    elif bare.count(":") > 1:
        host, port, legal = bare, "", True
    else:
        host, colon, port = bare.partition(":")
        legal = not (colon and not port)
    if not legal or not host or (port and not (port.isdecimal() and 0 < int(port) < 65536)):
        raise ConfigurationError(f"bootstrap_servers: {text!r} is not a valid host:port")
    return Address(host, int(port) if port else 9092)


class Sasl:
    """SASL credentials for sasl.py."""

    __slots__ = ("mechanism", "username", "password", "token_provider", "is_delegation_token")

    def __init__(
        self,
        mechanism: str,
        username: Optional[str],
        password: Optional[str],
        token_provider: Any,
        is_delegation_token: bool = False,
    ) -> None:
        self.mechanism = mechanism
        self.username = username
        self.password = password
        self.token_provider = token_provider
        self.is_delegation_token = is_delegation_token


MECHANISMS = ("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER")
PROTOCOLS = ("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL")


class Common:
    """Validated common options. Times are in seconds."""

    def __init__(self, reader: OptionReader) -> None:
        servers = reader.any("bootstrap_servers", "localhost:9092")
        if isinstance(servers, str):
            servers = servers.split(",")
        if not isinstance(servers, (list, tuple)) or not servers:
            raise ConfigurationError("bootstrap_servers must be a host:port string or a list of them")
        self.bootstrap: Tuple[Address, ...] = tuple(parse_address(str(each)) for each in servers)
        self.client_id: str = reader.text("client_id", "gofka-python") or ""
        self.request_timeout_s = reader.seconds("request_timeout_ms", 30_000, 1)
        self.api_timeout_s = reader.seconds("default_api_timeout_ms", 60_000, 1)
        self.retry_backoff_s = reader.seconds("retry_backoff_ms", 100)
        self.retry_backoff_max_s = reader.seconds("retry_backoff_max_ms", 1_000)
        self.reconnect_backoff_s = reader.seconds("reconnect_backoff_ms", 50)
        self.reconnect_backoff_max_s = reader.seconds("reconnect_backoff_max_ms", 1_000)
        self.setup_timeout_s = reader.seconds("socket_connection_setup_timeout_ms", 10_000, 1)
        self.idle_s = reader.seconds("connections_max_idle_ms", 540_000, 1)
        self.metadata_max_age_s = reader.seconds("metadata_max_age_ms", 300_000, 1)
        self.frame_bytes_max = reader.integer("receive_message_max_bytes", 512 << 20, 1000)
        self.metrics_hook: Optional[MetricsHook] = reader.callback("metrics_hook")
        self.metrics_interval_s = reader.seconds("metrics_interval_ms", 10_000, 1)
        protocol = reader.choice("security_protocol", "PLAINTEXT", PROTOCOLS)
        self.tls = self._tls(reader, protocol in ("SSL", "SASL_SSL"))
        self.sasl = self._sasl(reader, protocol.startswith("SASL_"))

    @staticmethod
    def _tls(reader: OptionReader, wanted: bool) -> "Optional[ssl.SSLContext]":
        context: "Optional[ssl.SSLContext]" = reader.any("ssl_context")
        check_hostname = reader.flag("ssl_check_hostname", True)
        cafile = reader.text("ssl_cafile")
        certfile = reader.text("ssl_certfile")
        keyfile = reader.text("ssl_keyfile")
        password = reader.text("ssl_password")
        ciphers = reader.text("ssl_ciphers")
        if not wanted:
            if context is not None or cafile or certfile or keyfile:
                raise ConfigurationError("ssl_* options need security_protocol SSL or SASL_SSL")
            return None
        import ssl

        if context is not None:
            if not isinstance(context, ssl.SSLContext):
                raise ConfigurationError(f"ssl_context must be an ssl.SSLContext, not {context!r}")
            return context
        try:
            context = ssl.create_default_context(cafile=cafile)
            context.check_hostname = check_hostname
            if certfile:
                context.load_cert_chain(certfile, keyfile, password)
            if ciphers:
                context.set_ciphers(ciphers)
        except (OSError, ssl.SSLError) as error:
            files = ", ".join(str(name) for name in (cafile, certfile, keyfile) if name)
            raise ConfigurationError(f"TLS cannot be set up with {files}: {error}") from error
        return context

    @staticmethod
    def _sasl(reader: OptionReader, wanted: bool) -> Optional[Sasl]:
        mechanism = reader.text("sasl_mechanism")
        username = reader.text("sasl_plain_username")
        password = reader.text("sasl_plain_password")
        is_token = reader.flag("sasl_delegation_token", False)
        provider = reader.any("sasl_oauth_token_provider")
        if not wanted:
            if mechanism or username or password or is_token or provider:
                raise ConfigurationError(
                    "sasl_* options need security_protocol SASL_PLAINTEXT or SASL_SSL"
                )
            return None
        if mechanism not in MECHANISMS:
            raise ConfigurationError(
                f"sasl_mechanism must be one of {', '.join(MECHANISMS)}, not {mechanism!r}"
            )
        if is_token and not mechanism.startswith("SCRAM-"):
            raise ConfigurationError(f"sasl_delegation_token needs a SCRAM mechanism, not {mechanism}")
        if mechanism == "OAUTHBEARER":
            if provider is None:
                raise ConfigurationError("OAUTHBEARER needs sasl_oauth_token_provider")
        elif username is None or password is None:
            raise ConfigurationError(
                f"{mechanism} needs sasl_plain_username and sasl_plain_password"
            )
        return Sasl(mechanism, username, password, provider, is_token)
