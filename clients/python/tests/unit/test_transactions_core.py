"""Transactions in the simulated world, with injected coordinator errors."""

import importlib

import pytest

from gofka import OffsetAndMetadata, TopicPartition, errors
from gofka.records import ConsumerGroupMetadata
from gofka._protocol.registry import HOMES
from test_sender import Rig
from world import CODES


def response(api):
    name = f"{api}Response"
    return getattr(importlib.import_module(f"gofka._protocol.{HOMES[name]}"), name)


class Coordinator:
    """A coordinator shared by all brokers. `answers` lists the errors still to return for each API."""

    def __init__(self, rig):
        self.rig = rig
        self.answers = {}
        self.calls = []
        self.epoch = -1
        rig.cluster.overrides = {
            "FindCoordinator": self.find,
            "InitProducerId": self.init,
            "AddPartitionsToTxn": self.add,
            "AddOffsetsToTxn": self.plain("AddOffsetsToTxn"),
            "EndTxn": self.plain("EndTxn"),
            "TxnOffsetCommit": self.commit_offsets,
        }

    def code(self, api):
        left = self.answers.get(api, [])
        return CODES[left.pop(0)] if left else 0

    def find(self, broker, request, version):
        cls = response("FindCoordinator")
        key = request.coordinator_keys[0]
        code = self.code("FindCoordinator")
        return cls(coordinators=[cls.Coordinator(key, 2, "broker", 2, code)])

    def init(self, broker, request, version):
        code = self.code("InitProducerId")
        self.calls.append("init")
        if not code:
            self.epoch += 1
        return response("InitProducerId")(0, code, 500, self.epoch)

    def add(self, broker, request, version):
        cls = response("AddPartitionsToTxn")
        by_topic = cls.ResultsByTopicV3AndBelow
        code = self.code("AddPartitionsToTxn")
        self.calls.append("add")
        return cls(results_by_topic_v3_and_below=[
            by_topic(topic.name, [by_topic.ResultsByPartition(i, code) for i in topic.partitions])
            for topic in request.v3_and_below_topics
        ])

    def plain(self, api):
        def answer(broker, request, version):
            if api == "EndTxn":
                self.calls.append("commit" if request.committed else "abort")
            else:
                self.calls.append("offsets")
            return response(api)(0, self.code(api))

        return answer

    def commit_offsets(self, broker, request, version):
        cls = response("TxnOffsetCommit")
        code = self.code("TxnOffsetCommit")
        self.calls.append(("group", request.group_id, request.member_id))
        return cls(0, [
            cls.Topic(topic.name, [
                cls.Topic.Partition(part.partition_index, code) for part in topic.partitions
            ])
            for topic in request.topics
        ])


class World:
    def __init__(self, **options):
        self.rig = Rig(topics={"t": 2}, transactional_id="x", max_block_ms=5_000, **options)
        self.coordinator = Coordinator(self.rig)
        self.transactions = self.rig.core.transactions
        self.rig.learn()
        self.run = self.rig.world.run

    def begin(self):
        if self.transactions.state == "new":
            self.run(self.transactions.init())
        self.transactions.begin()

    def send(self, number, partition=0):
        self.transactions.check_sending()
        assert self.rig.send(number, partition)


@pytest.fixture
def world():
    return World()


def test_adds_partitions_before_sending_records(world):
    world.begin()
    world.send(0, 0)
    world.send(1, 1)
    world.run(world.transactions.commit())
    assert world.coordinator.calls == ["init", "add", "commit"]
    world.rig.check()
    world.begin()
    world.send(2, 0)
    world.run(world.transactions.commit())
    assert world.coordinator.calls[3:] == ["add", "commit"]
    assert world.rig.logs()[0] == [0, 2]


def test_empty_transaction_sends_no_requests(world):
    world.begin()
    world.run(world.transactions.commit())
    world.begin()
    world.run(world.transactions.abort())
    assert world.coordinator.calls == ["init"]


@pytest.mark.parametrize("api", ["FindCoordinator", "InitProducerId", "AddPartitionsToTxn", "EndTxn"])
@pytest.mark.parametrize(
    "trouble", ["COORDINATOR_NOT_AVAILABLE", "NOT_COORDINATOR", "COORDINATOR_LOAD_IN_PROGRESS"]
)
def test_retries_retriable_errors(world, api, trouble):
    world.coordinator.answers = {api: [trouble, trouble]}
    world.begin()
    world.send(0)
    world.run(world.transactions.commit())
    world.rig.check()


def test_waits_for_the_previous_transaction_to_finish(world):
    world.coordinator.answers = {
        "InitProducerId": ["CONCURRENT_TRANSACTIONS"] * 3,
        "AddPartitionsToTxn": ["CONCURRENT_TRANSACTIONS"] * 2,
    }
    world.begin()
    world.send(0)
    world.run(world.transactions.commit())
    assert world.coordinator.calls == ["init"] * 4 + ["add"] * 3 + ["commit"]


def test_authorization_error_fails_the_transaction(world):
    world.coordinator.answers = {"AddPartitionsToTxn": ["TOPIC_AUTHORIZATION_FAILED"]}
    world.begin()
    world.send(0)
    with pytest.raises(errors.TopicAuthorizationFailedError):
        world.run(world.transactions.commit())
    assert isinstance(world.rig.results[0], errors.TopicAuthorizationFailedError)
    with pytest.raises(errors.TopicAuthorizationFailedError):
        world.send(1)
    world.run(world.transactions.abort())
    world.begin()
    world.send(2)
    world.run(world.transactions.commit())
    assert world.rig.logs()[0] == [2]


@pytest.mark.parametrize("api", ["AddPartitionsToTxn", "EndTxn"])
def test_fenced_producer_rejects_all_calls(world, api):
    world.coordinator.answers = {api: ["PRODUCER_FENCED"]}
    world.begin()
    world.send(0)
    with pytest.raises(errors.ProducerFencedError):
        world.run(world.transactions.commit())
    for call in (world.transactions.begin, world.transactions.check_sending):
        with pytest.raises(errors.ProducerFencedError):
            call()
    with pytest.raises(errors.ProducerFencedError):
        world.run(world.transactions.abort())


def test_produce_error_can_fence_the_producer(world):
    world.begin()
    world.rig.cluster.trouble = lambda api, _: (
        "INVALID_PRODUCER_EPOCH" if api == "Produce" else None
    )
    world.send(0)
    with pytest.raises(errors.InvalidProducerEpochError) as caught:
        world.run(world.transactions.commit())
    assert caught.value.fatal


def test_abort_drops_unsent_records_and_bumps_the_epoch_after_a_failure(world):
    world.begin()
    world.send(0)
    world.run(world.rig.core.sender.flush())
    world.rig.cluster.trouble = lambda api, _: "INVALID_RECORD" if api == "Produce" else None
    world.send(1)
    world.run(world.rig.core.sender.flush())
    assert world.transactions.state == "abortable"
    world.rig.cluster.trouble = lambda api, _: None
    world.run(world.transactions.abort())
    assert world.coordinator.calls == ["init", "add", "abort", "init"]
    world.begin()
    world.send(2)
    world.run(world.transactions.commit())
    assert world.rig.logs()[0] == [0, 2]


def test_abort_fails_queued_records():
    world = World(linger_ms=60_000)
    world.begin()
    world.send(0)
    world.run(world.transactions.abort())
    assert isinstance(world.rig.results[0], errors.TransactionAbortedError)
    assert world.coordinator.calls == ["init"]


def test_timed_out_commit_can_be_retried(world):
    world.begin()
    world.send(0)
    silent = {"on": True}
    world.rig.cluster.trouble = lambda api, _: (
        "cut after" if api == "EndTxn" and silent["on"] else None
    )
    with pytest.raises(errors.ClientTimeoutError):
        world.run(world.transactions.commit())
    with pytest.raises(errors.IllegalStateError, match="commit_transaction"):
        world.send(1)
    with pytest.raises(errors.IllegalStateError):
        world.run(world.transactions.abort())
    silent["on"] = False
    world.run(world.transactions.commit())
    assert set(world.coordinator.calls[2:]) == {"commit"}
    world.begin()


def test_sends_offsets_to_the_transaction(world):
    offsets = {TopicPartition("t", 0): OffsetAndMetadata(5, "m", 1)}
    group = ConsumerGroupMetadata("g", 3, "member")
    with pytest.raises(errors.IllegalStateError, match="init_transactions"):
        world.run(world.transactions.send_offsets(offsets, group))
    world.begin()
    world.run(world.transactions.send_offsets({}, group))
    world.coordinator.answers = {"TxnOffsetCommit": ["COORDINATOR_LOAD_IN_PROGRESS"]}
    world.run(world.transactions.send_offsets(offsets, group))
    world.run(world.transactions.commit())
    commit = ("group", "g", "member")
    assert world.coordinator.calls == ["init", "offsets", commit, commit, "commit"]
    world.begin()
    world.coordinator.answers = {"TxnOffsetCommit": ["ILLEGAL_GENERATION"]}
    with pytest.raises(errors.IllegalGenerationError):
        world.run(world.transactions.send_offsets(offsets, group))
    assert world.transactions.state == "abortable"
    world.run(world.transactions.abort())


def test_fails_fast_on_a_broker_without_transactions(world):
    for broker in world.rig.cluster.brokers.values():
        broker.versions = {24: (0, -1)}
        for wire in list(broker.wires):
            wire.end(None)
    start = world.rig.world.engine.now
    with pytest.raises(errors.UnsupportedVersionError):
        world.run(world.transactions.init())
    assert world.rig.world.engine.now - start < 1


def test_times_out_without_a_coordinator_after_max_block_ms(world):
    world.coordinator.answers = {"FindCoordinator": ["COORDINATOR_NOT_AVAILABLE"] * 1_000}
    start = world.rig.world.engine.now
    with pytest.raises(errors.ClientTimeoutError) as caught:
        world.run(world.transactions.init())
    assert isinstance(caught.value.__cause__, errors.CoordinatorNotAvailableError)
    assert 5 <= world.rig.world.engine.now - start < 6


def test_fencing_fails_the_records_of_many_partitions():
    rig = Rig(topics={"t": 600}, transactional_id="x")
    coordinator, transactions = Coordinator(rig), rig.core.transactions
    rig.learn()
    rig.world.run(transactions.init())
    transactions.begin()
    coordinator.answers["AddPartitionsToTxn"] = ["PRODUCER_FENCED"]
    for partition in range(600):
        assert rig.send(partition, partition)
    with pytest.raises(errors.ProducerFencedError):
        rig.world.run(transactions.commit())
    assert len(rig.results) == 600 and not rig.core.accumulator.incomplete
    assert {type(error) for error in rig.results.values()} == {errors.ProducerFencedError}


def test_canceled_commit_can_only_be_retried(world):
    """After an asyncio.wait_for timeout or Ctrl-C, the coordinator may have committed."""
    world.begin()
    world.send(0)
    engine = world.rig.world.engine
    committing = engine.spawn(world.transactions.commit())
    world.rig.world.run_until(lambda: "commit" in world.coordinator.calls)
    committing.cancel()
    engine.run(engine.now)
    assert world.transactions.state == "unsure"
    world.run(world.transactions.commit())
    assert world.coordinator.calls == ["init", "add", "commit", "commit"]


def test_commit_canceled_before_end_txn_can_be_aborted(world):
    world.begin()
    world.send(0)
    engine = world.rig.world.engine
    committing = engine.spawn(world.transactions.commit())
    engine.run(engine.now)
    committing.cancel()
    engine.run(engine.now)
    world.run(world.transactions.abort())
    assert "commit" not in world.coordinator.calls
    world.begin()
    world.send(1)
    world.run(world.transactions.commit())


def test_traceback_does_not_grow_when_an_error_is_raised_repeatedly(world):
    world.begin()
    world.coordinator.answers["AddPartitionsToTxn"] = ["PRODUCER_FENCED"]
    world.send(0)
    lengths = []
    for use in [lambda: world.run(world.transactions.commit()), world.transactions.check_sending] * 10:
        with pytest.raises(errors.ProducerFencedError) as caught:
            use()
        lengths.append(len(caught.traceback))
    assert lengths[-2:] == lengths[2:4]


@pytest.mark.parametrize("is_silent", [False, True])
def test_close_aborts_the_open_transaction(world, is_silent):
    """Otherwise read_committed consumers would wait for transaction_timeout_ms."""
    world.begin()
    world.send(0)
    world.rig.flush()
    if is_silent:
        world.rig.cluster.trouble = lambda *_: "silence"
    began = world.rig.world.engine.now
    world.run(world.rig.core.close(None))
    assert world.rig.world.engine.now - began < 10
    assert world.coordinator.calls == ["init", "add", "abort"]
