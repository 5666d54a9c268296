"""A connection to one broker: framing, API versions, and matching responses to requests.

client.py opens connections, and a shell moves the bytes. Responses arrive in request order, so a request
that times out closes the whole connection, as in other Kafka clients.
"""

from __future__ import annotations

from collections import deque
from struct import Struct
from typing import TYPE_CHECKING, Any, Callable, Deque, Dict, List, Optional, Set, Tuple, Type, TypeVar

from .._errors import (
    BrokerConnectionError,
    ClientClosedError,
    GofkaError,
    NotKafkaError,
    ProtocolError,
)
from .api_versions import learn_versions
from .message import Message, Request
from .ports import Address, Link, Ports
from .tasks import Promise, Task, Timer

if TYPE_CHECKING:
    from .options import Common

R = TypeVar("R", bound=Message)

_head = Struct(">ihhih")
_two_ints = Struct(">ii")
_int = Struct(">i")

#: Maximum response size until the connection is ready.
FIRST_FRAME_BYTES_MAX = 1 << 20
#: Brokers that support this Produce version (Kafka 2.0) respond immediately to a client that is over its
#: quota and then stop reading for a while (KIP-219). Older brokers delay the response instead.
_PRODUCE, _THROTTLES_AFTERWARDS = 0, 6


class _Pending:
    """A request that is waiting for its response."""

    __slots__ = ("correlation_id", "response", "version", "tagged", "deadline", "promise", "what")

    def __init__(
        self,
        correlation_id: int,
        response: Type[Message],
        version: int,
        tagged: bool,
        deadline: float,
        promise: Promise[Any],
        what: str,
    ) -> None:
        self.correlation_id = correlation_id
        self.response = response
        self.version = version
        self.tagged = tagged
        self.deadline = deadline
        self.promise = promise
        self.what = what


class Connection:
    """A connection to one broker. Implements :class:`ports.Listener`."""

    def __init__(
        self,
        ports: Ports,
        options: Common,
        address: Address,
        name: str,
        metrics: Dict[str, float],
        is_known: bool,
        on_end: Callable[[Connection, Optional[BaseException]], None],
    ) -> None:
        self.ports = ports
        self.engine = ports.engine
        self.options = options
        self.address = address
        self.name = name
        self.metrics = metrics
        self.versions: Dict[int, Tuple[int, int]] = {}
        #: Finalized features and their levels.
        self.features: Dict[str, int] = {}
        self.closed = False
        #: If set, the connection takes no new requests and closes after its last response.
        self.retired = False
        self.is_ready = False
        self.last_used = self.engine.now
        #: The broker won't read before this time because the client exceeded its quota.
        self.muted_until = 0.0
        #: True if the address is known to be a broker, so failures are treated as temporary.
        self.is_known = is_known
        self._on_end = on_end
        self._pending: Deque[_Pending] = deque()
        #: Requests that expect no response (acks=0) and haven't reached the kernel yet.
        self._unanswered: Set[Promise[Any]] = set()
        self._next_id = 0
        self._chunks: List[bytes] = []
        self._have = 0
        self._need = 4
        self._frame_max = FIRST_FRAME_BYTES_MAX
        self._opened: Promise[None] = Promise(self.engine)
        self._timer: Optional[Timer] = None
        self._client_id = options.client_id.encode()
        metrics["connections_opened"] = metrics.get("connections_opened", 0) + 1
        self.link: Link = ports.connect(address, self, options.tls)
        self.ready: Task[None] = self.engine.spawn(self._prepare(), f"prepare {name}")
        self._setup_timer = self.engine.call_later(options.setup_timeout_s, self._setup_is_late)

    # Called by the shell.

    def on_open(self) -> None:
        self._opened.resolve(None)

    def on_closed(self, error: Optional[BaseException]) -> None:
        if error is None or isinstance(error, ConnectionResetError):
            self._end(self._why_ended("the broker closed the connection"))
        elif isinstance(error, GofkaError):
            self._end(error)
        else:
            ended = BrokerConnectionError(f"{self.name}: {error or type(error).__name__}")
            ended.__cause__ = error
            self._end(ended)

    def on_data(self, data: bytes) -> None:
        self._chunks.append(data)
        self._have += len(data)
        if self._have >= self._need:
            try:
                self._read_frames()
            except GofkaError as error:
                self._end(error)

    # Called by the client.

    @property
    def in_flight(self) -> int:
        return len(self._pending) + len(self._unanswered)

    def version_of(
        self, request: Type[Request[Any]], low: Optional[int] = None, high: Optional[int] = None
    ) -> int:
        """Return the highest version within the bounds that both sides support."""
        least, most = request.versions
        if low is not None:
            least = max(least, low)
        if high is not None:
            most = min(most, high)
        theirs = self.versions.get(request.api_key)
        if theirs is not None:
            version = min(most, theirs[1])
            if version >= max(least, theirs[0]):
                return version
        from ..errors import UnsupportedVersionError

        has = "no version" if theirs is None else f"versions {theirs[0]} to {theirs[1]}"
        raise UnsupportedVersionError(
            f"{request.__name__}: {self.name} supports {has}, but the client needs {least} to {most}"
        )

    def send(
        self, request: Request[R], version: int, timeout_s: float, answered: bool = True
    ) -> Promise[Optional[R]]:
        """Send a request on a ready connection. Pass `answered=False` if the broker won't respond."""
        promise: Promise[Optional[R]] = Promise(self.engine)
        if self.closed:
            promise.reject(BrokerConnectionError(f"{self.name}: the connection is closed"))
            return promise
        correlation_id = self._next_id
        self._next_id = (correlation_id + 1) & 0x7FFFFFFF
        w = bytearray(4)
        name = self._client_id
        tagged = version >= request.headers_from
        w += _head.pack(0, request.api_key, version, correlation_id, len(name))[4:]
        w += name
        if tagged:
            w.append(0)
        try:
            request.encode_into(w, version)
        except GofkaError as error:
            promise.reject(error)
            return promise
        _int.pack_into(w, 0, len(w) - 4)
        now = self.engine.now
        self.last_used = now
        self.metrics["requests"] = self.metrics.get("requests", 0) + 1
        self.metrics["bytes_sent"] = self.metrics.get("bytes_sent", 0) + len(w)
        if answered:
            deadline = max(now, self.muted_until) + timeout_s
            response_tagged = tagged and request.api_key != 18
            self._pending.append(
                _Pending(
                    correlation_id,
                    request.response,
                    version,
                    response_tagged,
                    deadline,
                    promise,
                    type(request).__name__,
                )
            )
            if self._timer is None:
                self._timer = self.engine.call_later(deadline - now, self._check_deadlines)
            elif deadline < self._timer.at:
                self._timer.cancel()
                self._timer = self.engine.call_later(deadline - now, self._check_deadlines)
            self.link.write(w)
        else:
            self._unanswered.add(promise)

            def written() -> None:
                self._unanswered.discard(promise)
                promise.resolve(None)

            self.link.write(w, written)
        return promise

    async def ask_now(self, request: Request[R], version: int) -> R:
        """Send a request before the connection is ready. Used for ApiVersions and SASL."""
        answer = await self.send(request, version, self.options.request_timeout_s)
        assert answer is not None
        return answer

    def retire(self) -> None:
        self.retired = True
        if not self._pending:
            self.close()

    def close(self, error: Optional[BaseException] = None) -> None:
        self._end(error if error is not None else ClientClosedError("the client was closed"))

    # Opening.

    async def _prepare(self) -> None:
        await self._opened
        try:
            await learn_versions(self)
            if self.options.sasl is not None:
                from .sasl import authenticate

                lifetime_s = await authenticate(self, self.options.sasl)
                if lifetime_s > 0:
                    self.engine.call_later(lifetime_s * 0.85, self.retire)
        except GofkaError as error:
            self._end(error)
            raise
        self._setup_timer.cancel()
        self._frame_max = self.options.frame_bytes_max
        self.is_ready = True

    def _setup_is_late(self) -> None:
        seconds = self.options.setup_timeout_s
        strange = self._opened.done and not self.is_known
        kind = NotKafkaError if strange else BrokerConnectionError
        self._end(kind(f"{self.name}: the connection was not ready within {seconds:.3g} s"))

    # Reading.

    def _read_frames(self) -> None:
        data = self._chunks[0] if len(self._chunks) == 1 else b"".join(self._chunks)
        view = memoryview(data)
        p, end = 0, len(data)
        need = 4
        while end - p >= 4:
            (size,) = _int.unpack_from(view, p)
            if size < 4 or size > self._frame_max:
                raise self._no_frame(bytes(view[p : p + 4]), size)
            if end - p - 4 < size:
                need = size + 4
                break
            p += 4
            self._take_frame(view[p : p + size])
            if self.closed:
                return
            p += size
        self._have = end - p
        self._need = need
        self._chunks = [] if p == end else [data[p:] if p else data]

    def _take_frame(self, frame: memoryview) -> None:
        if not self._pending:
            raise ProtocolError(f"{self.name}: the broker sent a response with no request pending")
        pending = self._pending.popleft()
        (correlation_id,) = _int.unpack_from(frame, 0)
        if correlation_id != pending.correlation_id:
            self._pending.appendleft(pending)
            if not self.versions:
                raise self._no_frame(bytes(frame[:4]), len(frame))
            raise ProtocolError(f"{self.name}: the response has an unexpected correlation id")
        self.metrics["bytes_received"] = self.metrics.get("bytes_received", 0) + len(frame) + 4
        start, version = 4, pending.version
        try:
            if pending.tagged:
                from .._protocol._wire import skip_tags

                start = 5 if frame[4] == 0 else skip_tags(frame, 4)
            elif pending.response.api_key == 18 and bytes(frame[4:6]) == b"\0\x23":
                version = 0  # An UNSUPPORTED_VERSION response always uses version 0 (KIP-511).
            answer = pending.response.decode(frame, version, start)
        except (ProtocolError, IndexError, ValueError) as error:
            self._pending.appendleft(pending)
            raise ProtocolError(f"{self.name}: {error}") from error
        throttle_ms = getattr(answer, "throttle_time_ms", 0)
        if throttle_ms > 0:
            self._throttled(throttle_ms / 1000)
        pending.promise.resolve(answer)
        if self.retired and not self._pending:
            self.close()

    def _throttled(self, seconds: float) -> None:
        """Extend the deadlines of in-flight requests by the throttle time."""
        if self.versions.get(_PRODUCE, (0, 0))[1] < _THROTTLES_AFTERWARDS:
            return
        self.muted_until = max(self.muted_until, self.engine.now + seconds)
        for pending in self._pending:
            pending.deadline += seconds

    def _no_frame(self, start: bytes, size: int) -> GofkaError:
        if start == b"HTTP":
            return NotKafkaError(f"{self.name}: this is an HTTP server")
        if start[:2] in (b"\x15\x03", b"\x16\x03"):
            return NotKafkaError(f"{self.name}: this port uses TLS")
        if self.versions:
            return ProtocolError(f"{self.name}: invalid response size of {size} bytes")
        return NotKafkaError(f"{self.name}: the server does not speak the Kafka protocol ({start!r})")

    # Closing.

    def _check_deadlines(self) -> None:
        self._timer = None
        now = self.engine.now
        if not self._pending:
            return
        first = min(self._pending, key=lambda pending: pending.deadline)
        if first.deadline > now:
            self._timer = self.engine.call_later(first.deadline - now, self._check_deadlines)
            return
        from ..errors import RequestTimedOutError

        for pending in list(self._pending):
            if pending.deadline <= now:
                error = RequestTimedOutError(f"{self.name}: {pending.what} timed out")
                pending.promise.reject(error)
        self._end(BrokerConnectionError(f"{self.name}: closed the connection because {first.what} timed out", True))

    def _why_ended(self, what: str) -> GofkaError:
        if not self._opened.done:
            return BrokerConnectionError(f"{self.name}: {what}")
        if not self.versions and not self.is_known:
            tls = "" if self.options.tls else ", perhaps because this port uses TLS"
            return NotKafkaError(f"{self.name}: {what} on the first request{tls}")
        if self.versions and not self.is_ready and self.options.sasl is not None and not self.is_known:
            from .._errors import AuthenticationError

            return AuthenticationError(f"{self.name}: {what} during authentication")
        if not self.is_ready:
            return BrokerConnectionError(f"{self.name}: {what}")
        return BrokerConnectionError(f"{self.name}: {what}", True)

    def _end(self, error: BaseException) -> None:
        if self.closed:
            return
        self.closed = True
        self._setup_timer.cancel()
        if self._timer is not None:
            self._timer.cancel()
        self.link.close()
        self._opened.reject(error)
        for promise in self._unanswered:
            promise.reject(BrokerConnectionError(str(error), True))
        pending, self._pending = list(self._pending), deque()
        for each in pending:
            if isinstance(error, BrokerConnectionError) or not isinstance(error, GofkaError):
                each.promise.reject(error)
            elif isinstance(error, ClientClosedError) or error.fatal or not self.is_ready:
                each.promise.reject(error)
            else:
                wrapped = BrokerConnectionError(str(error), True)
                wrapped.__cause__ = error
                each.promise.reject(wrapped)
        self._chunks = []
        self._on_end(self, error)
