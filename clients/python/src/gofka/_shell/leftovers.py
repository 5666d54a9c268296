"""Cleans up clients that are garbage collected, or still open at exit, without being closed.

A blocking producer delivers its queued records, with a time limit. An asyncio producer's loop has ended
by then, so it can only log how many records were lost. A blocking consumer leaves its group.
"""

from __future__ import annotations

import atexit
import os
import sys
import threading
import time
import weakref
from typing import TYPE_CHECKING, Iterable, Set, Union

from .._errors import GofkaError
from .._log import get_logger

if TYPE_CHECKING:
    from .._core.accumulator import PendingBatch
    from .._core.consumer import ConsumerCore
    from .._core.producer import ProducerCore
    from .threads import ThreadShell

log = get_logger("gofka")

#: Time allowed for delivering records at exit. Close the producer to wait longer.
DELIVERY_LIMIT_S = 10.0
#: Time allowed for leaving a group at exit.
LEAVE_LIMIT_S = 2.0
#: Extra time for the client's thread to clean up after either limit.
GRACE_S = 1.0


class Leftover:
    """Delivers a blocking producer's last records. Must not reference the producer, or it's never
    collected.
    """

    def __init__(self, shell: ThreadShell, core: ProducerCore) -> None:
        self._shell = shell
        self._core = core
        self._begun = False
        self._over = threading.Event()
        _open.add(self)
        _watch_exit()

    def forget(self) -> None:
        """Skip the cleanup, because the producer was closed."""
        _open.discard(self)

    def deliver(self) -> None:
        """Start delivering and return immediately. Safe to call from any thread."""
        if self._begun:
            return
        self._begun = True
        if not self._core.accumulator.incomplete or not self._shell.started:
            self._end()
            return
        try:
            self._shell.post(self._close)
        except GofkaError:
            self._end()

    def wait(self, limit_s: float) -> None:
        self._over.wait(max(0.0, limit_s))

    # On the shell's thread.

    def _close(self) -> None:
        accumulator = self._core.accumulator
        with accumulator.lock:
            waiting = list(accumulator.incomplete)
        closing = self._core.client.engine.spawn(self._core.close(DELIVERY_LIMIT_S), "last flush")

        def closed(_: object) -> None:
            _log_lost(sum(map(_lost, waiting)), "close the producer, or use it in a `with` block")
            self._end()

        closing.on_done(closed)

    def _end(self) -> None:
        self._shell.stop()
        _open.discard(self)
        self._over.set()


class Membership:
    """Makes an unclosed blocking consumer leave its group.

    Otherwise a restarted program would get no partitions until the old session expires (45 seconds by
    default). Nothing is committed, because it's unknown which records were processed.
    """

    def __init__(self, shell: ThreadShell, core: ConsumerCore) -> None:
        self._shell = shell
        self._core = core
        self._begun = self._is_dropped = False
        self._over = threading.Event()
        _open.add(self)
        _watch_exit()

    def forget(self) -> None:
        """Skip the cleanup, because the consumer is being closed."""
        self._begun = True
        self._end()

    def deliver(self) -> None:
        """Start leaving the group. The consumer stays open, so a poll on another thread doesn't fail."""
        if self._begun:
            return
        self._begun = True
        if self._core.membership is None:
            self._end()
            return
        try:
            self._shell.post(self._leave)
        except GofkaError:
            self._end()

    def wait(self, limit_s: float) -> None:
        self._over.wait(max(0.0, min(limit_s, LEAVE_LIMIT_S + GRACE_S)))

    def drop(self) -> None:
        """Leave the group and stop the thread, because the consumer was garbage collected."""
        self._is_dropped = True
        self.deliver()
        if self._over.is_set():
            self._shell.stop()

    # On the shell's thread.

    def _leave(self) -> None:
        from .._core.group.membership import leave_within

        membership = self._core.membership
        if membership is None:
            return self._end()
        leaving = self._core.engine.spawn(
            leave_within(self._core.engine, membership, LEAVE_LIMIT_S), "leave group"
        )
        leaving.on_done(lambda _: self._end())

    def _end(self) -> None:
        _open.discard(self)
        self._over.set()
        if self._is_dropped:
            self._shell.stop()


def note_asyncio(core: ProducerCore) -> None:
    """Log an asyncio producer's undelivered records when it's collected or the program exits."""
    weakref.finalize(core, _log_unsent, core.accumulator.incomplete)


#: Strong references, so that a collected producer's records are still delivered before exit.
_open: Set[Union[Leftover, Membership]] = set()
_watched_pid = -1


def _watch_exit() -> None:
    """Register the exit hook once per process. `multiprocessing` children exit without running `atexit`."""
    global _watched_pid
    if _watched_pid == os.getpid():
        return
    if _watched_pid == -1:
        atexit.register(_deliver_all)
    _watched_pid = os.getpid()
    if "multiprocessing.process" in sys.modules:
        from multiprocessing.util import Finalize

        Finalize(None, _deliver_all, exitpriority=0)


def _deliver_all() -> None:
    left = list(_open)
    for each in left:
        each.deliver()
    deadline = time.monotonic() + DELIVERY_LIMIT_S + GRACE_S
    for each in left:
        each.wait(deadline - time.monotonic())


def _lost(batch: PendingBatch) -> int:
    if batch.pieces is not None:
        return sum(_lost(piece) for _, piece in batch.pieces)
    return batch.count if batch.error is not None or not batch.done else 0


def _log_unsent(batches: Iterable[PendingBatch]) -> None:
    _log_lost(sum(map(_lost, list(batches))), "await close(), or use the producer in an `async with` block")


def _log_lost(lost: int, advice: str) -> None:
    if lost:
        log.warning("%d records were not delivered because their producer was never closed; %s", lost, advice)
