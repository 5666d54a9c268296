// Where the time of a produced batch goes, for requests that are traced. Nothing of this is there while none is.

import type { ProduceReply, ProduceTimes } from "../messages.ts";
import type { PartitionState } from "../state.ts";

/** Whoever is never answered is forgotten by then. */
const WAITING_MAX = 1_000;

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** A batch that is in the log and not acknowledged yet. */
type Waiting = {
  readonly end: number;
  readonly times: Mutable<ProduceTimes>;
  readonly writtenMs: number;
  /** When it counted here. */
  ownMs: number | undefined;
};

export type Timing = {
  /** Of the batch that is being written. */
  current: { readonly askedMs: number; readonly beganMs: number } | undefined;
  waiting: Waiting[];
};

/** The batch that the write queue has come to. */
export function beginTimes(p: PartitionState, askedMs: number): void {
  p.timing ??= { current: undefined, waiting: [] };
  p.timing.current = { askedMs, beganMs: p.environment.monotonicMs() };
}

/** It may not have been written at all. */
export function endTimes(p: PartitionState): void {
  if (p.timing === undefined) return;
  p.timing.current = undefined;
  if (p.timing.waiting.length === 0) p.timing = undefined;
}

/** It is written; the rest is filled in until it is answered. */
export function withTimes(p: PartitionState, reply: ProduceReply): ProduceReply {
  const { current, waiting } = p.timing ?? {};
  if (p.timing === undefined || current === undefined || waiting === undefined) return reply;
  const writtenMs = p.environment.monotonicMs();
  const times = {
    queueMs: current.beganMs - current.askedMs,
    appendMs: writtenMs - current.beganMs,
    ...{ syncMs: 0, replicationMs: 0 },
  };
  p.timing.current = undefined;
  if (waiting.length >= WAITING_MAX) waiting.shift();
  waiting.push({ end: p.log.logEndOffset, times, writtenMs, ownMs: undefined });
  return { ...reply, times };
}

/** So much counts here, and so much everywhere; whoever is answered for it is so in this very turn. */
export function noteTimes(p: PartitionState, ownEnd: number, end: number): void {
  const { timing } = p;
  if (timing === undefined) return;
  const nowMs = p.environment.monotonicMs();
  for (const batch of timing.waiting) {
    if (batch.end > ownEnd) continue;
    batch.ownMs ??= nowMs;
    batch.times.syncMs = batch.ownMs - batch.writtenMs;
    batch.times.replicationMs = nowMs - batch.ownMs;
  }
  timing.waiting = timing.waiting.filter((batch) => batch.end > end);
  if (timing.waiting.length === 0 && timing.current === undefined) p.timing = undefined;
}
