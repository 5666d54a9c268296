"""Group membership with the classic protocol (KIP-62; Kafka's AbstractCoordinator and ConsumerCoordinator).

    revoke -> join -> assign (leader only) -> sync -> apply the assignment -> heartbeats

A heartbeat response signals when to rejoin. Eager members revoke everything before joining. Cooperative
members keep their partitions, revoke only the removed ones after the sync, and then rejoin so that those
can be reassigned (KIP-429). One step runs at a time, and events that arrive meanwhile are handled next.
"""

from __future__ import annotations

from typing import Dict, List, Optional, Sequence, Tuple, TypeVar

from ..._errors import GofkaError, IllegalStateError
from ..._log import get_logger
from ..._protocol.heartbeat import HeartbeatRequest
from ..._protocol.join_group import JoinGroupRequest, JoinGroupResponse
from ..._protocol.leave_group import LeaveGroupRequest
from ..._protocol.sync_group import SyncGroupRequest
from ...errors import for_code
from ...records import TopicPartition
from .. import codes
from ..message import Message, Request
from ..tasks import Signal, Task
from .assignors.assignor import Assignor, LastAssignment
from .consumer_protocol import CONSUMER, read_assignment, subscription_bytes
from .coordinator import CoordinatorLink
from .leader import GroupLeader
from .membership import LOST, NO_GENERATION, REVOKED, GroupOptions, Identity, Owner, split

log = get_logger("gofka.group")
R = TypeVar("R", bound=Message)

#: Added to the rebalance timeout for join and sync requests.
_ANSWER_WITHIN_S = 5.0
_LEAVE_WITHIN_S = 5.0
_RETRIABLE = codes.COORDINATOR_BUSY | {codes.REBALANCE_IN_PROGRESS}


class ClassicMembership:
    def __init__(
        self, link: CoordinatorLink, options: GroupOptions, assignors: Sequence[Assignor], owner: Owner
    ) -> None:
        self._link = link
        self._engine = link.client.engine
        self._options = options
        self._assignors = assignors
        self._owner = owner
        self._is_cooperative = all(each.is_cooperative for each in assignors)
        self._leader = GroupLeader(link.client, assignors)
        self.identity = Identity("", NO_GENERATION, options.instance_id)
        #: A dict used as an ordered set.
        self._owned: Dict[TopicPartition, None] = {}
        #: Assignment of the last completed generation. Kept after its partitions are revoked.
        self._last: Optional[LastAssignment] = None
        #: Assignment from the last sync, until it has been applied.
        self._assigned: Optional[List[TopicPartition]] = None
        self._rejoin_reason: Optional[str] = None
        self._is_expelled = False
        self._is_suspended = False
        self.is_over = False
        self._is_busy = False
        self._joined_topics: List[str] = []
        self._changed = Signal(self._engine)
        self._backoff = link.client.backoff()
        self._main: Optional[Task[None]] = None
        self._heartbeat_task: Optional[Task[None]] = None
        #: The running join or sync. Canceled if the application stops polling.
        self._step: Optional[Task[None]] = None
        self.rebalances = 0

    # Called by the consumer.

    @property
    def is_settled(self) -> bool:
        return (
            self.identity.generation_id != NO_GENERATION
            and self._assigned is None
            and self._rejoin_reason is None
            and not self._is_expelled
            and not self._is_busy
        )

    @property
    def watched_topics(self) -> Sequence[str]:
        return self._leader.topics

    def start(self) -> None:
        self._rejoin_reason = ""
        self._main = self._engine.daemon(self._run(), "classic group member")

    def refreshed(self) -> None:
        if self.identity.generation_id != NO_GENERATION:
            if self._owner.subscribed() != self._joined_topics:
                self._rejoin("subscription changed")
            elif self._leader.saw_change():
                self._rejoin("topic partitions changed")
        self._changed.set()

    def commit_refused(self, code: int, by: Identity) -> None:
        # Ignore this during a join: its response is more current, and the commit may be from an old
        # generation.
        if by.generation_id != self.identity.generation_id or self._step or self.is_over:
            return
        if code == codes.REBALANCE_IN_PROGRESS:
            self._rejoin("the group is rebalancing")
        elif code in codes.EXPELLED or code == codes.FENCED_INSTANCE_ID:
            self._member_refused(code)

    def suspend(self) -> None:
        if self._is_suspended or self.is_over:
            return
        self._is_suspended = True
        if self._step is not None:
            self._step.cancel()
        identity = self.identity
        self._expel("the application did not poll within max_poll_interval_ms", "")
        self._engine.daemon(self._send_leave(identity, "poll timeout"), "leave group")

    def resume(self) -> None:
        if self._is_suspended:
            self._is_suspended = False
            self._rejoin("")

    def expelled(self) -> bool:
        return self.identity.generation_id == NO_GENERATION

    async def leave(self) -> None:
        identity = self.identity
        was_over = self.is_over
        self._end()
        if self._main is not None:
            self._main.cancel()
        if self._step is not None:
            self._step.cancel()
        if not was_over:
            await self._send_leave(identity, "the consumer is closed")

    # The main loop.

    def _rejoin(self, reason: str) -> None:
        if self._rejoin_reason is None:
            self._rejoin_reason = reason
        self._changed.set()

    async def _run(self) -> None:
        while not self.is_over:
            self._is_busy = True
            try:
                did_something = await self._advance()
            except GofkaError as error:
                return self._fail(error)
            except Exception as error:
                # A custom assignor may raise anything.
                wrapped = IllegalStateError(f"assigning partitions in group {self._options.group_id} raised {error!r}")
                wrapped.__cause__ = error
                return self._fail(wrapped)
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
        elif self._assigned is not None:
            await self._take_over(self._assigned)
        elif self._rejoin_reason is not None and self._owner.subscribed():
            subscribed = set(self._owner.subscribed())
            to_give_up = [
                each
                for each in self._owned
                if not self._is_cooperative or each.topic not in subscribed
            ]
            if to_give_up:
                await self._release(to_give_up, REVOKED)
            else:
                await self._join_as_step()
        else:
            return False
        return True

    async def _release(self, partitions: List[TopicPartition], kind: str) -> None:
        await self._owner.release(partitions, kind)
        for partition in partitions:
            self._owned.pop(partition, None)

    async def _take_over(self, assigned: List[TopicPartition]) -> None:
        taken, added = split(list(self._owned), assigned)
        if taken:
            # The leader can't reassign these until this member rejoins without them.
            self._rejoin("partitions were revoked")
            return await self._release(taken, REVOKED)
        self._assigned = None
        for partition in added:
            self._owned[partition] = None
        await self._owner.grant(added)

    # Join and sync.

    async def _join_as_step(self) -> None:
        """Run the join in its own task so that it can be canceled."""
        step = self._step = self._engine.spawn(self._join(), "join group")
        ended = self._engine.promise()
        step.on_done(lambda _: ended.resolve(None))
        await ended
        self._step = None
        error = step.error
        if isinstance(error, GofkaError) and codes.is_retriable(error, self._link.client):
            log.info("group %s: retrying the join: %s", self._options.group_id, error)
            self._rejoin("no response from the coordinator")
            await self._engine.sleep(self._backoff.next())
        elif isinstance(error, Exception):
            raise error

    async def _join(self) -> None:
        options = self._options
        self._stop_heartbeats()
        self._joined_topics = list(self._owner.subscribed())
        reason, member_id = self._rejoin_reason, self.identity.member_id
        # Clear the reason before sending, so that any later event triggers another join.
        self._rejoin_reason = None
        try:
            answer = await self._ask(
                JoinGroupRequest(
                    group_id=options.group_id,
                    session_timeout_ms=int(options.session_timeout_s * 1000),
                    rebalance_timeout_ms=int(options.rebalance_timeout_s * 1000),
                    member_id=member_id,
                    group_instance_id=options.instance_id,
                    protocol_type=CONSUMER,
                    protocols=[
                        JoinGroupRequest.Protocol(each.name, self._metadata_for(each))
                        for each in self._assignors
                    ],
                    reason=reason or None,
                )
            )
        except BaseException:
            self._rejoin("")
            raise
        if answer.error_code == codes.MEMBER_ID_REQUIRED:
            self.identity = self.identity._replace(member_id=answer.member_id)
            return self._rejoin("")
        if answer.error_code:
            self._rejoin(reason or "")
            return await self._refused(answer.error_code)
        self.identity = Identity(answer.member_id, answer.generation_id, options.instance_id)
        try:
            await self._sync(answer)
        except BaseException:
            self._rejoin("no response to the sync")
            raise

    def _metadata_for(self, assignor: Assignor) -> bytes:
        owned = list(self._owned)
        generation_id = NO_GENERATION
        if owned and self._last is not None:
            generation_id = self._last.generation_id
        user_data = assignor.user_data(self._last)
        return subscription_bytes(
            self._joined_topics, owned, generation_id, user_data, self._options.rack
        )

    async def _sync(self, joined: JoinGroupResponse) -> None:
        assignments: List[Tuple[str, bytes]] = []
        if joined.leader == joined.member_id:
            assignments = await self._leader.lead(joined)
        else:
            self._leader.resign()
        answer = await self._ask(
            SyncGroupRequest(
                group_id=self._options.group_id,
                generation_id=joined.generation_id,
                member_id=joined.member_id,
                group_instance_id=self._options.instance_id,
                protocol_type=CONSUMER,
                protocol_name=joined.protocol_name,
                assignments=[SyncGroupRequest.Assignment(*each) for each in assignments],
            )
        )
        if answer.error_code:
            self._rejoin("the sync was rejected")
            return await self._refused(answer.error_code)
        partitions = read_assignment(answer.assignment)
        self._backoff.reset()
        self.rebalances += 1
        self._last = LastAssignment(partitions, joined.generation_id)
        self._assigned = partitions
        if self._owner.subscribed() != self._joined_topics:
            self._rejoin("subscription changed")
        self._start_heartbeats()

    async def _ask(self, request: Request[R]) -> R:
        timeout_s = self._options.rebalance_timeout_s + _ANSWER_WITHIN_S
        return await self._link.ask(request, timeout_s=timeout_s, lane="join")

    # Heartbeats.

    def _start_heartbeats(self) -> None:
        self._stop_heartbeats()
        self._heartbeat_task = self._engine.daemon(self._send_heartbeats(), "heartbeats")

    def _stop_heartbeats(self) -> None:
        if self._heartbeat_task is not None:
            self._heartbeat_task.cancel()
        self._heartbeat_task = None

    async def _send_heartbeats(self) -> None:
        options = self._options
        delay_s = options.heartbeat_interval_s
        backoff = self._link.client.backoff()
        while True:
            await self._engine.sleep(delay_s)
            member_id, generation_id, instance_id = self.identity
            request = HeartbeatRequest(options.group_id, generation_id, member_id, instance_id)
            try:
                # A response after the session timeout would be useless.
                answer = await self._link.ask(request, timeout_s=options.session_timeout_s)
            except GofkaError as error:
                log.info("group %s: heartbeat failed: %s", options.group_id, error)
                # Cap the backoff at the heartbeat interval, because the session timer keeps running.
                delay_s = min(backoff.next(), options.heartbeat_interval_s)
                continue
            delay_s = options.heartbeat_interval_s
            backoff.reset()
            code = answer.error_code
            if code:
                self._link.check_moved(code)
                if code == codes.REBALANCE_IN_PROGRESS:
                    self._rejoin("the group is rebalancing")
                else:
                    self._member_refused(code)

    # Errors and leaving.

    async def _refused(self, code: int) -> None:
        """Handle an error from a join or sync."""
        self._link.check_moved(code)
        if code in _RETRIABLE:
            await self._engine.sleep(self._backoff.next())
        else:
            self._member_refused(code)

    def _member_refused(self, code: int) -> None:
        if code == codes.ILLEGAL_GENERATION:
            self._expel("illegal generation", self.identity.member_id)
        elif code in codes.EXPELLED:
            self._expel("unknown member", "")
        elif code not in _RETRIABLE:
            self._fail(for_code(code, f"the coordinator of group {self._options.group_id} rejected this member"))

    def _expel(self, reason: str, member_id: str) -> None:
        """Handle removal from the group. The member's partitions may already be reassigned."""
        self._stop_heartbeats()
        self._leader.resign()
        self.identity = Identity(member_id, NO_GENERATION, self._options.instance_id)
        self._assigned = None
        self._is_expelled = True
        log.info("group %s: no longer a member: %s", self._options.group_id, reason)
        self._rejoin(reason)

    def _fail(self, error: GofkaError) -> None:
        self._end()
        self._owner.group_failed(error)

    def _end(self) -> None:
        self.is_over = True
        self._is_busy = False
        self._stop_heartbeats()
        self.identity = self.identity._replace(generation_id=NO_GENERATION)
        self._changed.set()

    async def _send_leave(self, identity: Identity, reason: str) -> None:
        """Send LeaveGroup. Static members don't, so they keep their partitions until they return (KIP-345)."""
        if not identity.member_id or identity.instance_id is not None:
            return
        member = LeaveGroupRequest.Member(identity.member_id, None, reason)
        request = LeaveGroupRequest(self._options.group_id, identity.member_id, [member])
        try:
            if await self._link.version(LeaveGroupRequest) < 3:
                request = LeaveGroupRequest(self._options.group_id, identity.member_id)
            else:
                request.member_id = ""
            await self._link.ask(request, timeout_s=_LEAVE_WITHIN_S)
        except GofkaError as error:
            log.info("group %s: failed to leave: %s", self._options.group_id, error)
