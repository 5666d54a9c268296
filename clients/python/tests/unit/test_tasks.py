"""The scheduler's promises, tasks and timers, in simulated time."""

import pytest

from gofka._core.tasks import Cancelled, Engine, Promise, Signal, gather
from gofka.errors import ClientTimeoutError


def test_timers_run_in_order_and_can_be_cancelled():
    engine, events = Engine(), []
    engine.call_later(2, lambda: events.append(2))
    engine.call_later(1, lambda: events.append(1))
    engine.call_later(1.5, lambda: events.append("never")).cancel()
    assert engine.run(0) == 1
    assert engine.run(1) == 2
    assert engine.run(5) is None
    assert events == [1, 2]


def test_ignores_a_clock_that_goes_backward():
    engine = Engine(10)
    engine.run(12)
    engine.run(3)
    assert engine.now == 12


def test_task_propagates_values_and_errors():
    engine = Engine()

    async def inner(value):
        await engine.sleep(1)
        if value < 0:
            raise ValueError(value)
        return value

    async def outer():
        try:
            await inner(-1)
        except ValueError:
            return await inner(7)

    task = engine.spawn(outer())
    engine.run(0)
    engine.run(1)
    engine.run(2)
    assert task.result() == 7


def test_cancelling_runs_finally_blocks():
    engine, events = Engine(), []

    async def work():
        try:
            await engine.sleep(100)
        finally:
            events.append("cleaned")

    task = engine.spawn(work())
    engine.run(0)
    task.cancel()
    engine.run(0)
    assert events == ["cleaned"] and isinstance(task.error, Cancelled)
    task.cancel()
    assert engine.run(200) is None


def test_within_times_out_without_canceling_the_promise():
    engine = Engine()
    promise = Promise(engine)
    task = engine.spawn(engine.within(3, promise, "an answer"))
    engine.run(0)
    engine.run(3)
    with pytest.raises(ClientTimeoutError, match="an answer: timed out after 3 s"):
        task.result()
    promise.resolve(1)
    second = engine.spawn(engine.within(3, promise, "an answer"))
    engine.run(3)
    assert second.result() == 1


def test_promise_keeps_its_first_result():
    engine, events = Engine(), []
    promise = Promise(engine)
    promise.on_done(lambda done: events.append(done.value))
    promise.resolve(1)
    promise.resolve(2)
    promise.reject(ValueError())
    promise.on_done(lambda done: events.append(done.value))
    engine.run(0)
    assert events == [1, 1]


def test_signal_wakes_only_current_waiters():
    engine = Engine()
    signal = Signal(engine)
    signal.set()
    waiting = engine.spawn(signal.wait())
    late = engine.spawn(signal.wait(1))
    engine.run(0)
    assert not waiting.done
    engine.run(1)
    assert late.result() is False
    signal.set()
    engine.run(1)
    assert waiting.result() is True


def test_gather_waits_for_all_before_it_raises():
    engine, events = Engine(), []

    async def work(delay):
        await engine.sleep(delay)
        events.append(delay)
        if delay == 1:
            raise ValueError
        return delay

    task = engine.spawn(gather(engine, [work(1), work(2)]))
    for now in (0, 1, 2):
        engine.run(now)
    assert events == [1, 2] and isinstance(task.error, ValueError)
    both = engine.spawn(gather(engine, [work(3), work(4)]))
    for now in (2, 5, 6):
        engine.run(now)
    assert both.result() == [3, 4]


def test_engine_survives_a_callback_that_raises(caplog):
    engine, events = Engine(), []
    engine.call_soon(lambda: 1 / 0)
    engine.call_soon(events.append, 1)
    engine.run(0)
    assert events == [1] and "a callback raised" in caplog.text


def test_logs_a_daemon_that_fails(caplog):
    engine = Engine()

    async def dies():
        raise RuntimeError("of old age")

    engine.daemon(dies(), "the daemon")
    engine.run(0)
    assert "the daemon failed with an exception" in caplog.text and "of old age" in caplog.text


def test_canceled_waits_leak_no_timers_or_callbacks():
    engine = Engine()
    signal = Signal(engine)
    engine.call_later(1_000_000, lambda: None)
    for _ in range(1000):
        # Covers a consumer's unlimited wait, a timeout, and a canceled call.
        for limit in (float("inf"), 1, None):
            waiting = engine.spawn(signal.wait(limit))
            engine.run(engine.now)
            if limit == 1:
                engine.run(engine.now + 1)
            else:
                waiting.cancel()
                engine.run(engine.now)
            assert waiting.done
    assert len(engine._timers) < 300
    assert not signal._promise._callbacks
