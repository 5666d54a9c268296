// A routine is an actor's multi-step work, such as reading a file, calling a partition or waiting
// for a deadline. It's a generator that yields *effects* and is resumed with their outcomes. It
// reads like async code but uses no promises: each step is one turn of the actor, and the worker or
// the simulator decides the order.
//
// Every effect produces an `Outcome`, and faults are never thrown into a routine. Use
// `need(outcome)` to raise a fault, which then becomes the routine's own outcome.

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { FaultRaised, need, success } from "../../protocol/src/base/outcome.ts";
import type { Lease } from "../base/lease.ts";
import { release } from "../base/lease.ts";
import type { ActorRef, ArgsOf, Calls, Protocol, ReplyOf } from "./actor.ts";
import type { DiskArgs, DiskOperation, DiskRequest, DiskResult, Job } from "./ports.ts";

/**
 * A condition that one routine waits for. Use `SharedSignal` for several. A signal fired before the
 * wait is remembered, so no wake-up is lost.
 */
export type Signal = {
  fired: boolean;
  /** Set by the worker while a routine waits. */
  waiting: { wake(): void } | undefined;
};

export function newSignal(): Signal {
  return { fired: false, waiting: undefined };
}

export function fire(signal: Signal): void {
  if (signal.waiting === undefined) signal.fired = true;
  else signal.waiting.wake();
}

export type Effect =
  | { readonly effect: "disk"; readonly request: DiskRequest }
  | {
      readonly effect: "ask";
      readonly to: ActorRef<Protocol>;
      readonly kind: string;
      readonly args: unknown;
      readonly timeoutMs: number;
    }
  | { readonly effect: "job"; readonly job: Job }
  /** Results in `true` if the signal fired, or `false` on timeout. */
  | { readonly effect: "signal"; readonly signal: Signal; readonly timeoutMs: number }
  | { readonly effect: "sleep"; readonly delayMs: number }
  /** Resumes after pending I/O events have run, and `restMs` later if there were any. */
  | { readonly effect: "giveWay"; readonly restMs: number }
  /** Runs the effects concurrently, and results in their outcomes in the given order. */
  | { readonly effect: "all"; readonly effects: readonly Effect[] };

export type Routine<T> = Generator<Effect, T, unknown>;

// ------------------------------------------------- effects as data, for use in `all`

export function diskEffect<K extends DiskOperation>(operation: K, args: DiskArgs<K>): Effect {
  return { effect: "disk", request: { operation, args } as DiskRequest };
}

export function askEffect<P extends Protocol, K extends Calls<P>>(
  to: ActorRef<P>,
  kind: K,
  args: ArgsOf<P, K>,
  timeoutMs: number,
): Effect {
  return { effect: "ask", to, kind, args, timeoutMs };
}

// ------------------------------------------------- nested routines

/** Runs a routine and returns its outcome, catching any fault that it raises. */
export function* attempt<T>(routine: Routine<T>): Routine<Outcome<T>> {
  try {
    return success(yield* routine);
  } catch (error) {
    if (error instanceof FaultRaised) return error.fault;
    throw error;
  }
}

// ------------------------------------------------- effects as steps

/** Runs a disk operation and returns its outcome. */
export function* tryDisk<K extends DiskOperation>(
  operation: K,
  args: DiskArgs<K>,
): Routine<Outcome<DiskResult<K>>> {
  return (yield diskEffect(operation, args)) as Outcome<DiskResult<K>>;
}

/** Runs a disk operation and raises its fault, if any. */
export function* disk<K extends DiskOperation>(
  operation: K,
  args: DiskArgs<K>,
): Routine<DiskResult<K>> {
  return need((yield diskEffect(operation, args)) as Outcome<DiskResult<K>>);
}

export function* ask<P extends Protocol, K extends Calls<P>>(
  to: ActorRef<P>,
  kind: K,
  args: ArgsOf<P, K>,
  timeoutMs: number,
): Routine<Outcome<ReplyOf<P, K>>> {
  return (yield askEffect(to, kind, args, timeoutMs)) as Outcome<ReplyOf<P, K>>;
}

/** Calls several actors concurrently, and returns their outcomes in order. */
export function* askAll<R>(questions: readonly Effect[]): Routine<readonly Outcome<R>[]> {
  const [only] = questions;
  if (only === undefined) return [];
  if (questions.length === 1) return [(yield only) as Outcome<R>];
  return need((yield { effect: "all", effects: questions }) as Outcome<readonly Outcome<R>[]>);
}

/** Like `askAll`, but `atOnce` at a time, so that a thousand actors don't hit the disk together. */
export function* askInGroups<R>(
  questions: readonly Effect[],
  atOnce: number,
): Routine<readonly Outcome<R>[]> {
  const outcomes: Outcome<R>[] = [];
  for (let from = 0; from < questions.length; from += atOnce) {
    outcomes.push(...(yield* askAll<R>(questions.slice(from, from + atOnce))));
  }
  return outcomes;
}

export function* runJob(job: Job): Routine<Outcome<Uint8Array>> {
  return (yield { effect: "job", job }) as Outcome<Uint8Array>;
}

export function* sleep(delayMs: number): Routine<void> {
  yield { effect: "sleep", delayMs };
}

/** Runs a routine that borrows a lease's bytes, and then releases the lease. */
export function* borrowing<T>(lease: Lease, use: (bytes: Uint8Array) => Routine<T>): Routine<T> {
  const result = yield* use(lease);
  release(lease);
  return result;
}

/**
 * Lets pending requests run before long background work continues. If any have run since the last
 * rest, also pauses for `restMs` to leave CPU time for their senders.
 */
export function* giveWay(restMs = 0): Routine<void> {
  yield { effect: "giveWay", restMs };
}

/** Returns true if the signal fired before the timeout. */
export function* waitFor(signal: Signal, timeoutMs: number): Routine<boolean> {
  return need((yield { effect: "signal", signal, timeoutMs }) as Outcome<boolean>);
}

/**
 * A signal that any number of an actor's routines can wait for. Unlike `Signal`, it only wakes the
 * current waiters and remembers nothing.
 */
export class SharedSignal {
  readonly #waiting = new Set<Signal>();

  /** Returns true if the signal fired before the timeout. */
  *wait(timeoutMs: number): Routine<boolean> {
    const own = newSignal();
    this.#waiting.add(own);
    const hasFired = yield* waitFor(own, timeoutMs);
    this.#waiting.delete(own);
    return hasFired;
  }

  fire(): void {
    for (const own of this.#waiting) fire(own);
    this.#waiting.clear();
  }
}
