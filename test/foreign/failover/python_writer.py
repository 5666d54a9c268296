"""Writes 0, 1, 2, ... to one partition with the Python client. writers.ts parses its output.

    python python_writer.py BOOTSTRAP TOPIC PARTITION
"""

import os
import sys
import threading
import time

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../clients/python/src"))

from gofka import Producer  # noqa: E402

bootstrap, topic, partition = sys.argv[1:4]
over = threading.Event()


def wait_for_the_end():
    sys.stdin.read()
    over.set()


def delivered(error, metadata):
    if error is None:
        sys.stdout.write("%s\n" % metadata.offset)
    else:
        sys.stdout.write("failed: %r\n" % error)
    sys.stdout.flush()


threading.Thread(target=wait_for_the_end, daemon=True).start()
with Producer(
    bootstrap_servers=bootstrap, acks="all", enable_idempotence=True, delivery_timeout_ms=120_000
) as producer:
    number = 0
    while not over.is_set():
        producer.send(topic, str(number), partition=int(partition), on_delivery=delivered)
        number += 1
        time.sleep(0.002)
