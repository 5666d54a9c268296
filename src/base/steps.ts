// Sequential code over callbacks, without promises. A generator yields *steps*, functions that take
// a callback, and is resumed with the callback's argument. The order of events then depends only on
// the callbacks, which the simulator controls, and never on the microtask queue.

export type Step<T> = (done: (value: T) => void) => void;
export type Steps<T> = Generator<Step<unknown>, T, unknown>;

/** Waits for one step inside a `Steps` generator. */
export function* take<T>(step: Step<T>): Steps<T> {
  return (yield step as Step<unknown>) as T;
}

/** Waits for all steps, and returns their values in order. */
export function* takeAll<T>(steps: readonly Step<T>[]): Steps<T[]> {
  if (steps.length === 0) return [];
  return yield* take<T[]>((done) => {
    const values: T[] = Array.from({ length: steps.length });
    let missing = steps.length;
    steps.forEach((step, index) =>
      step((value) => {
        values[index] = value;
        missing -= 1;
        if (missing === 0) done(values);
      }),
    );
  });
}

export function runSteps<T>(steps: Steps<T>, done: (value: T) => void): void {
  const resume = (value: unknown): void => {
    const next = steps.next(value);
    if (next.done === true) done(next.value);
    else next.value(resume);
  };
  resume(undefined);
}

/** Wraps a step so that it runs once, however many callers wait for it. */
export function shared(step: Step<null>): Step<null> {
  const waiting: ((value: null) => void)[] = [];
  let state: "idle" | "running" | "done" = "idle";
  return (done) => {
    if (state === "done") return done(null);
    waiting.push(done);
    if (state === "running") return;
    state = "running";
    step(() => {
      state = "done";
      for (const resume of waiting.splice(0)) resume(null);
    });
  };
}
