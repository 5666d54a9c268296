"""The producer's core under faults. Every acknowledged record is written once and in order."""

import gzip
from datetime import datetime

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from gofka import errors
from gofka._core import sender
from gofka._core.producer import ProducerCore
from world import Cluster, World

RETRIED = ["NOT_LEADER_OR_FOLLOWER", "REQUEST_TIMED_OUT", "NOT_ENOUGH_REPLICAS", "CORRUPT_MESSAGE"]


class Rig:
    def __init__(self, seed=0, topics=None, brokers=2, **options):
        self.world = World(seed)
        self.cluster = Cluster(self.world, brokers, topics)
        options.setdefault("bootstrap_servers", "one:1")
        self.core = ProducerCore(self.world, options, self.wake)
        self.core.accumulator.now = lambda: self.world.engine.now
        self.sent = {}
        self.results = {}

    def wake(self):
        self.world.engine.call_soon(self.core.sender.wake)

    def learn(self, topic="t"):
        self.world.run(self.core.client.cluster.topic(topic, 60))

    def send(self, number, partition, value=None):
        accumulator = self.core.accumulator
        part = accumulator.part("t", partition)
        value = str(number).encode() if value is None else value
        batch = accumulator.try_append(part, 1_000 + number, None, value, None)
        if batch is None:
            return False
        if batch.callbacks is None:
            batch.callbacks = []
        index = batch.count - 1
        batch.callbacks.append((index, lambda error, metadata: self.events(number, error, metadata)))
        self.sent[number] = partition
        return True

    def events(self, number, error, metadata):
        assert number not in self.results, "the delivery callback ran twice"
        self.results[number] = error if error is not None else metadata

    def flush(self):
        self.world.run(self.core.sender.flush())

    def logs(self):
        return [[int(value) for value in part.values] for part in self.cluster.topics["t"]]

    def check(self):
        """Assert that every record was written once, in order, and where its metadata says."""
        logs = self.logs()
        for partition, log in enumerate(logs):
            assert log == [number for number, where in self.sent.items() if where == partition]
        for number, partition in self.sent.items():
            metadata = self.results[number]
            assert not isinstance(metadata, errors.GofkaError), metadata
            assert (metadata.partition, metadata.timestamp) == (partition, 1_000 + number)
            assert logs[partition][metadata.offset] == number
        assert self.core.accumulator.used == 0 and not self.core.accumulator.incomplete


# These seeds retry a written batch with more batches queued after it than the broker remembers.
@example(113, 0.1, False)
@example(83, 0.3, False)
@settings(max_examples=60, deadline=None)
@given(st.integers(0, 2**32), st.sampled_from([0.02, 0.1, 0.3]), st.booleans())
def test_delivers_once_and_in_order_despite_faults(seed, rate, moves):
    rig = Rig(seed, batch_size=200, linger_ms=2, request_timeout_ms=2_000, max_request_size=2_500)
    rig.learn()
    random = rig.world.random

    def trouble(api, broker):
        if api != "Produce":
            return "cut before" if random.random() < rate / 4 else None
        if moves and random.random() < rate / 2:
            rig.cluster.leader_moves()
        if random.random() >= rate:
            return None
        return random.choice(["cut before", "cut after", "cut after", "silence", *RETRIED])

    rig.cluster.trouble = trouble
    number = 0
    for _ in range(30):
        for _ in range(random.randrange(40)):
            assert rig.send(number, random.randrange(3))
            number += 1
        pause = rig.world.engine.now + random.random() * 0.05
        rig.world.run_until(lambda: rig.world.engine.now >= pause or not rig.core.accumulator.active)
    rig.flush()
    rig.check()


def test_batches_grow_while_requests_are_in_flight():
    rig = Rig(topics={"t": 1}, batch_size=100, max_in_flight_requests_per_connection=1)
    rig.learn()
    for number in range(50):
        rig.send(number, 0)
        rig.world.engine.run(rig.world.engine.now)
    for number in range(50, 2_000):
        rig.send(number, 0)
    rig.flush()
    rig.check()
    assert rig.core.client.metrics["produce_requests"] <= 4


def test_splits_batches_that_are_too_large():
    rig = Rig(topics={"t": 1})
    rig.learn()
    for broker in rig.cluster.brokers.values():
        broker.size_max = 500
    for number in range(300):
        rig.send(number, 0)
    rig.flush()
    rig.check()


def test_oversized_record_fails_alone():
    rig = Rig(topics={"t": 1})
    rig.learn()
    for broker in rig.cluster.brokers.values():
        broker.size_max = 500
    for number in range(100):
        rig.send(number, 0, b"1" * 900 if number == 50 else None)
    rig.flush()
    assert isinstance(rig.results[50], errors.MessageTooLargeError)
    others = [number for number in range(100) if number != 50]
    failed = [number for number in others if isinstance(rig.results[number], errors.GofkaError)]
    assert not failed
    assert rig.logs()[0] == others


def test_flush_skips_the_linger_time():
    rig = Rig(topics={"t": 1}, linger_ms=5_000)
    rig.learn()
    rig.world.run(rig.core.client.cluster.refresh())
    start = rig.world.engine.now
    rig.send(0, 0)
    rig.world.run_until(lambda: 0 in rig.results)
    assert 5 <= rig.world.engine.now - start < 5.5
    rig.send(1, 0)
    start = rig.world.engine.now
    rig.flush()
    assert rig.world.engine.now - start < 1
    rig.check()


def test_later_records_are_delivered_after_a_delivery_timeout():
    rig = Rig(topics={"t": 1}, delivery_timeout_ms=3_000, request_timeout_ms=1_000)
    rig.learn()
    rig.send(0, 0)
    rig.flush()
    silent = {"on": True}
    rig.cluster.trouble = lambda api, _: "silence" if api == "Produce" and silent["on"] else None
    start = rig.world.engine.now
    rig.send(1, 0)
    rig.world.run_until(lambda: 1 in rig.results)
    assert 3 <= rig.world.engine.now - start < 3.5
    error = rig.results[1]
    assert isinstance(error, errors.DeliveryTimeoutError) and isinstance(error, TimeoutError)
    assert isinstance(error.__cause__, errors.GofkaError)
    silent["on"] = False
    rig.send(2, 0)
    rig.flush()
    assert rig.results[2].offset >= 1
    # The record that timed out may still have reached the broker.
    assert rig.logs()[0] in ([0, 1, 2], [0, 2])


def test_frees_memory_after_delivery():
    rig = Rig(topics={"t": 1}, buffer_memory=10_000)
    rig.learn()
    number = 0
    while rig.send(number, 0):
        number += 1
    assert 200 < number < 1_000
    rig.flush()
    assert rig.send(number, 0)
    rig.flush()
    rig.check()


@pytest.mark.parametrize("acks", [0, 1])
def test_delivers_with_acks_0_and_1(acks):
    rig = Rig(topics={"t": 1}, acks=acks)
    rig.learn()
    for number in range(20):
        rig.send(number, 0)
    rig.flush()
    rig.world.run_until(lambda: len(rig.logs()[0]) == 20)
    if acks:
        rig.check()
    else:
        assert {rig.results[number].offset for number in range(20)} == {-1}


def test_non_retriable_error_fails_immediately():
    rig = Rig(topics={"t": 1})
    rig.learn()
    rig.cluster.trouble = lambda api, _: "TOPIC_AUTHORIZATION_FAILED" if api == "Produce" else None
    start = rig.world.engine.now
    rig.send(0, 0)
    rig.flush()
    assert isinstance(rig.results[0], errors.TopicAuthorizationFailedError)
    assert rig.world.engine.now - start < 1
    rig.cluster.trouble = lambda api, _: None
    rig.send(1, 0)
    rig.flush()
    assert rig.logs()[0] == [1]


def test_retries_can_be_limited():
    rig = Rig(topics={"t": 1}, retries=2, enable_idempotence=False)
    rig.learn()
    rig.cluster.trouble = lambda api, _: "REQUEST_TIMED_OUT" if api == "Produce" else None
    rig.send(0, 0)
    rig.flush()
    assert isinstance(rig.results[0], errors.RequestTimedOutError)
    assert sum(broker.asked.count("Produce") for broker in rig.cluster.brokers.values()) == 3


def test_reports_records_that_the_broker_lost_and_continues():
    rig = Rig(topics={"t": 1})
    rig.learn()
    for number in range(3):
        rig.send(number, 0)
        rig.flush()
    partition = rig.cluster.topics["t"][0]
    (producer_id,) = partition.producers
    partition.producers[producer_id] = (0, 1, {})
    rig.send(3, 0)
    rig.flush()
    assert isinstance(rig.results[3], errors.OutOfOrderSequenceNumberError)
    rig.send(4, 0)
    rig.flush()
    assert rig.results[4].offset == 3


def test_close_fails_pending_records_and_closes_all_connections():
    rig = Rig(topics={"t": 1})
    rig.learn()
    rig.cluster.trouble = lambda api, _: "silence" if api == "Produce" else None
    rig.send(0, 0)
    rig.world.run(rig.core.close(1.0))
    assert isinstance(rig.results[0], errors.ClientClosedError)
    assert all(wire.is_over for broker in rig.cluster.brokers.values() for wire in broker.wires)


def test_times_out_when_a_partition_never_gets_a_leader():
    rig = Rig(topics={"t": 1}, delivery_timeout_ms=2_000)
    rig.cluster.topics["t"][0].leader = -1
    rig.learn()
    start = rig.world.engine.now
    rig.send(0, 0)
    rig.world.run_until(lambda: 0 in rig.results)
    assert 2 <= rig.world.engine.now - start < 2.5
    assert isinstance(rig.results[0], errors.DeliveryTimeoutError)
    assert isinstance(rig.results[0].__cause__, errors.LeaderNotAvailableError)
    # The message includes the cause, for programs that print only the message.
    assert str(rig.results[0].__cause__) in str(rig.results[0])


def test_delivers_once_a_leader_is_elected():
    rig = Rig(topics={"t": 1})
    rig.cluster.topics["t"][0].leader = -1
    rig.learn()
    rig.send(0, 0)
    rig.world.run(rig.world.engine.sleep(5))
    rig.cluster.topics["t"][0].leader = 2
    rig.flush()
    rig.check()


def test_gets_a_new_producer_id_when_epochs_run_out():
    rig = Rig(topics={"t": 1})
    rig.learn()
    rig.send(0, 0)
    rig.flush()
    producer_id, _ = rig.core.sender.producer
    rig.core.sender.producer = (producer_id, 32_766)
    rig.cluster.topics["t"][0].producers.clear()
    refused = iter(["TOPIC_AUTHORIZATION_FAILED"])
    rig.cluster.trouble = lambda api, _: next(refused, None) if api == "Produce" else None
    rig.send(1, 0)
    rig.flush()
    assert isinstance(rig.results[1], errors.TopicAuthorizationFailedError)
    rig.send(2, 0)
    rig.flush()
    assert rig.logs()[0] == [0, 2]
    assert rig.core.sender.producer[0] != producer_id


def test_sequences_wrap_around():
    rig = Rig(topics={"t": 1})
    rig.learn()
    rig.send(0, 0)
    rig.flush()
    part = rig.core.accumulator.part("t", 0)
    part.next_sequence = 2**31 - 3
    partition = rig.cluster.topics["t"][0]
    partition.producers[part.producer[0]] = (0, 2**31 - 3, {})
    for number in range(1, 6):
        rig.send(number, 0)
    rig.flush()
    assert part.next_sequence == 2
    assert rig.logs()[0] == [0, 1, 2, 3, 4, 5]


def test_throttled_client_waits_and_sends_no_duplicates():
    # The broker responds immediately but then stops reading for 3 s, which exceeds the request timeout.
    rig = Rig(topics={"t": 1}, acks=1, enable_idempotence=False, request_timeout_ms=2_000)
    for broker in rig.cluster.brokers.values():
        broker.throttle_s = 3.0
    rig.learn()
    engine = rig.world.engine
    for number in range(250):
        assert rig.send(number, 0)
        later = engine.now + 0.05
        engine.call_later(0.05, lambda: None)
        rig.world.run_until(lambda later=later: engine.now >= later)
    rig.flush()
    rig.check()


def test_batch_that_fails_to_compress_fails_alone(monkeypatch):
    rig = Rig(topics={"t": 2}, compression_type="gzip")
    rig.learn()
    made = []

    def compress(codec, data, level):
        made.append(data)
        if len(made) == 1:
            raise MemoryError("none left")
        return gzip.compress(data)

    monkeypatch.setattr(sender, "compress", compress)
    rig.send(0, 0)
    rig.send(1, 1)
    rig.flush()
    rig.send(2, 0)
    rig.flush()
    assert isinstance(rig.results[0], errors.SerializationError) and "none left" in str(rig.results[0])
    assert rig.logs() == [[2], [1]] and not rig.core.accumulator.incomplete


def test_rejects_invalid_timestamps_and_strings_before_batching():
    core = Rig().core
    assert core.stamp_of(-5) == -5 and core.stamp_of(1_700_000_000_000_000_000) == 1_700_000_000_000_000_000
    for given in (1.5e12, 10**20, "now", None, datetime.now()):
        with pytest.raises(errors.SerializationError, match="timestamp_ms must be an integer"):
            core.stamp_of(given)
    with pytest.raises(errors.SerializationError, match="header's name"):
        core.headers_of([("\ud800", b"")])
    with pytest.raises(errors.SerializationError, match="the key"):
        core.serialized(None, "key", "\ud800")


def test_stops_requesting_metadata_for_idle_topics():
    """Otherwise a producer would recreate any deleted topic that it had ever written to."""
    rig = Rig(topics={"t": 1, "u": 1}, metadata_max_age_ms=60_000)
    asked = []

    def metadata(broker, request, version):
        asked.append([topic.name for topic in request.topics])

    rig.cluster.overrides["Metadata"] = metadata
    rig.learn()
    rig.learn("u")
    for number in range(20):
        assert rig.send(number, 0)
        rig.flush()
        rig.world.run(rig.world.engine.sleep(60))
    assert asked[-1] == ["t"]
    rig.world.run(rig.world.engine.sleep(600))
    assert asked[-1] == []
    # Simulates a thread that looked up the partition just before the topic was dropped.
    assert rig.send(20, 0)
    rig.flush()
    rig.check()
