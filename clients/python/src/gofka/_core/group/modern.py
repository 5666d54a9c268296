"""Group membership with the consumer protocol (KIP-848; Kafka's ConsumerMembershipManager).

    heartbeat -> target assignment -> revoke removed -> take added -> heartbeat with owned partitions

Heartbeats are the only request. A member receives a partition once the previous owner has reported
giving it up. Each heartbeat carries only the fields that changed since the last successful one. After a
failed heartbeat, the next carries all fields, because the coordinator may have lost state.
"""

from __future__ import annotations

import base64
from typing import Dict, List, Optional, Sequence, Tuple

from ..._errors import GofkaError, IllegalStateError
from ..._log import get_logger
from ..._protocol.consumer_group_heartbeat import (
    ConsumerGroupHeartbeatRequest,
    ConsumerGroupHeartbeatResponse,
)
from ...errors import for_code
from ...records import TopicPartition
from .. import codes
from ..tasks import Signal, Task
from .coordinator import CoordinatorLink
from .membership import LOST, NO_GENERATION, REVOKED, GroupOptions, Identity, Owner, by_topic, split

log = get_logger("gofka.group")

_JOIN_EPOCH = 0
_LEAVE_EPOCH = -1
#: Sent by a static member that will return. It keeps its partitions in the meantime.
_STATIC_LEAVE_EPOCH = -2
_LEAVE_WITHIN_S = 5.0
_NAMES_AGAIN_S = 0.2
_RETRY_MAX_S = 1.0

#: State reported in a heartbeat: the topics and pattern subscribed to, and the owned partitions.
_MemberState = Tuple[Tuple[List[str], Optional[str]], List[TopicPartition]]


class ModernMembership:
    def __init__(self, link: CoordinatorLink, options: GroupOptions, owner: Owner) -> None:
        self._link = link
        self._engine = link.client.engine
        self._cluster = link.client.cluster
        self._options = options
        self._owner = owner
        # From version 1, the member chooses its own id. Older brokers may assign a different one
        # (KIP-1082).
        member_id = base64.urlsafe_b64encode(self._engine.random.getrandbits(128).to_bytes(16, "big"))
        self.identity = Identity(
            member_id.decode().rstrip("="), NO_GENERATION, options.instance_id
        )
        self.watched_topics: Sequence[str] = ()
        self._owned: Dict[TopicPartition, None] = {}
        #: Target assignment by topic id, or None once it has been applied.
        self._target: Optional[Dict[bytes, List[int]]] = None
        #: State that the coordinator has acknowledged. None means that all fields must be sent.
        self._known: Optional[_MemberState] = None
        #: True if the application has been notified of all owned partitions.
        self._is_granted = False
        self._is_expelled = False
        self._is_suspended = False
        self.is_over = False
        self._is_busy = False
        self._changed = Signal(self._engine)
        self._heartbeat_due = Signal(self._engine)
        self._main: Optional[Task[None]] = None
        self._heartbeat_task: Optional[Task[None]] = None
        self.rebalances = 0

    # Called by the consumer.

    @property
    def is_settled(self) -> bool:
        is_in = self.identity.generation_id > _JOIN_EPOCH and not self._is_expelled
        return is_in and self._target is None and not self._is_busy and not self._has_changes()

    def start(self) -> None:
        self._main = self._engine.daemon(self._run(), "consumer group member")

    def refreshed(self) -> None:
        self._changed.set()
        if self.identity.generation_id > _JOIN_EPOCH and self._has_changes():
            self._heartbeat_due.set()

    def commit_refused(self, code: int, by: Identity) -> None:
        if by.generation_id != self.identity.generation_id or self.is_over:
            return
        if code == codes.STALE_MEMBER_EPOCH:
            self._heartbeat_due.set()
        elif code in codes.EXPELLED:
            self._expel("a commit was rejected")
        elif code == codes.FENCED_INSTANCE_ID:
            self._fail(for_code(code, f"group {self._options.group_id}"))

    def suspend(self) -> None:
        if self._is_suspended or self.is_over:
            return
        self._is_suspended = True
        self._engine.daemon(self._send_leave(self.identity), "leave group")
        self._expel("the application did not poll within max_poll_interval_ms")

    def resume(self) -> None:
        if self._is_suspended:
            self._is_suspended = False
            self._changed.set()

    def expelled(self) -> bool:
        return self.identity.generation_id == NO_GENERATION

    async def leave(self) -> None:
        identity, was_over = self.identity, self.is_over
        self._end()
        if self._main is not None:
            self._main.cancel()
        if not was_over:
            await self._send_leave(identity)

    # Reconciliation.

    async def _run(self) -> None:
        while not self.is_over:
            self._is_busy = True
            did_something = await self._advance()
            self._is_busy = False
            if not did_something:
                await self._changed.wait()

    async def _advance(self) -> bool:
        if self._is_expelled:
            self._is_expelled = False
            if self._owned:
                await self._release(list(self._owned), LOST)
        elif self._is_suspended:
            return False
        elif self.identity.generation_id == NO_GENERATION:
            if not self._owner.subscribed() and self._owner.broker_pattern is None:
                return False
            self._join()
        elif self._target is not None:
            await self._reconcile(self._target)
        else:
            if self._has_changes():
                self._heartbeat_due.set()
            return False
        return True

    async def _reconcile(self, target: Dict[bytes, List[int]]) -> None:
        names = self._cluster.names
        if any(topic_id not in names for topic_id in target):
            await self._learn_names()
            return
        wanted = [TopicPartition(names[each], p) for each, ps in target.items() for p in ps]
        taken, added = split(list(self._owned), wanted)
        if taken:
            await self._release(taken, REVOKED)
            return
        if self._target is target:
            self._target = None
        if not added and self._is_granted:
            return  # The coordinator repeated the current assignment.
        self._is_granted = True
        self.rebalances += 1
        for partition in added:
            self._owned[partition] = None
        await self._owner.grant(added)

    async def _learn_names(self) -> None:
        try:
            await self._cluster.refresh(self._owner.subscribed())
        except GofkaError as error:
            log.info("group %s: failed to resolve topic ids: %s", self._options.group_id, error)
        await self._engine.sleep(_NAMES_AGAIN_S)

    async def _release(self, partitions: List[TopicPartition], kind: str) -> None:
        self._is_granted = False
        await self._owner.release(partitions, kind)
        for partition in partitions:
            self._owned.pop(partition, None)

    def _current_state(self) -> _MemberState:
        wanted = list(self._owner.subscribed()), self._owner.broker_pattern
        return wanted, sorted(self._owned)

    def _has_changes(self) -> bool:
        """Return True if the state has changed since the last acknowledged heartbeat."""
        return self._known != self._current_state()

    # Heartbeats.

    def _join(self) -> None:
        self.identity = self.identity._replace(generation_id=_JOIN_EPOCH)
        self._known = None
        self._stop_heartbeats()
        self._heartbeat_task = self._engine.daemon(self._send_heartbeats(), "heartbeats")

    def _stop_heartbeats(self) -> None:
        if self._heartbeat_task is not None:
            self._heartbeat_task.cancel()
        self._heartbeat_task = None

    async def _send_heartbeats(self) -> None:
        backoff = self._link.client.backoff()
        interval_s = _RETRY_MAX_S
        while True:
            # Partitions that are being revoked are still reported as owned, and new ones only once they're
            # taken.
            state = self._current_state()
            try:
                answer = await self._link.ask(self._request(state))
            except GofkaError as error:
                log.info("group %s: heartbeat failed: %s", self._options.group_id, error)
                if not codes.is_retriable(error, self._link.client):
                    return self._fail(error)
                self._known = None
                await self._engine.sleep(min(backoff.next(), interval_s, _RETRY_MAX_S))
                continue
            code = answer.error_code
            if code in codes.COORDINATOR_BUSY:
                self._link.check_moved(code)
                self._known = None
                await self._engine.sleep(min(backoff.next(), interval_s, _RETRY_MAX_S))
                continue
            if code in codes.EXPELLED:
                return self._expel("the coordinator does not know this member")
            if code:
                about = answer.error_message or f"group {self._options.group_id}"
                return self._fail(for_code(code, about))
            backoff.reset()
            self._known = state
            interval_s = answer.heartbeat_interval_ms / 1000
            self._apply_response(answer)
            if not self._should_report():
                await self._heartbeat_due.wait(interval_s)

    def _should_report(self) -> bool:
        """Return True if there are changes to report and no running reconciliation will add more."""
        return self._target is None and not self._is_busy and self._has_changes()

    def _apply_response(self, answer: ConsumerGroupHeartbeatResponse) -> None:
        member_id = answer.member_id or self.identity.member_id
        self.identity = Identity(member_id, answer.member_epoch, self._options.instance_id)
        if answer.assignment is not None:
            assigned = answer.assignment.topic_partitions
            self._target = {bytes(each.topic_id): list(each.partitions) for each in assigned}
        self._changed.set()

    def _request(self, state: _MemberState) -> ConsumerGroupHeartbeatRequest:
        options, known = self._options, self._known
        (topics, pattern), owned = state
        request = ConsumerGroupHeartbeatRequest(
            group_id=options.group_id,
            member_id=self.identity.member_id,
            member_epoch=self.identity.generation_id,
            # A static member sends its instance id in every heartbeat.
            instance_id=options.instance_id,
        )
        if known is None:
            request.rebalance_timeout_ms = int(options.rebalance_timeout_s * 1000)
            request.server_assignor = options.remote_assignor
            request.rack_id = options.rack
        if known is None or known[0][0] != topics:
            request.subscribed_topic_names = topics
        if pattern != (None if known is None else known[0][1]):
            # Null means unchanged, so send an empty string to clear the pattern.
            request.subscribed_topic_regex = pattern or ""
        if known is None or known[1] != owned:
            request.topic_partitions = [
                ConsumerGroupHeartbeatRequest.TopicPartition(self._id_of(topic), partitions)
                for topic, partitions in by_topic(owned).items()
            ]
        return request

    def _id_of(self, topic: str) -> bytes:
        info = self._cluster.topics.get(topic)
        return bytes(16) if info is None else info.topic_id

    # Errors and leaving.

    def _expel(self, reason: str) -> None:
        self._stop_heartbeats()
        self._target = None
        self._is_granted = False
        self.identity = self.identity._replace(generation_id=NO_GENERATION)
        self._is_expelled = True
        log.info("group %s: no longer a member: %s", self._options.group_id, reason)
        self._changed.set()

    def _fail(self, error: GofkaError) -> None:
        self._end()
        if error.__class__.__name__ == "UnsupportedVersionError":
            error = IllegalStateError(f"the broker does not support group_protocol 'consumer': {error}")
        self._owner.group_failed(error)

    def _end(self) -> None:
        self.is_over = True
        self._stop_heartbeats()
        self.identity = self.identity._replace(generation_id=NO_GENERATION)
        self._changed.set()

    async def _send_leave(self, identity: Identity) -> None:
        if identity.generation_id == NO_GENERATION:
            return
        request = ConsumerGroupHeartbeatRequest(
            group_id=self._options.group_id,
            member_id=identity.member_id,
            member_epoch=_LEAVE_EPOCH if identity.instance_id is None else _STATIC_LEAVE_EPOCH,
            instance_id=identity.instance_id,
        )
        try:
            await self._link.ask(request, timeout_s=_LEAVE_WITHIN_S)
        except GofkaError as error:
            log.info("group %s: failed to leave: %s", self._options.group_id, error)
