"""Send records and check that they were delivered."""

import os

from gofka import GofkaError, Producer

BOOTSTRAP = os.environ.get("GOFKA_BOOTSTRAP", "localhost:9092")
TOPIC = "example-simple"


def report(error, metadata):
    """Called on the producer's thread for each record, so keep it fast."""
    if error is not None:
        print(f"not delivered: {error}")


with Producer(bootstrap_servers=BOOTSTRAP, compression_type="lz4", linger_ms=5) as producer:
    # send() returns without waiting for delivery. Records with the same key go to the same partition.
    for number in range(1000):
        producer.send(TOPIC, f"value {number}", key=f"key {number % 10}", on_delivery=report)

    # Use the future to wait for a specific record.
    future = producer.send(TOPIC, b"the last one")
    try:
        metadata = future.get(timeout=30)
    except GofkaError as error:
        raise SystemExit(f"delivery failed: {error}")
    print(f"the last record is at {metadata.topic}-{metadata.partition} offset {metadata.offset}")
# Leaving the block delivers any queued records.
