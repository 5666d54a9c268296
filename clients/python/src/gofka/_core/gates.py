"""Queues rebalance steps until the application polls, because it may still be processing records.

The consumer's core adds the steps and passes them to polls one at a time.
"""

from __future__ import annotations

from collections import deque
from typing import Deque, List, NamedTuple, Optional, Sequence

from ..records import TopicPartition
from .tasks import Engine, Promise

ASSIGNED = "assigned"


class Gate(NamedTuple):
    """A rebalance step to pass to the application's listener."""

    kind: str
    partitions: List[TopicPartition]
    passed: Promise[None]


class Gates:
    def __init__(self, engine: Engine) -> None:
        self._engine = engine
        self._waiting: Deque[Gate] = deque()

    def add(self, kind: str, partitions: Sequence[TopicPartition]) -> Promise[None]:
        """Queue a step. The promise resolves after the listener has run."""
        gate = Gate(kind, list(partitions), self._engine.promise())
        self._waiting.append(gate)
        return gate.passed

    def first(self) -> Optional[Gate]:
        """Return the next step without removing it, since the poll that handles it may be canceled."""
        return self._waiting[0] if self._waiting else None

    def pass_through(self, gate: Gate) -> None:
        """Remove a step after the listener has run."""
        if self._waiting and self._waiting[0].passed is gate.passed:
            self._waiting.popleft()
        gate.passed.resolve(None)

    def clear(self) -> None:
        """Drop all steps without running the listener, and resolve their promises."""
        for gate in self._waiting:
            gate.passed.resolve(None)
        self._waiting.clear()
