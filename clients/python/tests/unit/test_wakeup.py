"""`wakeup` ends an iteration even if more records are buffered, which signal handlers rely on."""

import asyncio

import pytest
from test_partition import batch

from gofka import Consumer, TopicPartition, aio
from gofka._core.partition import Chunk

ONE = TopicPartition("t", 0)


def give_records(consumer):
    """Buffer two batches of three records, as if they had been fetched."""
    partition = consumer._core.partitions[ONE]
    partition.seek(0)
    data = batch(0, [b"0", b"1", b"2"]) + batch(3, [b"3", b"4", b"5"])
    partition.add(Chunk(memoryview(data), 6, -1, ()))


@pytest.mark.parametrize("last", [0, 2, 3, 5])
def test_iteration_stops_after_the_current_record(silent, last):
    with Consumer(bootstrap_servers=silent) as consumer:
        consumer.assign([ONE])
        give_records(consumer)
        read = []
        for record in consumer:
            read.append(record.offset)
            if record.offset == last:
                consumer.wakeup()
        assert read == list(range(last + 1))
        assert consumer.position(ONE) == last + 1
        if last < 5:
            assert next(consumer).offset == last + 1


@pytest.mark.parametrize("last", [0, 2, 3, 5])
def test_asyncio_iteration_stops_after_the_current_record(silent, last):
    async def run():
        async with aio.Consumer(bootstrap_servers=silent) as consumer:
            await consumer.assign([ONE])
            give_records(consumer)
            read = []
            async for record in consumer:
                read.append(record.offset)
                if record.offset == last:
                    consumer.wakeup()
            assert read == list(range(last + 1))
            assert await consumer.position(ONE) == last + 1

    asyncio.run(run())
