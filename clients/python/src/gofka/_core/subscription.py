"""A consumer's subscription, by topic names or by pattern. Watches the metadata for new and deleted topics."""

from __future__ import annotations

import re
from typing import Callable, Iterable, List, Optional, Pattern, Sequence, Union

from .._errors import ConfigurationError
from ..errors import for_code
from ..records import SubscriptionPattern
from .client import Client
from .tasks import Task

#: A SubscriptionPattern is matched by the broker, and other patterns by the client.
TopicPattern = Union[None, str, Pattern[str], SubscriptionPattern]

#: Metadata refresh interval while a subscribed topic doesn't exist.
_MISSING_AGAIN_S = 1.0
#: INVALID_TOPIC_EXCEPTION and TOPIC_AUTHORIZATION_FAILED, which retrying won't fix.
_PERMANENT_ERRORS = (17, 29)


class Subscription:
    """Calls ``refreshed`` after each metadata update, and ``failed`` for invalid or unauthorized topics."""

    def __init__(
        self,
        client: Client,
        exclude_internal: bool,
        refreshed: Callable[[], None],
        failed: Callable[[Exception], None],
    ) -> None:
        self._client = client
        self._exclude_internal = exclude_internal
        self._refreshed = refreshed
        self._failed = failed
        #: Sorted, without duplicates.
        self.topics: List[str] = []
        self._pattern: Optional[Pattern[str]] = None
        #: Pattern for the broker to match. The client learns the topics from its assignment.
        self.broker_pattern: Optional[str] = None
        self._watcher: Optional[Task[None]] = None

    @property
    def is_empty(self) -> bool:
        return not self.topics and self._pattern is None and self.broker_pattern is None

    def choose(self, topics: Sequence[str], pattern: TopicPattern) -> None:
        """Set the subscription. Raise ConfigurationError for an invalid pattern, or if both are given."""
        if pattern is not None and topics:
            raise ConfigurationError("subscribe takes topics or a pattern, not both")
        self.broker_pattern = None
        if isinstance(pattern, SubscriptionPattern):
            self.broker_pattern, pattern = pattern.pattern, None
        try:
            self._pattern = None if pattern is None else re.compile(pattern)
        except re.error as error:
            raise ConfigurationError(f"pattern {pattern!r}: {error}") from error
        cluster = self._client.cluster
        if self._pattern is None:
            wanted = sorted(set(topics))
            cluster.unwatch(set(self.topics) - set(wanted))
            self.topics = wanted
            cluster.watch(wanted)
            if self.broker_pattern is not None:
                # Assignments contain topic ids, so the client needs every topic's name.
                cluster.watch_all()
        else:
            self._match(cluster.topics)
            cluster.watch_all()
        if self._watcher is None:
            self._watcher = self._client.engine.daemon(self._watch(), "subscription")
        self._refreshed()

    def stop(self) -> None:
        if self._watcher is not None:
            self._watcher.cancel()
        self._watcher = self._pattern = self.broker_pattern = None
        self._client.cluster.unwatch(self.topics)
        self.topics = []

    async def _watch(self) -> None:
        cluster = self._client.cluster
        while True:
            again_s = _MISSING_AGAIN_S if any(map(self._is_missing, self.topics)) else None
            if not await cluster.updated.wait(again_s):
                cluster.stale()
                continue
            for topic in self.topics:
                info = cluster.topics.get(topic)
                if info is not None and info.error_code in _PERMANENT_ERRORS:
                    self._failed(for_code(info.error_code, f"topic {topic!r}"))
            if self._pattern is not None:
                self._match(cluster.topics)
            self._refreshed()

    def _is_missing(self, topic: str) -> bool:
        info = self._client.cluster.topics.get(topic)
        return info is None or not info.partitions

    def _match(self, known: Iterable[str]) -> None:
        pattern = self._pattern
        assert pattern is not None
        topics = self._client.cluster.topics
        self.topics = sorted(
            name
            for name in known
            if pattern.match(name) and not (self._exclude_internal and topics[name].is_internal)
        )
