"""Sends one record with a Python client and reads it back.

    python roundtrip.py CLIENT TOPIC SETTINGS

SETTINGS is JSON with kafka-python's names, which are translated for the other clients.
"""

import asyncio
import json
import ssl
import sys
import uuid
from pathlib import Path

VALUE = uuid.uuid4().hex.encode()


def with_confluent(topic, settings):
    from confluent_kafka import Consumer, Producer, TopicPartition

    names = {
        "bootstrap_servers": "bootstrap.servers",
        "security_protocol": "security.protocol",
        "sasl_mechanism": "sasl.mechanism",
        "sasl_plain_username": "sasl.username",
        "sasl_plain_password": "sasl.password",
        "ssl_cafile": "ssl.ca.location",
        "ssl_certfile": "ssl.certificate.location",
        "ssl_keyfile": "ssl.key.location",
    }
    token = settings.pop("token", None)
    common = {names[name]: value for name, value in settings.items()}
    if token is not None:
        common["oauth_cb"] = lambda _: (token, 4102444800)
    failures = []
    producer = Producer({**common, "error_cb": failures.append, "message.timeout.ms": 10000})
    places = []
    producer.produce(topic, VALUE, on_delivery=lambda error, message: places.append((error, message)))
    producer.flush(15)
    if not places or places[0][0] is not None:
        raise RuntimeError(f"{places} {failures}")
    message = places[0][1]
    consumer = Consumer({**common, "group.id": "none", "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, message.partition(), message.offset())])
    read = consumer.poll(15)
    consumer.close()
    return read.value()


def with_blocking(kafka, topic, settings, producer_class, consumer_class):
    producer = producer_class(**settings)
    sent = producer.send(topic, VALUE).get(15)
    producer.close()
    consumer = consumer_class(**settings)
    place = kafka.TopicPartition(topic, sent.partition)
    consumer.assign([place])
    consumer.seek(place, sent.offset)
    for _ in range(30):
        for records in consumer.poll(timeout_ms=500).values():
            consumer.close()
            return records[0].value
    raise RuntimeError("no record arrived")


def with_kafka_python(topic, settings):
    import kafka
    from kafka.net.sasl.oauth import AbstractTokenProvider

    class Token(AbstractTokenProvider):
        def token(self):
            return token

    token = settings.pop("token", None)
    if token is not None:
        settings["sasl_oauth_token_provider"] = Token()
    return with_blocking(kafka, topic, settings, kafka.KafkaProducer, kafka.KafkaConsumer)


def with_gofka(topic, settings):
    sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "clients/python/src"))
    import gofka

    token = settings.pop("token", None)
    if token is not None:
        settings["sasl_oauth_token_provider"] = lambda: token
    return with_blocking(gofka, topic, settings, gofka.Producer, gofka.Consumer)


async def with_aiokafka(topic, settings):
    import aiokafka
    from aiokafka.abc import AbstractTokenProvider

    class Token(AbstractTokenProvider):
        async def token(self):
            return token

    token = settings.pop("token", None)
    if token is not None:
        settings["sasl_oauth_token_provider"] = Token()
    files = {name: settings.pop(f"ssl_{name}", None) for name in ("cafile", "certfile", "keyfile")}
    if files["cafile"] is not None:
        context = ssl.create_default_context(cafile=files["cafile"])
        if files["certfile"] is not None:
            context.load_cert_chain(files["certfile"], files["keyfile"])
        settings["ssl_context"] = context
    producer = aiokafka.AIOKafkaProducer(**settings)
    await producer.start()
    try:
        sent = await producer.send_and_wait(topic, VALUE)
    finally:
        await producer.stop()
    consumer = aiokafka.AIOKafkaConsumer(**settings)
    await consumer.start()
    try:
        place = aiokafka.TopicPartition(topic, sent.partition)
        consumer.assign([place])
        consumer.seek(place, sent.offset)
        return (await consumer.getone()).value
    finally:
        await consumer.stop()


CLIENTS = {
    "confluent-kafka": with_confluent,
    "kafka-python": with_kafka_python,
    "gofka": with_gofka,
    "aiokafka": lambda topic, settings: asyncio.run(with_aiokafka(topic, settings)),
}

client, topic, given = sys.argv[1:]
assert CLIENTS[client](topic, json.loads(given)) == VALUE
