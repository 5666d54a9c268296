"""The consumer's logic, without I/O: subscription, assignment, group membership, positions and prefetching.

consumer.py and aio/consumer.py wrap it. ``async def`` methods run on the engine's thread. The few
methods that the application's thread calls directly say so, and take no lock.

    subscription.py     which topics to read
    group/              which partitions this member owns
    positions.py        where to start in each partition
    fetcher.py          prefetched records
    group/offsets.py    committed offsets

The application may still be processing a poll's records until it polls again. Partitions are therefore
revoked and assigned only during a poll, so that no other member reads or commits a partition in the
meantime. Rebalance steps wait in gates.py until then.
"""

from __future__ import annotations

from typing import Callable, Dict, Iterable, List, Mapping, Optional, Sequence, Set

from .._errors import ClientTimeoutError, IllegalStateError
from .._protocol.metadata import MetadataRequest
from ..records import ConsumerGroupMetadata, OffsetAndMetadata, OffsetAndTimestamp
from ..records import SubscriptionPattern, TopicPartition
from .client import Client
from .commits import CommitCallback, Commits
from .consumer_options import ConsumerSettings
from .fetcher import Fetcher, fetch_options
from .gates import ASSIGNED, Gate, Gates
from .group.coordinator import CoordinatorLink
from .group.membership import LOST, REVOKED, Identity, Membership, leave_within
from .group.make import make_membership
from .group.offsets import GroupOffsets
from .hand_out import HandOut
from .list_offsets import list_offsets
from .partition import AssignedPartition
from .ports import Ports
from .positions import Positions
from .subscription import Subscription, TopicPattern
from .tasks import Signal
from .watches import Watches

class ConsumerCore(HandOut):
    """State of one consumer. The module docstring has the threading rules."""

    def __init__(self, ports: Ports, settings: ConsumerSettings) -> None:
        super().__init__(Client(ports, settings.common), settings)
        self.engine = ports.engine
        self.client.read_metrics = self.metrics
        self.client.cluster.auto_create = settings.auto_create
        #: True while the application is blocked in a poll.
        self.is_polling = False
        self.partitions: Dict[TopicPartition, AssignedPartition] = {}
        self._gates = Gates(self.engine)
        self._failure: Optional[Exception] = None
        self.is_commit_due = False
        self._something = Signal(self.engine)
        self._is_assigned_by_hand = False
        self._is_closed = False
        self.membership: Optional[Membership] = None
        self._watches = Watches(self)
        self._link = CoordinatorLink(self.client, settings.group_id) if settings.group_id else None
        self._offsets = (
            GroupOffsets(self._link, self._identity, self._commit_refused) if self._link else None
        )
        self.commits = Commits(self.client, self.partitions, self._offsets)
        self._subscription = Subscription(
            self.client, settings.exclude_internal, self._subscription_changed, self.fail
        )
        options, gone = fetch_options(settings), self._gone
        self._fetcher = Fetcher(self.client, options, self.woken, gone, gone, self.fail)
        self._fetcher.partitions = self.partitions
        self._positions: Optional[Positions] = None

    def _start(self) -> None:
        """Start the background tasks on the first assignment or subscription."""
        if self._positions is not None:
            return
        self._positions = Positions(
            self.client,
            self.partitions,
            self._offsets,
            self.settings.reset_to,
            self.settings.read_committed,
            self._fetcher.wake,
            self.fail,
        )
        self._watches.start(self._fetcher.wake)

    # Polling.

    @property
    def wants_wake(self) -> bool:
        """True if fetching has stopped because the buffer is full. Read by the application's thread."""
        return self._fetcher.is_starved

    def wake_fetcher(self) -> None:
        self._fetcher.wake()

    def rewind(self) -> None:
        """Refetch the partitions that failed to decode."""
        for partition in self.order:
            if partition.is_stuck:
                partition.rewind()
        self._fetcher.wake()

    def woken(self) -> None:
        """Wake a waiting poll."""
        self._something.set()

    def attend(self) -> None:
        self.attention = True
        self._something.set()

    def fail(self, error: Exception) -> None:
        """Store an error for the next poll to raise."""
        if self._failure is None or not getattr(self._failure, "fatal", False):
            self._failure = error
        self.attend()

    async def wait(self, timeout_s: float, is_woken: Callable[[], bool] = lambda: False) -> None:
        """Wait until a poll has work to do or the timeout passes.

        :param is_woken: returns True if `wakeup` was called before the wait started.
        """
        if self.membership is None and not self.partitions and self._subscription.is_empty:
            raise IllegalStateError(
                "the consumer has nothing to read: subscribe() to topics or assign() partitions first"
            )
        if self.attention or self.has_records() or is_woken():
            return
        self.is_polling = True
        if self.membership is not None:
            self.membership.resume()
        try:
            await self._something.wait(timeout_s)
        finally:
            self.is_polling = False

    async def next_gate(self) -> Optional[Gate]:
        """Return the next rebalance step for the application, or raise the pending error."""
        gate = self._gates.first()
        if gate is not None:
            if gate.kind == REVOKED and self.membership is not None and self.membership.expelled():
                gate = gate._replace(kind=LOST)
            if gate.kind == ASSIGNED:
                self._add(gate.partitions)
            elif gate.kind == REVOKED and self.settings.auto_commit:
                await self.commits.auto_commit(self.commits.open(gate.partitions))
            return gate
        self.attention = False
        if self.is_commit_due:
            self.is_commit_due = False
            offsets = self.commits.open(self.partitions)
            self.engine.daemon(self.commits.auto_commit(offsets), "auto commit")
        self._raise_failure()
        return None

    def _raise_failure(self) -> None:
        failure = self._failure
        if failure is not None:
            if getattr(failure, "fatal", False) or (self.membership is not None and self.membership.is_over):
                self.attention = True
            else:
                self._failure = None
            # Re-raising the same exception would otherwise grow its traceback each time.
            raise failure.with_traceback(None)

    def gate_passed(self, gate: Gate) -> None:
        """Finish a rebalance step after the listener has run."""
        if gate.kind == ASSIGNED:
            # The listener may have called seek; partitions that have a position keep it.
            held = [self.partitions[tp] for tp in gate.partitions if tp in self.partitions]
            if self._positions is not None:
                self._positions.want(held)
        self._gates.pass_through(gate)

    async def _pass_gate(self, kind: str, partitions: Sequence[TopicPartition]) -> None:
        passed = self._gates.add(kind, partitions)
        self.attend()
        await passed

    # Called by the membership.

    def subscribed(self) -> List[str]:
        return self._subscription.topics

    @property
    def broker_pattern(self) -> Optional[str]:
        return self._subscription.broker_pattern

    async def release(self, partitions: Sequence[TopicPartition], kind: str) -> None:
        if kind == LOST:
            # Stop reading immediately, before the listener is notified.
            self._forget(partitions)
        await self._pass_gate(kind, partitions)
        self._forget(partitions)

    async def grant(self, partitions: Sequence[TopicPartition]) -> None:
        await self._pass_gate(ASSIGNED, partitions)

    def group_failed(self, error: Exception) -> None:
        self.fail(error)
        held = list(self.partitions)
        if held:
            self.engine.daemon(self.release(held, LOST), "release after group failure")

    def _subscription_changed(self) -> None:
        if self.membership is not None:
            self.membership.refreshed()
            self.client.cluster.watch(self.membership.watched_topics)

    def _identity(self) -> Optional[Identity]:
        return None if self.membership is None else self.membership.identity

    def _commit_refused(self, code: int, by: Identity) -> None:
        if self.membership is not None:
            self.membership.commit_refused(code, by)

    # Partitions.

    def _add(self, partitions: Iterable[TopicPartition]) -> None:
        for tp in partitions:
            if tp not in self.partitions:
                self.partitions[tp] = AssignedPartition(tp)
        self.order = tuple(self.partitions.values())
        self.client.metrics["assigned_partitions"] = len(self.partitions)

    def _forget(self, partitions: Iterable[TopicPartition]) -> None:
        for tp in partitions:
            gone = self.partitions.pop(tp, None)
            if gone is not None:
                gone.is_held = False
        self.order = tuple(self.partitions.values())
        self.client.metrics["assigned_partitions"] = len(self.partitions)

    def partition(self, tp: TopicPartition) -> AssignedPartition:
        """Return an assigned partition, or raise IllegalStateError."""
        found = self.partitions.get(tp)
        if found is None:
            raise IllegalStateError(f"{tp[0]}-{tp[1]} is not assigned to this consumer")
        return found

    def _gone(self, partition: AssignedPartition, end: Optional[int] = None) -> None:
        """Handle a position that is out of range, or a log that was truncated at `end`."""
        assert self._positions is not None
        if end is None:
            self._positions.reset(partition)
        else:
            self._positions.truncated(partition, end)

    async def subscribe(self, topics: Sequence[str], pattern: TopicPattern) -> None:
        if self._is_assigned_by_hand:
            raise IllegalStateError("partitions were assigned with assign(); call unsubscribe() first")
        is_modern = self._link is not None and self.settings.protocol == "consumer"
        if isinstance(pattern, SubscriptionPattern) and not is_modern:
            raise IllegalStateError('a SubscriptionPattern needs a group with group_protocol="consumer"')
        self._start()
        self._subscription.choose(topics, pattern)
        if self.membership is None:
            self.membership = make_membership(self, self._link)
            self.membership.start()

    async def assign(self, partitions: Sequence[TopicPartition]) -> None:
        if self.membership is not None:
            raise IllegalStateError("the consumer is subscribed to topics; call unsubscribe() first")
        self._start()
        self._is_assigned_by_hand = bool(partitions)
        self._forget([tp for tp in self.partitions if tp not in set(partitions)])
        self._add(partitions)
        topics = {tp.topic for tp in partitions}
        self.client.cluster.watch(topics)
        if self._positions is not None:
            self._positions.want(list(self.partitions.values()))

    async def seek(self, tp: TopicPartition, offset: int) -> None:
        self.partition(tp).seek(offset)
        self._fetcher.wake()

    async def seek_to(self, partitions: Sequence[TopicPartition], where: int) -> None:
        found = [self.partition(tp) for tp in partitions or list(self.partitions)]
        for each in found:
            each.seek(None, where)
        if self._positions is not None:
            self._positions.wake()

    async def pause(self, partitions: Sequence[TopicPartition], is_paused: bool) -> None:
        for each in [self.partition(tp) for tp in partitions]:
            each.is_paused = is_paused
        self._fetcher.wake()
        self.woken()

    async def position(self, tp: TopicPartition, timeout_s: float) -> int:
        until = self.engine.now + timeout_s
        if self._positions is not None:
            # Start the lookup now, or calling this from on_partitions_assigned would deadlock.
            self._positions.want([self.partition(tp)])
        while True:
            found = self.partition(tp)
            if found.position is not None:
                return found.position
            self._raise_failure()
            if self.engine.now >= until:
                raise ClientTimeoutError(f"the position of {tp[0]}-{tp[1]} was not known within {timeout_s:.3g} s")
            await self._something.wait(min(0.02, max(0.001, until - self.engine.now)))

    # Offsets and topics.

    async def commit(
        self, offsets: Optional[Mapping[TopicPartition, OffsetAndMetadata]], timeout_s: float
    ) -> None:
        """Commit these offsets, or all uncommitted positions if ``offsets`` is None."""
        await self.commits.commit(offsets, self.membership, timeout_s)

    def commit_later(
        self, offsets: Dict[TopicPartition, OffsetAndMetadata], callback: Optional[CommitCallback]
    ) -> None:
        committing = self.commits.commit_with_callback(offsets, self.membership, callback)
        self.engine.daemon(committing, "commit")

    def uncommitted(self) -> Dict[TopicPartition, OffsetAndMetadata]:
        """Return the offsets that :meth:`commit` would commit now. Called by the application's thread."""
        return self.commits.open([each.tp for each in self.order])

    async def offsets(
        self, times: Mapping[TopicPartition, int], timeout_s: float
    ) -> Dict[TopicPartition, OffsetAndTimestamp]:
        """Look up offsets by timestamp in milliseconds, or by list_offsets.EARLIEST or LATEST."""
        return await list_offsets(self.client, times, timeout_s, self.settings.read_committed)

    def group_metadata(self) -> ConsumerGroupMetadata:
        if self._link is None:
            raise IllegalStateError("the consumer is not in a group; set group_id")
        who = self._identity() or Identity("", -1, self.settings.instance_id)
        return ConsumerGroupMetadata(
            self._link.group_id, who.generation_id, who.member_id, who.instance_id
        )

    async def partitions_for_topic(self, topic: str) -> Optional[Set[int]]:
        cluster = self.client.cluster
        await cluster.refresh([topic])
        info = cluster.topics.get(topic)
        return set(info.all) if info is not None and info.all else None

    async def topics(self) -> List[str]:
        """Return all visible topics except internal ones."""
        answer = await self.client.ask_any(MetadataRequest(None), min_version=4)
        return sorted(each.name for each in answer.topics if each.name and not each.is_internal)

    # Closing.

    async def begin_leaving(self, autocommit: bool, within_s: float) -> Gate:
        """Run the final automatic commit and return the revocation to pass to the listener."""
        held = list(self.partitions)
        self._gates.clear()
        membership = self.membership
        is_out = membership is not None and membership.expelled()
        kind = LOST if is_out else REVOKED
        if autocommit and self.settings.auto_commit and not is_out:
            await self.commits.auto_commit(self.commits.open(held), within_s)
        released = held if membership is not None else []
        return Gate(kind, released, self.engine.promise())

    async def leave(self, within_s: float) -> None:
        """Leave the group and clear the subscription and assignment."""
        membership, self.membership = self.membership, None
        self._forget(list(self.partitions))
        self._subscription.stop()
        self._is_assigned_by_hand = False
        self._gates.clear()
        self._failure = None
        if membership is not None:
            await leave_within(self.engine, membership, within_s)

    def close(self) -> None:
        """Stop the background tasks and close the connections. Call :meth:`leave` first."""
        self._is_closed = True
        self._fetcher.close()
        if self._positions is not None:
            self._positions.close()
        self._watches.stop()
        self.client.close()

    def metrics(self) -> Dict[str, float]:
        """Return the consumer's counters and each partition's lag."""
        numbers = dict(self.client.metrics)
        numbers["bytes_fetched"] = self._fetcher.bytes_fetched
        numbers["fetches"] = self._fetcher.fetches
        numbers["bytes_buffered"] = sum(each.buffered for each in self.order)
        if self.membership is not None:
            numbers["rebalances"] = self.membership.rebalances
        for each in self.order:
            lag = each.lag(self.settings.read_committed)
            if lag is not None:
                numbers[f"lag.{each.topic}-{each.partition}"] = lag
        return numbers
