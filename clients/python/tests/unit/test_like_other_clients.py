"""Compatibility with kafka-python and aiokafka: argument names and order, offset types, and None values."""

import asyncio
import inspect

import pytest

import gofka
from gofka import Consumer, OffsetAndMetadata, Producer, TopicPartition, aio
from gofka._core.arguments import group_of, offsets_of
from gofka._core.cluster import PartitionInfo, TopicInfo
from gofka.errors import ConfigurationError, SerializationError
from gofka.records import ConsumerGroupMetadata

#: Arguments in kafka-python 3.0.13, for methods that docs/python/migration.md doesn't list as different.
KAFKA_PYTHON = {
    Producer: {
        "send": "topic value key headers partition timestamp_ms",
        "flush": "timeout",
        "close": "timeout",
        "partitions_for": "topic",
        "init_transactions": "",
        "begin_transaction": "",
        "commit_transaction": "",
        "abort_transaction": "",
        "send_offsets_to_transaction": "offsets *group_metadata",
    },
    Consumer: {
        "assign": "partitions",
        "assignment": "",
        "beginning_offsets": "partitions timeout_ms",
        "bootstrap_connected": "",
        "close": "autocommit timeout_ms",
        "commit": "offsets timeout_ms",
        "commit_async": "offsets callback",
        "committed": "partition metadata timeout_ms",
        "end_offsets": "partitions timeout_ms",
        "group_metadata": "",
        "highwater": "partition",
        "offsets_for_times": "timestamps timeout_ms",
        "partitions_for_topic": "topic",
        "pause": "partitions",
        "paused": "",
        "poll": "timeout_ms max_records",
        "position": "partition timeout_ms",
        "resume": "partitions",
        "seek": "partition offset",
        "seek_to_beginning": "partitions",
        "seek_to_end": "partitions",
        "subscribe": "topics pattern listener",
        "subscription": "",
        "topics": "",
        "unsubscribe": "",
    },
}
#: Arguments in aiokafka 0.15.0.
AIOKAFKA = {
    aio.Producer: {
        "start": "",
        "stop": "",
        "flush": "",
        "partitions_for": "topic",
        "begin_transaction": "",
        "commit_transaction": "",
        "abort_transaction": "",
        "transaction": "",
        "send_offsets_to_transaction": "offsets *group_id",
        "send": "topic value key *partition *timestamp_ms *headers",
        "send_and_wait": "topic value key *partition *timestamp_ms *headers",
    },
    aio.Consumer: {
        **{name: KAFKA_PYTHON[Consumer][name].replace(" timeout_ms", "") for name in (
            "assign", "assignment", "beginning_offsets", "end_offsets", "highwater", "offsets_for_times",
            "partitions_for_topic", "pause", "paused", "position", "resume", "seek", "seek_to_beginning",
            "seek_to_end", "subscribe", "subscription", "topics", "unsubscribe",
        )},
        "start": "",
        "stop": "",
        "commit": "offsets",
        "committed": "partition",
    },
}
METHODS = [
    (kind, name, arguments)
    for classes in (KAFKA_PYTHON, AIOKAFKA)
    for kind, methods in classes.items()
    for name, arguments in methods.items()
]


@pytest.mark.parametrize("kind, name, arguments", METHODS)
def test_methods_take_the_same_arguments(kind, name, arguments):
    ours = list(inspect.signature(getattr(kind, name)).parameters)[1:]
    given = arguments.split()
    by_position = [each for each in given if each[0] != "*"]
    assert ours[: len(by_position)] == by_position
    assert {each.strip("*") for each in given} <= set(ours)


def test_offsets_may_be_numbers_pairs_or_named_tuples():
    tps = [TopicPartition("t", i) for i in range(4)]
    given = {tps[0]: 5, tps[1]: (6, "note"), tps[2]: OffsetAndMetadata(7, "", 3), ("t", 3): (8, None, -1)}
    expected = [OffsetAndMetadata(5), OffsetAndMetadata(6, "note"), OffsetAndMetadata(7, "", 3), OffsetAndMetadata(8)]
    assert offsets_of(given) == dict(zip(tps, expected))


@pytest.mark.parametrize("offset", [-1, "5", None, True, 1.5, (), (5, 6), OffsetAndMetadata(-1)])
def test_rejects_other_offset_types(offset):
    with pytest.raises(ConfigurationError, match="offset"):
        offsets_of({TopicPartition("t", 0): offset})


def test_accepts_a_group_id_or_group_metadata():
    metadata = ConsumerGroupMetadata("g", 3, "m")
    assert group_of("g", None) == group_of(None, ConsumerGroupMetadata("g"))
    assert group_of(None, metadata) is metadata
    for wrong in [(None, None), ("", None), ("g", "g"), (5,)]:
        with pytest.raises(ConfigurationError, match="consumer group"):
            group_of(*wrong)


def knowing_a_topic(producer):
    parts = {i: PartitionInfo(1, 0, [1], [1], [], 0) for i in range(2)}
    producer._topics["t"] = TopicInfo("t", bytes(16), 0, False, parts)
    return producer


def refuse(given):
    raise AssertionError(f"called for {given!r}")


def waiting(future):
    """Return the keys and values in the future's batch."""
    batch = future._batch
    from gofka._core.record_batch import batches, seal

    [sealed] = batches(bytes(seal(batch.buf, batch.count, batch.base_timestamp, batch.max_timestamp)))
    return [(record.key, record.value) for record in sealed.records("t", 0)]


def test_none_bypasses_the_serializer(silent):
    producer = knowing_a_topic(
        Producer(bootstrap_servers=silent, key_serializer=refuse, value_serializer=refuse, linger_ms=60_000)
    )
    assert waiting(producer.send("t", None, None, partition=0)) == [(None, None)]
    producer.close(0)

    async def run():
        twin = knowing_a_topic(
            aio.Producer(bootstrap_servers=silent, key_serializer=refuse, value_serializer=refuse, linger_ms=60_000)
        )
        assert waiting(await twin.send("t", None, None, partition=0)) == [(None, None)]
        await twin.close(0)

    asyncio.run(run())


def test_rejects_a_partition_passed_as_headers(silent):
    with knowing_a_topic(Producer(bootstrap_servers=silent)) as producer:
        for partition in (0, 1):
            with pytest.raises(SerializationError, match="headers must be pairs"):
                producer.send("t", b"value", b"key", partition)


def test_first_transaction_calls_init_transactions(silent):
    with Producer(bootstrap_servers=silent, transactional_id="x") as producer:
        calls = []

        def init():
            calls.append("init")
            producer._transactions.state = "ready"

        producer.init_transactions = init
        for _ in range(2):
            producer.begin_transaction()
            producer._transactions.state = "ready"
        assert calls == ["init"]


def test_clients_and_futures_have_a_readable_repr(silent):
    producer = knowing_a_topic(
        Producer(bootstrap_servers=silent, client_id="me", transactional_id=None, linger_ms=60_000)
    )
    future = producer.send("t", b"x", partition=1)
    assert repr(future) == "<RecordFuture t-1, not delivered yet>"
    assert repr(producer) == f"<Producer bootstrap_servers='{silent}' client_id='me' batches_waiting=1>"
    producer.close(0)
    assert repr(future).startswith("<RecordFuture t-1, failed: ClientClosedError(")
    assert repr(producer).endswith(" closed=True>")
    consumer = Consumer(bootstrap_servers=silent, group_id="g")
    assert repr(consumer) == f"<Consumer bootstrap_servers='{silent}' client_id='gofka-python' group_id='g' partitions=0>"
    consumer.close()
    secret = "never shown"
    options = {"security_protocol": "SASL_PLAINTEXT", "sasl_mechanism": "PLAIN", "sasl_plain_username": "u"}
    for kind in (Producer, Consumer, gofka.Admin, aio.Producer, aio.Consumer, aio.Admin):
        made = kind(bootstrap_servers=silent, sasl_plain_password=secret, **options)
        assert secret not in repr(made) and silent in repr(made)
        if kind.__module__.startswith("gofka.aio"):
            asyncio.run(made.close())
        else:
            made.close()


def public_classes():
    from gofka import admin, errors, partitioners, records
    from gofka._core.group import assignors

    for module in (gofka, aio, admin, errors, partitioners, records, assignors):
        for name in dir(module):
            kind = getattr(module, name)
            # Skip RebalanceListener, which applications subclass.
            if name[0] != "_" and inspect.isclass(kind) and kind is not gofka.RebalanceListener:
                if kind.__module__.startswith("gofka") and not name.endswith(("Core", "Shell", "ShownOptions")):
                    yield kind


@pytest.mark.parametrize("kind", sorted(set(public_classes()), key=str), ids=lambda kind: kind.__name__)
def test_no_public_class_uses_the_default_repr(kind):
    assert kind.__repr__ is not object.__repr__
