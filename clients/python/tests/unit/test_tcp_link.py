"""Connecting to a host with several loopback addresses, some of which are dead."""

import socket
import time

import pytest

from gofka._core.ports import Address
from gofka._shell import tcp_link
from gofka._shell.threads import ThreadShell


class RecordingListener:
    def __init__(self):
        self.events = []

    def on_open(self):
        self.events.append("open")

    def on_closed(self, error):
        self.events.append(str(error))


@pytest.fixture
def shell():
    shell = ThreadShell("gofka-test")
    yield shell
    shell.close()


@pytest.fixture
def sockets():
    made = []
    yield made
    for each in made:
        each.close()


def listener(sockets, backlog=8):
    made = socket.create_server(("127.0.0.1", 0), backlog=backlog)
    sockets.append(made)
    return made.getsockname()


def silent(sockets):
    """Return an address that never responds: its backlog is full, so the kernel drops new connections."""
    where = listener(sockets, backlog=0)
    for _ in range(3):
        waiting = socket.socket()
        waiting.setblocking(False)
        waiting.connect_ex(where)
        sockets.append(waiting)
    return where


def refusing(sockets):
    made = socket.socket()
    made.bind(("127.0.0.1", 0))
    sockets.append(made)
    return made.getsockname()


def connect(shell, monkeypatch, *addresses):
    found = [(socket.AF_INET, socket.SOCK_STREAM, 0, "", where) for where in addresses]
    monkeypatch.setattr(tcp_link.socket, "getaddrinfo", lambda *_, **__: found)
    recorder, began = RecordingListener(), time.monotonic()
    links = []
    shell.post(lambda: links.append(shell.connect(Address("somewhere", 1), recorder, None)))
    while not recorder.events and time.monotonic() - began < 20:
        time.sleep(0.005)
    shell.post(lambda: links[0].close())
    return recorder.events


def test_tries_the_next_address_while_one_is_unresponsive(shell, sockets, monkeypatch):
    dead, alive = silent(sockets), listener(sockets)
    assert connect(shell, monkeypatch, dead, alive) == ["open"]


def test_tries_the_next_address_immediately_after_a_refusal(shell, sockets, monkeypatch):
    assert connect(shell, monkeypatch, refusing(sockets), listener(sockets)) == ["open"]


def test_reports_the_last_error_when_all_addresses_fail(shell, sockets, monkeypatch):
    [event] = connect(shell, monkeypatch, refusing(sockets), refusing(sockets))
    assert event.startswith("somewhere:1: ") and "refused" in event
