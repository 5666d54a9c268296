"""Consumer options and their validation. Names match kafka-python's where it has an equivalent."""

from __future__ import annotations

from typing import Any, Callable, List, Mapping, Optional, Sequence, Union

from .._errors import ConfigurationError
from .group.assignors import make_assignors
from .group.assignors.assignor import Assignor
from .offset_reset import make_reset
from .options import Common, CommonOptions, OptionReader

Deserializer = Callable[[bytes], Any]


class ConsumerOptions(CommonOptions, total=False):
    """Consumer options in addition to the common ones. Times are in milliseconds and sizes in bytes."""

    group_id: Optional[str]
    group_instance_id: Optional[str]
    #: "classic", or "consumer" for KIP-848.
    group_protocol: str
    #: Server-side assignor to use with the "consumer" protocol.
    group_remote_assignor: Optional[str]
    partition_assignment_strategy: "Sequence[Union[str, Assignor]]"
    key_deserializer: Optional[Deserializer]
    value_deserializer: Optional[Deserializer]
    auto_offset_reset: str
    enable_auto_commit: bool
    auto_commit_interval_ms: int
    isolation_level: str
    check_crcs: bool
    client_rack: str
    fetch_min_bytes: int
    fetch_max_bytes: int
    fetch_max_wait_ms: int
    max_partition_fetch_bytes: int
    #: Limit on all prefetched data.
    fetch_buffer_bytes: int
    max_poll_records: int
    max_poll_interval_ms: int
    session_timeout_ms: int
    heartbeat_interval_ms: int
    consumer_timeout_ms: float
    exclude_internal_topics: bool
    allow_auto_create_topics: bool


def _deserializer(name: str, value: Any) -> Optional[Deserializer]:
    """Accept a function or an object with a ``deserialize(bytes)`` method."""
    if value is None:
        return None
    method = getattr(value, "deserialize", value)
    if not callable(method):
        raise ConfigurationError(f"{name} must be a function or have a deserialize method")
    deserializer: Deserializer = method
    return deserializer


class ConsumerSettings:
    """Validated consumer options. Times are in seconds."""

    def __init__(self, options: Mapping[str, Any]) -> None:
        reader = OptionReader(options)
        self.common = Common(reader)
        self.group_id = reader.text("group_id")
        self.instance_id = reader.text("group_instance_id")
        self.protocol = reader.choice("group_protocol", "classic", ("classic", "consumer"))
        self.remote_assignor = reader.text("group_remote_assignor")
        strategy = reader.any("partition_assignment_strategy", ("range", "cooperative-sticky"))
        if isinstance(strategy, str):
            strategy = [each.strip() for each in strategy.split(",")]
        self.assignors: List[Assignor] = make_assignors(strategy)
        self.key_deserializer = _deserializer("key_deserializer", reader.any("key_deserializer"))
        self.value_deserializer = _deserializer("value_deserializer", reader.any("value_deserializer"))
        self.reset_to = make_reset(reader.text("auto_offset_reset", "latest") or "")
        self.auto_commit = reader.flag("enable_auto_commit", True) and self.group_id is not None
        self.auto_commit_interval_s = reader.seconds("auto_commit_interval_ms", 5_000, 1)
        levels = ("read_uncommitted", "read_committed")
        self.read_committed = reader.choice("isolation_level", levels[0], levels) == levels[1]
        self.check_crcs = reader.flag("check_crcs", True)
        self.rack = reader.text("client_rack", "") or ""
        self.fetch_min_bytes = reader.integer("fetch_min_bytes", 1, 1, 2**31 - 1)
        self.fetch_max_bytes = reader.integer("fetch_max_bytes", 50 << 20, 1, 2**31 - 1)
        self.fetch_max_wait_s = reader.seconds("fetch_max_wait_ms", 500)
        self.partition_max_bytes = reader.integer("max_partition_fetch_bytes", 1 << 20, 1, 2**31 - 1)
        self.buffer_bytes = reader.integer("fetch_buffer_bytes", 64 << 20, 1)
        self.max_poll_records = reader.integer("max_poll_records", 500, 1)
        self.max_poll_interval_s = reader.seconds("max_poll_interval_ms", 300_000, 1)
        self.session_timeout_s = reader.seconds("session_timeout_ms", 45_000, 1)
        self.heartbeat_interval_s = reader.seconds("heartbeat_interval_ms", 3_000, 1)
        self.consumer_timeout_s = reader.seconds("consumer_timeout_ms", float("inf"))  # type: ignore[arg-type]
        self.exclude_internal = reader.flag("exclude_internal_topics", True)
        self.auto_create = reader.flag("allow_auto_create_topics", True)
        reader.end()
        if self.group_id == "":
            raise ConfigurationError("group_id is empty; leave it out to read without a group")
        if self.heartbeat_interval_s >= self.session_timeout_s:
            raise ConfigurationError("heartbeat_interval_ms must be less than session_timeout_ms")
        if self.instance_id is not None and self.group_id is None:
            raise ConfigurationError("group_instance_id needs a group_id")
