"""Message formats 0 and 1, using data that Kafka's own classes wrote and read."""

import base64
import gzip
import json
from pathlib import Path

import pytest

from gofka._core.partition import AssignedPartition, Chunk, whole_batches
from gofka._core.record_batch import batches
from gofka.errors import CorruptBatchError, SerializationError
from gofka.records import TopicPartition
from test_partition import batch, drain, partition

KAFKAS = Path(__file__).parents[4] / "protocol/test/kafka/old-records/records.jsonl.gz"
with gzip.open(KAFKAS, "rt") as _lines:
    SETS = [json.loads(_line) for _line in _lines]


def unpacked(text):
    return None if text is None else base64.b64decode(text)


def name_of(recorded):
    return f"{recorded['magic']}-{recorded['codec']}-{'append' if recorded['appendTime'] else 'create'}"


def a_set(magic, codec):
    return next(each for each in SETS if (each["magic"], each["codec"]) == (magic, codec))


every_set = pytest.mark.parametrize("recorded", SETS, ids=name_of)


@every_set
def test_decodes_the_same_records_as_kafka(recorded):
    found = []
    for each in batches(unpacked(recorded["bytes"])):
        found.extend(each.records("t", 3))
    assert [
        {
            "offset": record.offset,
            "timestamp": record.timestamp,
            "timestampType": record.timestamp_type,
            "key": record.key,
            "value": record.value,
        }
        for record in found
    ] == [{**each, "key": unpacked(each["key"]), "value": unpacked(each["value"])} for each in recorded["records"]]
    assert {(record.topic, record.partition, record.headers, record.leader_epoch) for record in found} == {("t", 3, (), -1)}


@every_set
def test_reads_from_any_offset_and_continues_into_newer_batches(recorded):
    data = unpacked(recorded["bytes"])
    expected = [(each["offset"], unpacked(each["value"])) for each in recorded["records"]]
    for at in (0, 101, 103, 201, 230):
        read = drain(partition(data, batch(300, [b"new"]), at=at), most=7)
        assert read == [each for each in expected if each[0] >= at] + [(300, b"new")]


@every_set
def test_the_position_moves_past_every_complete_message(recorded):
    data = unpacked(recorded["bytes"])
    ends = {each.last_offset + 1 for each in batches(data)} | {each["offset"] + 1 for each in recorded["records"]}
    for size in range(0, len(data), 13):
        whole, next_offset, epoch = whole_batches(memoryview(data[:size]), 0)
        assert len(whole) <= size and epoch == -1
        assert next_offset in ends if whole else next_offset == 0


@every_set
def test_reports_corruption(recorded):
    data = bytearray(unpacked(recorded["bytes"]))
    data[-3] ^= 1
    with pytest.raises(CorruptBatchError, match="checksum"):
        drain(partition(bytes(data)))


def test_deserializer_error_names_the_offset():
    read = AssignedPartition(TopicPartition("t", 0))
    read.seek(0)
    data, next_offset, epoch = whole_batches(memoryview(unpacked(a_set(1, "gzip")["bytes"])), 0)
    read.add(Chunk(data, next_offset, epoch, ()))

    def refuse_one(value):
        if value == b"value-2-value-2-":
            raise ValueError("no")
        return value

    with pytest.raises(SerializationError, match="t-0 at offset 103"):
        drain(read, value=refuse_one)
    assert read.position == 102
