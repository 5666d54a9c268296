"""The SASL mechanisms PLAIN, SCRAM and OAUTHBEARER, as state machines without I/O.

sasl.py creates one for each connection with :func:`make_mechanism` and relays its messages.

PLAIN is RFC 4616. SCRAM is RFC 5802, with SHA-256 in RFC 7677. OAUTHBEARER is RFC 7628.
"""

from __future__ import annotations

import base64
import hashlib
import hmac
import secrets
from typing import Any, Callable, Dict, Mapping, Optional, Protocol, Tuple, Union

from .._errors import AuthenticationError

__all__ = ["Mechanism", "OAuthBearer", "Plain", "SaslProtocolError", "Scram", "make_mechanism"]

#: Accepted iteration counts. The upper limit stops a malicious broker from tying up the client.
ITERATIONS_MIN = 4_096
ITERATIONS_MAX = 1_000_000


class SaslProtocolError(AuthenticationError):
    """The broker rejected the login, failed to prove that it knows the password, or sent an invalid
    message.
    """


class Mechanism(Protocol):
    """The client side of a SASL mechanism."""

    name: str

    def first(self) -> bytes:
        """Return the first message."""

    def next(self, challenge: bytes) -> Optional[bytes]:
        """Return the reply to the broker's challenge, or None once authentication has succeeded.

        :raises SaslProtocolError: if authentication fails.
        """


class Plain:
    """Sends the username and password in cleartext. Use it only over TLS."""

    name = "PLAIN"

    def __init__(self, username: str, password: str, authorization_id: str = "") -> None:
        if "\0" in username + password + authorization_id:
            raise ValueError("the username and password must not contain NUL characters")
        self._message = f"{authorization_id}\0{username}\0{password}".encode()

    def first(self) -> bytes:
        return self._message

    def next(self, challenge: bytes) -> Optional[bytes]:
        return None


class Scram:
    """Both sides prove that they know the password without sending it."""

    def __init__(
        self,
        name: str,
        username: str,
        password: str,
        nonce: Optional[str] = None,
        extensions: Optional[Mapping[str, str]] = None,
    ) -> None:
        """Start a SCRAM exchange.

        :param name: ``SCRAM-SHA-256`` or ``SCRAM-SHA-512``.
        :param nonce: a fixed nonce for tests. Defaults to a random one.
        :param extensions: ``{"tokenauth": "true"}`` logs in with a delegation token (KIP-48).
        """
        digests = {"SCRAM-SHA-256": "sha256", "SCRAM-SHA-512": "sha512"}
        if name not in digests:
            raise ValueError(f"{name} is not one of {', '.join(digests)}")
        self.name = name
        self._digest = digests[name]
        self._password = password.encode()
        self._nonce = nonce if nonce is not None else secrets.token_urlsafe(24)
        user = username.replace("=", "=3D").replace(",", "=2C")
        extra = "".join(f",{key}={value}" for key, value in (extensions or {}).items())
        # No SASLprep, because Kafka's ScramFormatter doesn't normalize names or passwords.
        self._bare = f"n={user},r={self._nonce}{extra}"
        self._server_signature: Optional[bytes] = None
        self._is_over = False

    def first(self) -> bytes:
        return f"n,,{self._bare}".encode()

    def next(self, challenge: bytes) -> Optional[bytes]:
        if self._is_over:
            raise SaslProtocolError("the broker sent a message after the exchange had finished")
        fields = _fields(challenge)
        if "e" in fields:
            raise SaslProtocolError(f"the broker rejected the login: {fields['e']}")
        if self._server_signature is None:
            return self._prove(challenge, fields)
        self._is_over = True
        if not hmac.compare_digest(_decoded(fields.get("v", "")), self._server_signature):
            raise SaslProtocolError("the broker could not prove that it knows the password")
        return None

    def _prove(self, challenge: bytes, fields: Dict[str, str]) -> bytes:
        nonce = fields.get("r", "")
        if not nonce.startswith(self._nonce) or nonce == self._nonce:
            raise SaslProtocolError("the broker's nonce does not extend the client's nonce")
        salt = _decoded(fields.get("s", ""))
        iterations = fields.get("i", "")
        if not salt or not iterations.isdecimal():
            raise SaslProtocolError("the broker sent no salt or iteration count")
        count = int(iterations)
        if not ITERATIONS_MIN <= count <= ITERATIONS_MAX:
            raise SaslProtocolError(f"the broker's iteration count {count} is out of range")
        salted = hashlib.pbkdf2_hmac(self._digest, self._password, salt, count)
        final = f"c=biws,r={nonce}"
        auth_message = f"{self._bare},".encode() + challenge + f",{final}".encode()
        client_key = self._hmac(salted, b"Client Key")
        signature = self._hmac(hashlib.new(self._digest, client_key).digest(), auth_message)
        proof = bytes(a ^ b for a, b in zip(client_key, signature))
        self._server_signature = self._hmac(self._hmac(salted, b"Server Key"), auth_message)
        return f"{final},p={base64.b64encode(proof).decode()}".encode()

    def _hmac(self, key: bytes, message: bytes) -> bytes:
        return hmac.new(key, message, self._digest).digest()


class OAuthBearer:
    """Sends a bearer token, with optional extensions (KIP-342)."""

    name = "OAUTHBEARER"

    def __init__(self, token: str, extensions: Optional[Mapping[str, str]] = None) -> None:
        """Raise ValueError if the token or an extension has an invalid character (RFC 6750, 2.1; KIP-342)."""
        pairs = dict(extensions or {})
        for key, value in pairs.items():
            if not (key.isascii() and key.isalpha()) or key == "auth" or not _is_plain(value):
                raise ValueError(f"SASL extension {key!r} has an invalid name or value")
        if not token or not _is_plain(token) or "\n" in token or " " in token:
            raise ValueError("the token is empty or contains an invalid character")
        extra = "".join(f"{key}={value}\x01" for key, value in pairs.items())
        self._message = f"n,,\x01auth=Bearer {token}\x01{extra}\x01".encode()
        self._refusal: Optional[str] = None

    def first(self) -> bytes:
        return self._message

    def next(self, challenge: bytes) -> Optional[bytes]:
        if self._refusal is not None:
            raise SaslProtocolError(f"the broker rejected the token: {self._refusal}")
        if not challenge:
            return None
        # The client must acknowledge an error with one byte, and the broker then fails the login (RFC
        # 7628, 3.2.3).
        self._refusal = challenge.decode("utf-8", "replace")[:500]
        return b"\x01"


#: ``() -> token``, ``() -> (token, extensions)``, or an object with a ``token()`` method as in
#: kafka-python. May block, because it's called off the I/O thread.
TokenProvider = Union[Callable[[], Any], Any]


def ask_token(provider: TokenProvider) -> Tuple[str, Mapping[str, str]]:
    """Get a token and its extensions from the application's provider.

    :raises TypeError: if the provider returns neither a str nor a pair.
    """
    given = provider.token() if hasattr(provider, "token") else provider()
    extensions: Any = {}
    if isinstance(given, tuple) and len(given) == 2:
        given, extensions = given
    elif hasattr(provider, "extensions"):
        extensions = provider.extensions()
    if not isinstance(given, str):
        raise TypeError("the token provider must return a str or a (token, extensions) pair")
    return given, dict(extensions)


def make_mechanism(
    name: str,
    username: Optional[str] = None,
    password: Optional[str] = None,
    token: Optional[Tuple[str, Mapping[str, str]]] = None,
    is_delegation_token: bool = False,
) -> Mechanism:
    """Create a mechanism for one connection.

    :raises ValueError: if the mechanism is unknown or its credentials are missing.
    """
    if name == "OAUTHBEARER":
        if token is None:
            raise ValueError("OAUTHBEARER needs sasl_oauth_token_provider")
        return OAuthBearer(*token)
    if username is None or password is None:
        raise ValueError(f"{name} needs sasl_plain_username and sasl_plain_password")
    if name == "PLAIN":
        return Plain(username, password)
    extensions = {"tokenauth": "true"} if is_delegation_token else None
    return Scram(name, username, password, extensions=extensions)


def _fields(message: bytes) -> Dict[str, str]:
    try:
        parts = message.decode().split(",")
    except UnicodeDecodeError:
        raise SaslProtocolError("the broker's message is not UTF-8 text") from None
    if len(parts) > 20 or any(part[1:2] != "=" for part in parts):
        raise SaslProtocolError("the broker's message is not a SCRAM message")
    return {part[0]: part[2:] for part in parts}


def _decoded(text: str) -> bytes:
    try:
        return base64.b64decode(text, validate=True)
    except ValueError:
        raise SaslProtocolError("the broker's message has invalid base64") from None


def _is_plain(text: str) -> bool:
    return all(char in "\t\r\n" or " " <= char <= "~" for char in text)
