"""Programs that exit or drop a client without closing it. Records are delivered, or the loss is logged."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from gofka import Consumer

SOURCE = Path(__file__).resolve().parents[2] / "src"

OPEN = """
producer = Producer(bootstrap_servers=server)
for i in range(1000):
    producer.send(topic, str(i))
"""
DROPPED = """
def send():
    producer = Producer(bootstrap_servers=server)
    for i in range(1000):
        producer.send(topic, str(i))
send()
"""
CHILD = """
import multiprocessing
def send():
    global producer
    producer = Producer(bootstrap_servers=server)
    for i in range(1000):
        producer.send(topic, str(i))
child = multiprocessing.get_context("fork").Process(target=send)
child.start()
child.join()
"""
ASYNCIO = """
import asyncio, gofka.aio
async def send():
    producer = gofka.aio.Producer(bootstrap_servers=server, linger_ms=60_000)
    for i in range(7):
        await producer.send(topic, str(i))
asyncio.run(send())
"""
BROKER_GONE = """
import os, signal
producer = Producer(bootstrap_servers=server)
producer.send(topic, "known").get(30)
os.kill(int(sys.argv[3]), signal.SIGKILL)
for i in range(7):
    producer.send(topic, str(i))
"""

SIGNAL = """
import os, signal
class Name(str):
    seen = 0
    def encode(self, *how):
        # First it is looked at, then it is written, in the middle of send().
        self.seen += 1
        if self.seen == 2:
            os.kill(os.getpid(), signal.SIGTERM)
        return super().encode(*how)
def stop(*_):
    HOW
    sys.exit(0)
signal.signal(signal.SIGTERM, stop)
producer = Producer(bootstrap_servers=server, linger_ms=60_000)
for i in range(1000):
    producer.send(topic, str(i))
producer.send(topic, "the last", headers=[(Name("name"), b"")])
"""
READING = """
import os, signal
from gofka import Consumer
def read(value):
    os.kill(os.getpid(), signal.SIGTERM)
    return value
def stop(*_):
    consumer.close()
    sys.exit(0)
signal.signal(signal.SIGTERM, stop)
consumer = Consumer(topic, bootstrap_servers=server, auto_offset_reset="earliest", value_deserializer=read)
for record in consumer:
    pass
"""
GROUP = """
from gofka import Consumer
consumer = Consumer(topic, bootstrap_servers=server, group_id=topic, auto_offset_reset="earliest")
print(next(consumer).offset)
"""


def run(program, *arguments):
    head = "import sys\nfrom gofka import Producer\nserver, topic = sys.argv[1:3]\n"
    return subprocess.run(
        [sys.executable, "-c", head + program, *map(str, arguments)],
        env={**os.environ, "PYTHONPATH": str(SOURCE)},
        capture_output=True,
        text=True,
        timeout=60,
    )


def values(bootstrap, topic, count):
    found = []
    with Consumer(topic, bootstrap_servers=bootstrap, auto_offset_reset="earliest") as consumer:
        while len(found) < count:
            records = consumer.poll(10_000)
            assert records, f"found only {len(found)} records"
            found += [int(record.value) for each in records.values() for record in each]
    return found


@pytest.mark.parametrize("program", [OPEN, DROPPED, CHILD], ids=["open", "dropped", "child process"])
def test_delivers_queued_records_at_exit(bootstrap, make_topic, program):
    topic = make_topic()
    ended = run(program, bootstrap, topic)
    assert (ended.returncode, ended.stderr) == (0, "")
    assert values(bootstrap, topic, 1000) == list(range(1000))


def test_logs_records_that_cannot_be_delivered_at_exit(make_broker):
    broker = make_broker()
    ended = run(ASYNCIO, broker.bootstrap, "t")
    assert "7 records were not delivered" in ended.stderr and "Traceback" not in ended.stderr
    ended = run(BROKER_GONE, broker.bootstrap, "t", broker.process.pid)
    assert "7 records were not delivered" in ended.stderr


@pytest.mark.skipif(not hasattr(os, "fork"), reason="Windows lacks these signals")
def test_signal_handler_can_close_the_producer_it_interrupted(bootstrap, make_topic):
    topic = make_topic()
    ended = run(SIGNAL.replace("HOW", "producer.close()"), bootstrap, topic)
    assert (ended.returncode, ended.stderr) == (0, "")
    assert values(bootstrap, topic, 1000) == list(range(1000))
    ended = run(SIGNAL.replace("HOW", "producer.flush()"), bootstrap, topic)
    assert ended.returncode == 1 and "whose send() it has interrupted" in ended.stderr
    assert values(bootstrap, topic, 2000) == [*range(1000), *range(1000)]
    ended = run(READING, bootstrap, topic)
    assert (ended.returncode, ended.stderr) == (0, "")


def test_unclosed_consumer_leaves_its_group_at_exit(bootstrap, make_topic, admin):
    topic = make_topic()
    run(OPEN, bootstrap, topic)
    ended = run(GROUP, bootstrap, topic)
    assert (ended.returncode, ended.stdout, ended.stderr) == (0, "0\n", "")
    # Otherwise the next consumer would wait for this one's session to expire.
    assert admin.describe_groups([topic])[topic].members == []
