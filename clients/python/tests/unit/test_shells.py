"""The two shells: third-party event loops, invalid host names, and sliced waits on Windows."""

import asyncio
import socket
import time

import pytest

from gofka import TopicPartition
from gofka._core.ports import Address
from gofka._shell import threads
from gofka._shell.loop import LoopShell
from gofka._shell.threads import ThreadShell
from gofka.aio import Consumer
from gofka.errors import BrokerConnectionError, ClientTimeoutError


class RecordingListener:
    def __init__(self):
        self.events = []

    def on_open(self):
        self.events.append("open")

    def on_closed(self, error):
        self.events.append(error)


async def connect(address):
    """Connect and return the listener's first event."""
    shell, listener = LoopShell(), RecordingListener()
    shell.attach()
    shell.connect(address, listener, None)
    while not listener.events:
        await asyncio.sleep(0.005)
    await shell.close()
    return listener.events[0]


class Transport:
    """A transport that doesn't subclass asyncio.Transport."""

    def __init__(self, own):
        self._own = own

    def __getattr__(self, name):
        return getattr(self._own, name)


def test_works_with_a_third_party_event_loop():
    """Imitates uvloop, which lacks happy_eyeballs_delay and has its own transport classes."""

    async def run():
        loop = asyncio.get_running_loop()
        own = loop.create_connection

        def create_connection(factory, host=None, port=None, *, ssl=None, server_hostname=None):
            def protocol():
                made = factory()
                tell = made.connection_made
                made.connection_made = lambda transport: tell(Transport(transport))
                return made

            return own(protocol, host, port, ssl=ssl, server_hostname=server_hostname)

        loop.create_connection = create_connection
        async with await asyncio.start_server(lambda *_: None, "127.0.0.1", 0) as server:
            return await connect(Address(*server.sockets[0].getsockname()))

    assert asyncio.run(asyncio.wait_for(run(), 20)) == "open"


NO_NAMES = ["two..dots", "x" * 64 + ".example"]


@pytest.mark.parametrize("name", NO_NAMES)
def test_loop_shell_reports_an_invalid_host_name(name):
    event = asyncio.run(asyncio.wait_for(connect(Address(name, 9092)), 20))
    assert isinstance(event, BrokerConnectionError) and name in str(event)


@pytest.mark.parametrize("name", NO_NAMES)
def test_thread_shell_reports_an_invalid_host_name(name):
    shell, listener = ThreadShell("gofka-test"), RecordingListener()

    async def connected():
        shell.connect(Address(name, 9092), listener, None)
        while not listener.events:
            await shell.engine.sleep(0.005)

    shell.run(connected, 20)
    shell.close()
    assert isinstance(listener.events[0], BrokerConnectionError) and name in str(listener.events[0])


def test_waits_in_slices(monkeypatch):
    """Imitates Windows, where Ctrl-C takes effect only between waits."""
    monkeypatch.setattr(threads, "SLICE_S", 0.01)
    shell = ThreadShell("gofka-test")

    async def sleep(seconds):
        await shell.engine.sleep(seconds)
        return seconds

    assert shell.run(lambda: sleep(0.1)) == 0.1
    assert shell.run(lambda: sleep(0.1), float("inf")) == 0.1
    began = time.monotonic()
    with pytest.raises(ClientTimeoutError):
        shell.run(lambda: sleep(600), 0.1)
    assert time.monotonic() - began >= 0.1
    shell.close()


def with_consumer(use):
    """Run `use` with a consumer whose broker is unreachable."""

    async def run():
        with socket.socket() as unused:
            unused.bind(("127.0.0.1", 0))
            async with Consumer(bootstrap_servers="%s:%d" % unused.getsockname()) as consumer:
                await consumer.assign([TopicPartition("t", 0)])
                await use(consumer)

    asyncio.run(run())


def test_wakeup_interrupts_a_poll_at_any_point():
    async def use(consumer):
        for turns in range(12):
            polling = asyncio.ensure_future(consumer.poll(600_000))
            for _ in range(turns):
                await asyncio.sleep(0)
            consumer.wakeup()
            assert await asyncio.wait_for(polling, 10) == {}

    with_consumer(use)


@pytest.mark.parametrize("is_full", [False, True])
def test_nonblocking_polls_yield_to_other_tasks(is_full):
    """Otherwise fetches and heartbeats would never run."""

    async def use(consumer):
        async def count():
            while True:
                turns.append(1)
                await asyncio.sleep(0)

        if is_full:
            consumer._core.take = lambda most: {TopicPartition("t", 0): ["record"]}
        turns, others = [], asyncio.ensure_future(count())
        began = time.monotonic()
        for _ in range(50):
            await consumer.poll()
            time.sleep(0.001)
        while is_full and time.monotonic() - began < 0.1:
            await consumer.poll()
        assert len(turns) > 5
        others.cancel()

    with_consumer(use)
