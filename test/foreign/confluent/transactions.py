"""Tests confluent-kafka's transactions: commit, abort, fencing and group offsets.

    python transactions.py HOST:PORT NAME

Prints a line for each step that passes, and raises an exception at the first failure.
"""

import sys

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

bootstrap, topic = sys.argv[1:3]
common = {"bootstrap.servers": bootstrap}
PARTITION = TopicPartition(topic, 0)


def producer_of(transactional_id):
    producer = Producer({**common, "transactional.id": transactional_id})
    producer.init_transactions(30)
    return producer


def write(producer, value):
    producer.begin_transaction()
    producer.produce(topic, value)
    producer.commit_transaction(30)


def committed_values():
    settings = {"group.id": "unused", "auto.offset.reset": "earliest", "enable.partition.eof": True}
    consumer = Consumer({**common, **settings, "isolation.level": "read_committed"})
    consumer.assign([TopicPartition(topic, 0, 0)])
    values = []
    while True:
        message = consumer.poll(30)
        assert message is not None
        if message.error() is not None:
            consumer.close()
            return values
        values.append(message.value().decode())


admin = AdminClient(common)
for created in admin.create_topics([NewTopic(topic, 1, 1)]).values():
    created.result(30)
older = producer_of(topic)
write(older, "a")
older.begin_transaction()
older.produce(topic, "aborted")
older.flush(30)
older.abort_transaction(30)
write(older, "b")
assert committed_values() == ["a", "b"], committed_values()
print("committed and aborted")

older.begin_transaction()
older.produce(topic, "zombie")
older.flush(30)
newer = producer_of(topic)
write(newer, "c")
try:
    older.produce(topic, "zombie")
    older.commit_transaction(30)
    raise AssertionError("a fenced producer was able to commit")
except KafkaException as failed:
    assert failed.args[0].fatal(), failed
assert committed_values() == ["a", "b", "c"], committed_values()
print("fenced")

reader = Consumer({**common, "group.id": topic, "enable.auto.commit": False})
reader.subscribe([topic])
while not reader.assignment():
    reader.poll(0.1)
for offset, is_commit in ((2, True), (3, False)):
    newer.begin_transaction()
    offsets = [TopicPartition(topic, 0, offset)]
    newer.send_offsets_to_transaction(offsets, reader.consumer_group_metadata(), 30)
    if is_commit:
        newer.commit_transaction(30)
    else:
        newer.abort_transaction(30)
assert reader.committed([PARTITION], 30)[0].offset == 2
reader.close()
print("offsets")
