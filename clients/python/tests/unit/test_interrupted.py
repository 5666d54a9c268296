"""Calls that are interrupted by Ctrl-C, task cancellation or a rebalance."""

import pytest
from readers import Reader
from test_sender import Rig

from gofka import OffsetAndMetadata, TopicPartition
from gofka._core.tasks import Cancelled

WAYS = [
    {"partition_assignment_strategy": ["range"]},
    {"partition_assignment_strategy": ["cooperative-sticky"]},
    {"group_protocol": "consumer"},
]


@pytest.mark.parametrize("way", WAYS)
def test_listener_is_called_even_if_the_previous_poll_was_canceled(way):
    reader = Reader(group_id="g", **way)
    reader.cluster.fill("t", 0, 3)
    reader.subscribe("t")
    reader.poll_until(lambda: len(reader.read) == 3)
    core, engine = reader.core, reader.world.engine
    reader.cluster.members.clear()
    reader.world.run_until(lambda: core._gates.first(), 60)
    # Simulates a timeout in asyncio.wait_for(consumer.poll(...), ...).
    polling = engine.spawn(core.next_gate())
    engine.run(engine.now)
    polling.cancel()
    engine.run(engine.now)
    reader.cluster.fill("t", 0, 3)
    reader.poll_until(lambda: reader.offsets(0)[-1] == 5, 60)
    assert reader.calls[-2:] == [("lost", 3), ("assigned", 3)]
    reader.close()


def test_canceled_commit_does_not_abort_the_rebalance():
    reader = Reader(group_id="g", partition_assignment_strategy=["range"], auto_commit_interval_ms=10**6)
    reader.cluster.fill("t", 0, 3)
    reader.subscribe("t")
    reader.poll_until(lambda: len(reader.read) == 3)
    core, engine = reader.core, reader.world.engine
    reader.cluster.code = lambda api: "REBALANCE_IN_PROGRESS" if api == "Heartbeat" else None
    reader.world.run_until(lambda: core._gates.first(), 60)
    polling = engine.spawn(core.next_gate())
    engine.run(engine.now)
    assert not polling.done
    polling.cancel()
    engine.run(engine.now)
    assert isinstance(polling.error, Cancelled)
    reader.cluster.code = lambda api: None
    reader.poll_until(lambda: reader.calls[-2:] == [("revoked", 3), ("assigned", 3)], 60)
    assert reader.cluster.committed["t", 0] == 3
    reader.close()


def test_listener_can_ask_for_positions():
    reader = Reader(group_id="g")
    reader.cluster.fill("t", 0, 3)
    reader.cluster.committed["t", 0] = 2
    reader.subscribe("t")
    core = reader.core
    reader.world.run_until(lambda: core.attention, 60)
    gate = reader.world.run(core.next_gate())
    assert gate.kind == "assigned"
    assert [reader.world.run(core.position(tp, 5.0)) for tp in gate.partitions] == [2, 0, 0]
    core.gate_passed(gate)
    reader.poll_until(lambda: reader.offsets(0) == [2])
    reader.close()


def test_ignores_a_fetch_response_from_before_a_rebalance():
    reader = Reader(group_id="g", heartbeat_interval_ms=200, topics={"t": 1}, **WAYS[0])
    cluster, core, leader = reader.cluster, reader.core, reader.cluster.brokers[1]
    cluster.fill("t", 0, 3)
    own, answer, late = cluster.fetch, leader._answer, []

    def fetch(broker, request, version):
        if not late and any(each.fetch_offset == 3 for topic in request.topics for each in topic.partitions):
            # A long poll at the end of the log. More records arrive during the rebalance.
            late.append(len(leader.asked))
            cluster.fill("t", 0, 3)
        return own(broker, request, version)

    def answer_late(wire, data):
        if late and late[0] == len(leader.asked) and leader.asked[-1] == "Fetch":
            late[0] = -1
            wire.later(lambda: answer(wire, data), 5.0)
        else:
            answer(wire, data)

    cluster.overrides["Fetch"], leader._answer = fetch, answer_late
    take = core.take
    core.take = lambda most: take(1)
    reader.subscribe("t")
    reader.poll_until(lambda: reader.read)
    reader.world.run_until(lambda: late, 3)
    cluster.code = lambda api: "REBALANCE_IN_PROGRESS" if api == "Heartbeat" else None
    reader.world.run_until(lambda: core.attention, 3)
    cluster.code = lambda api: None
    reader.poll_until(lambda: reader.offsets(0)[-1] == 5)
    assert reader.calls == [("assigned", 1), ("revoked", 1), ("assigned", 1)]
    assert reader.offsets(0) == [0, 1, 2, 3, 4, 5]
    reader.close()


def test_ctrl_c_during_decoding_loses_no_records():
    """A notebook reuses the consumer afterward, and elsewhere close() commits its positions."""
    reader = Reader(group_id="g", value_deserializer=lambda value: stop(value), topics={"t": 2})
    for partition in range(2):
        reader.cluster.fill("t", partition, 20)
    pressed = iter([0] * 9 + [1] + [0] * 11 + [1])

    def stop(value):
        if next(pressed, 0):
            raise KeyboardInterrupt
        return value

    interrupted = 0
    reader.subscribe("t")
    while len(reader.read) < 40:
        try:
            reader.poll(1)
        except KeyboardInterrupt:
            interrupted += 1
            reader.core.rewind()
        # These are the positions that a commit would store.
        assert all((each.position or 0) == len(reader.offsets(each.partition)) for each in reader.core.order)
    assert interrupted == 2
    assert [reader.offsets(p) for p in range(2)] == [list(range(20))] * 2
    reader.close()


def test_canceling_a_queued_commit_unblocks_the_next():
    reader = Reader(group_id="g", enable_auto_commit=False)
    reader.assign(0)
    core, engine = reader.core, reader.world.engine
    first, second, third = [
        engine.spawn(core.commit({TopicPartition("t", 0): OffsetAndMetadata(offset)}, 30.0)) for offset in (1, 2, 3)
    ]
    engine.run(engine.now)
    second.cancel()
    reader.world.run_until(lambda: third.done, 60)
    assert first.done and [offset for _, _, offset in reader.cluster.commits] == [1, 3]
    reader.close()


@pytest.mark.parametrize("way", WAYS)
def test_close_does_not_wait_long_for_unresponsive_brokers(way):
    reader = Reader(group_id="g", **way)
    reader.cluster.fill("t", 0, 3)
    reader.subscribe("t")
    reader.poll_until(lambda: len(reader.read) == 3)
    reader.cluster.trouble = lambda *_: "silence"
    for broker in reader.cluster.brokers.values():
        for wire in list(broker.wires):
            wire.end(None)
    began = reader.world.engine.now
    reader.close()
    assert reader.world.engine.now - began <= 10


class InterruptingHeaders(list):
    """Headers that run a callback when they're read, simulating a signal handler or finalizer."""

    def __init__(self, then):
        super().__init__([("name", b"value")])
        self.then = then

    def __iter__(self):
        then, self.then = self.then, lambda: None
        then()
        return super().__iter__()


def test_send_can_be_reentered_while_a_record_is_being_appended():
    rig = Rig(topics={"t": 1})
    rig.learn()
    accumulator = rig.core.accumulator
    part = accumulator.part("t", 0)
    rig.send(0, 0)
    with accumulator.lock:
        assert accumulator.try_append(part, 1_000, None, b"2", InterruptingHeaders(lambda: rig.send(1, 0)))
    rig.flush()
    assert rig.logs() == [[0, 1, 2]] and accumulator.used == 0


def test_interrupted_send_leaves_no_empty_batch():
    rig = Rig(topics={"t": 1})
    rig.learn()
    accumulator = rig.core.accumulator
    part = accumulator.part("t", 0)
    with pytest.raises(KeyboardInterrupt), accumulator.lock:
        accumulator.try_append(part, 1_000, None, b"0", InterruptingHeaders(press))
    rig.flush()
    rig.send(1, 0)
    rig.flush()
    assert rig.logs() == [[1]] and not accumulator.incomplete and rig.world.engine.now < 10


def press():
    raise KeyboardInterrupt
