"""A small scheduler for coroutines that do no I/O.

The client's cores are ordinary ``async def`` functions. They await only a :class:`Promise`,
:meth:`Engine.sleep` or each other. Nothing here reads a clock or a socket. Instead, a shell
(``_shell/threads.py``, ``_shell/loop.py``) calls :meth:`Engine.run` with the current time, always from
the same thread. The same core can therefore run on a thread, under asyncio, or in tests with simulated
time.
"""

from __future__ import annotations

import heapq
import random as random_module
import threading
from collections import deque
from typing import Any, Callable, Coroutine, Deque, Generator, Generic, List, Optional, Tuple, TypeVar

from .._log import get_logger
from ..errors import ClientTimeoutError

T = TypeVar("T")
log = get_logger("gofka")

#: Minimum number of timers before canceled ones are purged.
_TIMERS_MIN = 256


class Cancelled(BaseException):
    """Thrown into a task when it's canceled. Not an application error."""


class Promise(Generic[T]):
    """A future value. Await it or register a callback."""

    __slots__ = ("engine", "done", "value", "error", "_callbacks")

    def __init__(self, engine: Engine) -> None:
        self.engine = engine
        self.done = False
        self.value: Optional[T] = None
        self.error: Optional[BaseException] = None
        self._callbacks: Optional[List[Callable[[Promise[T]], None]]] = None

    def resolve(self, value: T) -> None:
        """Set the value, unless the promise is already done."""
        if not self.done:
            self.value = value
            self._finish()

    def reject(self, error: BaseException) -> None:
        if not self.done:
            self.error = error
            self._finish()

    def result(self) -> T:
        """Return the value or raise the error. The promise must be done."""
        assert self.done, "the promise is still pending"
        if self.error is not None:
            raise self.error
        return self.value  # type: ignore[return-value]

    def on_done(self, callback: Callable[[Promise[T]], None]) -> None:
        """Register a callback. It always runs asynchronously, even if the promise is already done."""
        if self.done:
            self.engine.call_soon(callback, self)
        elif self._callbacks is None:
            self._callbacks = [callback]
        else:
            self._callbacks.append(callback)

    def forget(self, callback: Callable[[Promise[T]], None]) -> None:
        """Unregister a callback. A promise may stay pending for months, so callbacks would otherwise leak."""
        if self._callbacks is not None and callback in self._callbacks:
            self._callbacks.remove(callback)

    def _finish(self) -> None:
        self.done = True
        callbacks, self._callbacks = self._callbacks, None
        if callbacks:
            for callback in callbacks:
                self.engine.call_soon(callback, self)

    def __await__(self) -> Generator[Promise[T], None, T]:
        if not self.done:
            yield self
        return self.result()


class Task(Promise[T]):
    """A running coroutine and the promise of its result."""

    __slots__ = ("_coroutine", "_waits_for", "_cancelled", "name")

    def __init__(self, engine: Engine, coroutine: Coroutine[Any, Any, T], name: str) -> None:
        super().__init__(engine)
        self._coroutine = coroutine
        self._waits_for: Optional[Promise[Any]] = None
        self._cancelled = False
        self.name = name
        engine.call_soon(self._step)

    def cancel(self) -> None:
        """Throw :class:`Cancelled` into the coroutine at its current await."""
        if not self.done and not self._cancelled:
            self._cancelled = True
            if self._waits_for is not None:
                self._waits_for.forget(self._wake)
                self._waits_for = None
            self.engine.call_soon(self._step)

    def _wake(self, promise: Promise[Any]) -> None:
        if self._waits_for is promise:
            self._waits_for = None
            self._step()

    def _step(self) -> None:
        if self.done:
            return
        try:
            if self._cancelled:
                self._cancelled = False
                waits_for = self._coroutine.throw(Cancelled())
            else:
                waits_for = self._coroutine.send(None)
        except StopIteration as end:
            self.resolve(end.value)
        except Cancelled as error:
            self.reject(error)
        except Exception as error:
            self.reject(error)
        else:
            self._waits_for = waits_for
            waits_for.on_done(self._wake)


class Timer:
    """Cancelable handle returned by :meth:`Engine.call_later`."""

    __slots__ = ("callback", "at")

    def __init__(self, at: float, callback: Callable[[], None]) -> None:
        self.at = at
        self.callback: Optional[Callable[[], None]] = callback

    def cancel(self) -> None:
        self.callback = None


class Engine:
    """One client's ready callbacks and timers. Not thread-safe."""

    def __init__(self, now: float = 0.0, random: Optional[random_module.Random] = None) -> None:
        #: Monotonic time of the current turn, in seconds.
        self.now = now
        self.random = random if random is not None else random_module.Random()
        self._ready: Deque[Tuple[Callable[..., None], Tuple[Any, ...]]] = deque()
        self._timers: List[Tuple[float, int, Timer]] = []
        self._timer_count = 0
        self._tidy_at = _TIMERS_MIN
        #: Called when work is scheduled. The asyncio shell uses it to schedule the next `run`.
        self.on_work: Optional[Callable[[], None]] = None

    def call_soon(self, callback: Callable[..., None], *args: Any) -> None:
        self._ready.append((callback, args))
        if self.on_work is not None:
            self.on_work()

    def call_later(self, delay_s: float, callback: Callable[[], None]) -> Timer:
        timer = Timer(self.now + max(0.0, delay_s), callback)
        self._timer_count += 1
        if len(self._timers) >= self._tidy_at:
            self._tidy()
        heapq.heappush(self._timers, (timer.at, self._timer_count, timer))
        if self.on_work is not None:
            self.on_work()
        return timer

    def _tidy(self) -> None:
        """Purge canceled timers. Those with a distant deadline would otherwise stay in the heap forever."""
        self._timers[:] = [each for each in self._timers if each[2].callback is not None]
        heapq.heapify(self._timers)
        self._tidy_at = max(_TIMERS_MIN, 2 * len(self._timers))

    def spawn(self, coroutine: Coroutine[Any, Any, T], name: str = "") -> Task[T]:
        """Start a coroutine. Awaiting the task raises its error. See also :meth:`daemon`."""
        return Task(self, coroutine, name)

    def daemon(self, coroutine: Coroutine[Any, Any, None], name: str) -> Task[None]:
        """Start a background coroutine, and log the error if it fails."""
        task = Task(self, coroutine, name)
        task.on_done(_log_failure)
        return task

    def promise(self) -> Promise[Any]:
        return Promise(self)

    async def sleep(self, delay_s: float) -> None:
        promise: Promise[None] = Promise(self)
        timer = self.call_later(delay_s, lambda: promise.resolve(None))
        try:
            await promise
        finally:
            timer.cancel()

    async def within(self, delay_s: float, promise: Promise[T], what: str) -> T:
        """Await `promise`, but raise :class:`ClientTimeoutError` after `delay_s` seconds.

        A timeout doesn't cancel the promise. If it's a task, the caller must cancel it.
        """
        either: Promise[None] = Promise(self)

        def ended(_: Promise[T]) -> None:
            either.resolve(None)

        promise.on_done(ended)
        timer = self.call_later(delay_s, lambda: either.resolve(None))
        try:
            await either
        finally:
            timer.cancel()
            promise.forget(ended)
        if not promise.done:
            raise ClientTimeoutError(f"{what}: timed out after {delay_s:.3g} s")
        return promise.result()

    def run(self, now: float) -> Optional[float]:
        """Run everything that is due at `now`. Return the next timer's deadline, or None if there are no
        timers.
        """
        self.now = max(self.now, now)
        ready, timers = self._ready, self._timers
        while True:
            while timers and (timers[0][0] <= self.now or timers[0][2].callback is None):
                timer = heapq.heappop(timers)[2]
                if timer.callback is not None:
                    ready.append((timer.callback, ()))
                    timer.callback = None
            if not ready:
                return timers[0][0] if timers else None
            for _ in range(len(ready)):
                callback, args = ready.popleft()
                try:
                    callback(*args)
                except Exception:  # A bug in a callback must not stop the client.
                    log.exception("a callback raised")


class Signal:
    """An edge-triggered event: :meth:`set` wakes only the tasks that are waiting at that moment."""

    __slots__ = ("_engine", "_promise")

    def __init__(self, engine: Engine) -> None:
        self._engine = engine
        self._promise: Promise[None] = Promise(engine)

    def set(self) -> None:
        promise, self._promise = self._promise, Promise(self._engine)
        promise.resolve(None)

    async def wait(self, timeout_s: Optional[float] = None) -> bool:
        """Wait for the next :meth:`set`. Return False on timeout."""
        promise = self._promise
        if timeout_s is None:
            await promise
            return True
        try:
            await self._engine.within(timeout_s, promise, "signal")
        except ClientTimeoutError:
            return False
        return True


def call_out(what: str, callback: Callable[..., Any], *arguments: Any) -> None:
    """Call an application callback, and log its exceptions instead of propagating them."""
    try:
        callback(*arguments)
    except Exception:
        log.exception("%s raised", what)
    except SystemExit:
        # On the client's thread, SystemExit would end the thread instead of the program.
        if threading.current_thread() is threading.main_thread():
            raise
        log.exception("%s called sys.exit(), which only works on the main thread", what)


async def gather(engine: Engine, coroutines: List[Coroutine[Any, Any, T]]) -> List[T]:
    """Run coroutines concurrently. Wait for all of them before raising the first error."""
    tasks = [engine.spawn(coroutine) for coroutine in coroutines]
    for task in tasks:
        if not task.done:
            finished: Promise[None] = Promise(engine)
            task.on_done(lambda _, finished=finished: finished.resolve(None))  # type: ignore[misc]
            await finished
    return [task.result() for task in tasks]


def _log_failure(task: Promise[None]) -> None:
    if task.error is not None and not isinstance(task.error, Cancelled):
        name = task.name if isinstance(task, Task) else ""
        log.error("%s failed with an exception", name, exc_info=task.error)
