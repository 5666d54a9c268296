"""Bad servers and misuse raise a typed error in time, without hanging or leaking threads or sockets."""

import asyncio
import contextlib
import gc
import os
import socket
import ssl
import sys
import threading
import time

import pytest
from conftest import wait_for

from gofka import Admin, Consumer, Producer, RebalanceListener
from gofka import aio, errors

#: Short timeouts, with slack for a busy machine.
SHORT = {
    "request_timeout_ms": 1000,
    "default_api_timeout_ms": 1500,
    "socket_connection_setup_timeout_ms": 1000,
}
LIMIT_S = 30


@pytest.fixture
def server():
    """server(answer) returns host:port. `answer` maps received bytes to a reply, or to None to hang up."""
    listeners = []

    def start(answer):
        listener = socket.create_server(("127.0.0.1", 0))
        listeners.append(listener)

        def serve():
            while True:
                try:
                    connection, _ = listener.accept()
                except OSError:
                    return
                threading.Thread(target=talk, args=(connection,), daemon=True).start()

        def talk(connection):
            with connection, contextlib.suppress(OSError):
                while True:
                    received = connection.recv(65536)
                    said = answer(received)
                    if not received or said is None:
                        return
                    connection.sendall(said)

        threading.Thread(target=serve, daemon=True).start()
        return f"127.0.0.1:{listener.getsockname()[1]}"

    yield start
    for listener in listeners:
        with contextlib.suppress(OSError):
            listener.shutdown(socket.SHUT_RDWR)
        listener.close()


def sockets():
    """Count this process's open sockets."""
    if sys.platform != "linux":
        return 0
    count = 0
    for each in os.listdir("/proc/self/fd"):
        with contextlib.suppress(OSError):
            count += os.readlink(f"/proc/self/fd/{each}").startswith("socket:")
    return count


def all_ways(bootstrap, **options):
    """Return the same call for each kind of consumer and admin client."""
    options = {"bootstrap_servers": bootstrap, **SHORT, **options}

    def consumer():
        with Consumer("t", **options) as consumer:
            consumer.poll(LIMIT_S * 1000)
            consumer.poll(LIMIT_S * 1000)

    def admin():
        with Admin(**options) as admin:
            admin.list_topics()

    async def aio_consumer():
        async with aio.Consumer("t", **options) as consumer:
            await consumer.poll(LIMIT_S * 1000)
            await consumer.poll(LIMIT_S * 1000)

    async def aio_admin():
        async with aio.Admin(**options) as admin:
            await admin.list_topics()

    return [consumer, admin, lambda: asyncio.run(aio_consumer()), lambda: asyncio.run(aio_admin())]


def check(expected, bootstrap, **options):
    gc.collect()
    before = sockets()
    for attempt in all_ways(bootstrap, **options):
        begin = time.monotonic()
        with pytest.raises(expected):
            attempt()
        assert time.monotonic() - begin < LIMIT_S
    gc.collect()
    # The server's sockets close once its threads notice the disconnect.
    wait_for(lambda: sockets() <= before, "all sockets to close")


def test_raises_no_brokers_error_when_unreachable():
    check(errors.NoBrokersError, "127.0.0.1:1")


def test_raises_for_an_unresolvable_host():
    check(errors.BrokerConnectionError, "no-such-host.invalid:9092")


def test_raises_not_kafka_error_for_an_http_server(server):
    check(errors.NotKafkaError, server(lambda received: b"HTTP/1.1 400 Bad Request\r\n\r\n"))


def test_raises_when_the_server_hangs_up(server):
    check(errors.BrokerConnectionError, server(lambda received: None))


def test_raises_when_the_server_never_responds(server):
    check((errors.ClientTimeoutError, errors.BrokerConnectionError), server(lambda received: b""))


def test_raises_for_tls_on_a_plaintext_port(bootstrap):
    context = ssl.create_default_context()
    check((errors.TlsError, errors.BrokerConnectionError), bootstrap, security_protocol="SSL", ssl_context=context)


def test_raises_for_sasl_on_a_listener_without_it(bootstrap):
    options = {"sasl_mechanism": "PLAIN", "sasl_plain_username": "u", "sasl_plain_password": "p"}
    check(errors.GofkaError, bootstrap, security_protocol="SASL_PLAINTEXT", **options)


def test_raises_for_an_invalid_topic_name(bootstrap):
    with Consumer("a b", bootstrap_servers=bootstrap, **SHORT) as consumer:
        with pytest.raises(errors.InvalidTopicError):
            consumer.poll(LIMIT_S * 1000)


def test_missing_topic_has_no_records_or_offsets(bootstrap):
    with Consumer("never", bootstrap_servers=bootstrap, allow_auto_create_topics=False, **SHORT) as consumer:
        assert consumer.poll(100) == {}
        assert consumer.partitions_for_topic("never") is None
        from gofka import TopicPartition

        with pytest.raises(errors.UnknownTopicOrPartitionError):
            consumer.end_offsets([TopicPartition("never", 0)], timeout_ms=500)


def test_closes_even_if_the_listener_raises(bootstrap, make_topic, fill):
    name = make_topic(1)
    fill(name, 3)

    class Raises(RebalanceListener):
        def on_partitions_revoked(self, revoked):
            raise RuntimeError("at the end")

    consumer = Consumer(bootstrap_servers=bootstrap, group_id=name, auto_offset_reset="earliest")
    consumer.subscribe([name], listener=Raises())
    assert next(consumer).offset == 0
    consumer.commit_async(callback=lambda *_: 1 / 0)
    consumer.commit()
    with pytest.raises(RuntimeError, match="at the end"):
        consumer.close()
    # The consumer has closed anyway.
    assert consumer._shell.closed


def test_sys_exit_in_a_callback_is_logged(bootstrap, make_topic, caplog):
    with Producer(bootstrap_servers=bootstrap) as producer:
        name = make_topic(1)
        producer.send(name, "one", on_delivery=lambda *_: sys.exit(1)).get(30)
        assert producer.send(name, "two").get(30).offset == 1
    assert "a delivery callback called sys.exit()" in caplog.text


@pytest.mark.skipif(not hasattr(os, "fork"), reason="fork is not available")
@pytest.mark.filterwarnings("ignore:This process")
def test_forked_child_cannot_use_the_parents_consumer(bootstrap, make_topic, fill):
    name = make_topic(1)
    fill(name, 2)
    with Consumer(name, bootstrap_servers=bootstrap, auto_offset_reset="earliest") as consumer:
        assert next(consumer).offset == 0
        child = os.fork()
        if child == 0:
            code = 1
            try:
                consumer.topics()
            except errors.ForkedError:
                code = 0
            finally:
                consumer.close()
                os._exit(code)
        assert os.WEXITSTATUS(os.waitpid(child, 0)[1]) == 0
        assert next(consumer).offset == 1


@pytest.mark.skipif(not hasattr(os, "fork"), reason="fork is not available")
@pytest.mark.filterwarnings("ignore:This process")
def test_forked_child_cannot_use_the_parents_asyncio_clients(bootstrap, make_topic, fill):
    name = make_topic(1)
    fill(name, 2)

    async def in_the_child(consumer, producer):
        for use in (consumer.poll, lambda: producer.send(name, b"x"), producer.flush):
            try:
                await use()
            except errors.ForkedError:
                continue
            return 1
        await consumer.close()
        await producer.close()
        return 0

    async def main():
        async with aio.Consumer(
            name, bootstrap_servers=bootstrap, auto_offset_reset="earliest"
        ) as consumer, aio.Producer(bootstrap_servers=bootstrap) as producer:
            assert (await consumer.__anext__()).offset == 0
            assert (await producer.send_and_wait(name, b"y")).offset == 2
            child = os.fork()
            if child == 0:
                code = 2
                try:
                    work = in_the_child(consumer, producer)
                    try:
                        work.send(None)  # The coroutine never suspends.
                    except StopIteration as end:
                        code = end.value
                finally:
                    os._exit(code)
            assert os.WEXITSTATUS(os.waitpid(child, 0)[1]) == 0
            # The parent's connections still work.
            assert (await consumer.__anext__()).offset == 1
            assert (await producer.send_and_wait(name, b"z")).offset == 3

    asyncio.run(main())


def test_rejects_blocking_calls_on_the_clients_own_thread(bootstrap, make_topic):
    name = make_topic(1)
    seen = []
    done = threading.Event()
    with Consumer(bootstrap_servers=bootstrap, group_id=name) as consumer:
        from gofka import TopicPartition

        tp = TopicPartition(name, 0)
        consumer.assign([tp])

        def callback(offsets, error):
            try:
                consumer.position(tp)
            except errors.GofkaError as error:
                seen.append(type(error))
            done.set()

        consumer.commit_async({tp: 0}, callback)
        assert done.wait(LIMIT_S)
    assert seen == [errors.WrongThreadError]


def test_closed_consumer_raises_on_a_new_event_loop(bootstrap, make_topic):
    consumers = []

    async def first():
        consumers.append(aio.Consumer(make_topic(1), bootstrap_servers=bootstrap))
        await consumers[0].poll(10)
        await consumers[0].close()

    asyncio.run(first())

    async def second():
        with pytest.raises(errors.ClientClosedError):
            await consumers[0].poll(0)

    asyncio.run(second())
