"""A worker that shuts down cleanly on Ctrl-C or SIGTERM.

It finishes its current records, commits, and leaves its group, so other members don't have to wait for
its session to expire.
"""

import os
import signal
import sys
import time

from gofka import Consumer, Producer

BOOTSTRAP = os.environ.get("GOFKA_BOOTSTRAP", "localhost:9092")
TOPIC = f"example-shutdown-{time.time_ns()}"
# This demo stops by itself. A real worker would wait for the signal.
SECONDS = float(os.environ.get("EXAMPLE_SECONDS", "3"))

consumer = Consumer(
    TOPIC,
    bootstrap_servers=BOOTSTRAP,
    group_id=TOPIC,
    auto_offset_reset="earliest",
    enable_auto_commit=False,
)
stopping = False


def stop(number, frame):
    """Set a flag, and call wakeup() so that the loop below sees it immediately."""
    global stopping
    stopping = True
    consumer.wakeup()


signal.signal(signal.SIGTERM, stop)
signal.signal(signal.SIGINT, stop)

with Producer(bootstrap_servers=BOOTSTRAP) as producer:
    for number in range(100):
        producer.send(TOPIC, b"%d" % number)

if hasattr(signal, "setitimer"):
    signal.signal(signal.SIGALRM, stop)
    signal.setitimer(signal.ITIMER_REAL, SECONDS)

done = 0
try:
    while not stopping:
        batch = consumer.poll(timeout_ms=60_000)
        for records in batch.values():
            done += len(records)  # Process the record here.
        if batch:
            consumer.commit()
finally:
    # Leaves the group. Calling close() twice is safe.
    consumer.close()
print(f"{done} records processed and committed")
sys.exit(0 if done == 100 else 1)
