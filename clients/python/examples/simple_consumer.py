"""Read a topic from the beginning. Run simple_producer.py first."""

import os

from gofka import Consumer

BOOTSTRAP = os.environ.get("GOFKA_BOOTSTRAP", "localhost:9092")
TOPIC = "example-simple"

count = 0
# Without a group_id, the consumer reads all partitions and commits nothing. The loop ends once
# consumer_timeout_ms passes without a record. By default it runs forever.
with Consumer(
    TOPIC,
    bootstrap_servers=BOOTSTRAP,
    auto_offset_reset="earliest",
    consumer_timeout_ms=2000,
    value_deserializer=bytes.decode,
) as consumer:
    for record in consumer:
        count += 1
        if count <= 3:
            print(f"{record.topic}-{record.partition} @{record.offset}: {record.key!r} = {record.value!r}")
print(f"{count} records")
if count == 0:
    raise SystemExit("no records found; run simple_producer.py first")
