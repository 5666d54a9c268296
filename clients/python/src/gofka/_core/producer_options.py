"""Producer options and their validation. Names match kafka-python's."""

from __future__ import annotations

from typing import Any, Callable, Mapping, Optional, Union

from .._codecs import codec_number, compress
from .._errors import ConfigurationError
from ..partitioners import make_partitioner
from .options import Common, CommonOptions, OptionReader

Serializer = Callable[[Any], Optional[bytes]]

#: Bytes reserved for the parts of a request other than its batches.
REQUEST_OVERHEAD = 1024


class ProducerOptions(CommonOptions, total=False):
    acks: Union[int, str]
    enable_idempotence: bool
    compression_type: Optional[str]
    compression_level: Optional[int]
    batch_size: int
    linger_ms: float
    buffer_memory: int
    max_block_ms: int
    max_request_size: int
    max_in_flight_requests_per_connection: int
    delivery_timeout_ms: int
    retries: int
    partitioner: Any
    key_serializer: Optional[Serializer]
    value_serializer: Optional[Serializer]
    transactional_id: Optional[str]
    transaction_timeout_ms: int
    allow_auto_create_topics: bool


class ProducerConfig:
    """Validated producer options. Times are in seconds."""

    def __init__(self, options: Mapping[str, Any]) -> None:
        reader = OptionReader(options)
        self.common = Common(reader)
        self.transactional_id = reader.text("transactional_id")
        acks = reader.any("acks", "all")
        if acks not in (0, 1, -1, "all", "0", "1", "-1") or isinstance(acks, bool):
            raise ConfigurationError(f'acks must be 0, 1 or "all", not {acks!r}')
        self.acks = -1 if acks == "all" else int(acks)
        wants = reader.any("enable_idempotence", None)
        if wants not in (None, True, False):
            raise ConfigurationError(f"enable_idempotence must be True or False, not {wants!r}")
        self.retries = reader.integer("retries", 2**31 - 1)
        self.in_flight_max = reader.integer("max_in_flight_requests_per_connection", 5, 1)
        self.idempotent = self._idempotence(wants)
        compression = reader.text("compression_type")
        try:
            self.codec = codec_number(compression)
        except ValueError as error:
            raise ConfigurationError(str(error)) from error
        level = reader.any("compression_level", None)
        if level is not None and (not isinstance(level, int) or isinstance(level, bool)):
            raise ConfigurationError(f"compression_level must be an integer, not {level!r}")
        self.level: Optional[int] = level
        if level is not None and self.codec:
            try:
                compress(self.codec, b"any", level)
            except Exception as error:
                raise ConfigurationError(
                    f"compression_level {level} is not valid for {compression}: {error}"
                ) from error
        self.request_bytes_max = reader.integer("max_request_size", 1 << 20, 2048)
        self.batch_bytes = min(reader.integer("batch_size", 16_384), self.request_bytes_max)
        self.linger_s = reader.seconds("linger_ms", 0)
        self.memory = reader.integer("buffer_memory", 32 << 20, 2048)
        self.block_s = reader.seconds("max_block_ms", 60_000)
        self.delivery_s = reader.seconds("delivery_timeout_ms", 120_000, 1)
        try:
            self.partitioner = make_partitioner(reader.any("partitioner", None))
        except (ValueError, TypeError) as error:
            raise ConfigurationError(str(error)) from error
        self.key_serializer: Optional[Serializer] = reader.callback("key_serializer")
        self.value_serializer: Optional[Serializer] = reader.callback("value_serializer")
        self.transaction_timeout_ms = reader.integer("transaction_timeout_ms", 60_000, 1)
        self.auto_create = reader.flag("allow_auto_create_topics", True)
        reader.end()

    def _idempotence(self, wants: Optional[bool]) -> bool:
        """Enable idempotence by default unless another option conflicts with it, as the Java client does."""
        obstacles = []
        if self.acks != -1:
            obstacles.append('acks="all"')
        if self.in_flight_max > 5:
            obstacles.append("max_in_flight_requests_per_connection of at most 5")
        if self.retries == 0:
            obstacles.append("retries")
        if self.transactional_id is not None:
            if wants is False or obstacles or not self.transactional_id:
                needs = obstacles or ["enable_idempotence and a non-empty id"]
                raise ConfigurationError(f"transactional_id needs {', '.join(needs)}")
            return True
        if wants and obstacles:
            raise ConfigurationError(f"enable_idempotence needs {', '.join(obstacles)}")
        return not obstacles if wants is None else wants
