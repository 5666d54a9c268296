"""A program written for the first version. It uses every option and the most common calls.

    python3 program.py HOST:PORT
"""

import asyncio
import sys

from gofka import Admin, Consumer, Producer, RebalanceListener, TopicPartition, aio
from gofka.admin import ConfigResource, ConfigResourceType, NewTopic, OffsetSpec
from gofka.errors import GofkaError, TopicAlreadyExistsError

common = dict(
    bootstrap_servers=sys.argv[1],
    client_id="released",
    request_timeout_ms=30_000,
    default_api_timeout_ms=60_000,
    retry_backoff_ms=100,
    retry_backoff_max_ms=1_000,
    reconnect_backoff_ms=50,
    reconnect_backoff_max_ms=1_000,
    socket_connection_setup_timeout_ms=10_000,
    connections_max_idle_ms=540_000,
    metadata_max_age_ms=300_000,
    receive_message_max_bytes=1 << 20,
    security_protocol="PLAINTEXT",
    ssl_context=None,
    ssl_check_hostname=True,
    ssl_cafile=None,
    ssl_certfile=None,
    ssl_keyfile=None,
    ssl_password=None,
    ssl_ciphers=None,
    sasl_mechanism=None,
    sasl_plain_username=None,
    sasl_plain_password=None,
    sasl_oauth_token_provider=None,
    metrics_hook=lambda metrics: None,
    metrics_interval_ms=10_000,
)
producing = dict(
    common,
    acks="all",
    enable_idempotence=True,
    compression_type="gzip",
    compression_level=6,
    batch_size=16_384,
    linger_ms=1,
    buffer_memory=32 << 20,
    max_block_ms=60_000,
    max_request_size=1 << 20,
    max_in_flight_requests_per_connection=5,
    delivery_timeout_ms=120_000,
    retries=10,
    partitioner=None,
    key_serializer=str.encode,
    value_serializer=str.encode,
    transactional_id=None,
    transaction_timeout_ms=60_000,
    allow_auto_create_topics=False,
)
consuming = dict(
    common,
    group_id="readers",
    group_instance_id=None,
    group_protocol="classic",
    group_remote_assignor=None,
    partition_assignment_strategy=["range", "cooperative-sticky"],
    key_deserializer=bytes.decode,
    value_deserializer=bytes.decode,
    auto_offset_reset="earliest",
    enable_auto_commit=False,
    auto_commit_interval_ms=5_000,
    isolation_level="read_committed",
    check_crcs=True,
    client_rack="",
    fetch_min_bytes=1,
    fetch_max_bytes=50 << 20,
    fetch_max_wait_ms=100,
    max_partition_fetch_bytes=1 << 20,
    fetch_buffer_bytes=64 << 20,
    max_poll_records=500,
    max_poll_interval_ms=300_000,
    session_timeout_ms=45_000,
    heartbeat_interval_ms=3_000,
    consumer_timeout_ms=60_000,
    exclude_internal_topics=True,
    allow_auto_create_topics=False,
)
first = TopicPartition(topic="orders", partition=0)


def administer():
    with Admin(**common) as admin:
        orders = NewTopic("orders", num_partitions=2, replication_factor=1, topic_configs={"retention.ms": "-1"})
        admin.create_topics([orders], timeout_ms=60_000, validate_only=False, raise_errors=True)
        try:
            admin.create_topics(["orders"])
        except TopicAlreadyExistsError as error:
            assert isinstance(error, GofkaError) and not error.retriable
        assert admin.list_topics() == ["orders"]
        assert [len(topic.partitions) for topic in admin.describe_topics(["orders"])] == [2]
        admin.describe_configs([ConfigResource(ConfigResourceType.TOPIC, "orders")])


def produce():
    with Producer(**producing) as producer:
        told = []
        for number in range(10):
            future = producer.send(
                "orders",
                value=f"order {number}",
                key="customer",
                headers={"source": b"web"},
                partition=0,
                timestamp_ms=1_700_000_000_000 + number,
                on_delivery=lambda error, metadata: told.append(error),
            )
        assert future.get(timeout=60).offset == 9
        producer.flush(timeout=60)
        assert told == [None] * 10, told


class Listener(RebalanceListener):
    given = 0

    def on_partitions_assigned(self, assigned):
        Listener.given += len(assigned)


def consume():
    with Consumer(**consuming) as consumer:
        consumer.subscribe(topics=["orders"], listener=Listener())
        values = []
        for record in consumer:
            values.append(record.value)
            if len(values) == 10:
                break
        assert values == [f"order {number}" for number in range(10)], values
        assert (record.key, record.headers, record.offset) == ("customer", [("source", b"web")], 9)
        assert Listener.given == 2
        consumer.commit(offsets=None, timeout_ms=60_000)
        assert consumer.committed(first) == 10
        consumer.seek(first, 5)
        assert consumer.position(first) == 5
    with Admin(**common) as admin:
        assert admin.list_partition_offsets({first: OffsetSpec.LATEST})[first].offset == 10
        assert admin.list_group_offsets("readers")[first].offset == 10
        admin.delete_groups(["readers"])


async def with_asyncio():
    async with aio.Producer(**producing) as producer:
        metadata = await producer.send_and_wait("orders", "awaited", key="customer", partition=1)
        assert (metadata.topic, metadata.partition, metadata.offset) == ("orders", 1, 0)
    async with aio.Consumer("orders", **consuming) as consumer:
        async for record in consumer:
            if record.value == "awaited":
                break
    async with aio.Admin(**common) as admin:
        await admin.delete_topics(["orders"])


administer()
produce()
consume()
asyncio.run(with_asyncio())
print("done")
