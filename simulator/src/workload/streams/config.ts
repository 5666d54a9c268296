// Draws the settings of a streams application from the seed.

import type { Prng } from "../../../../src/base/prng.ts";

export type StreamsDraw = {
  readonly processes: number;
  readonly partitions: number;
  readonly words: number;
  /** Mean time between two words. */
  readonly wordMs: number;
  /** If false, processing is at-least-once, and words may be counted twice. */
  readonly isExactlyOnce: boolean;
  readonly isCached: boolean;
  readonly standbys: number;
  readonly recoveryLagMax: number;
  readonly commitMs: number;
  readonly transactionMs: number;
  /** Mean times until a process is killed, paused, or cleanly restarted. 0 means never. */
  readonly killMs: number;
  readonly freezeMs: number;
  readonly moveMs: number;
  /** Kills per thousand that are power cuts, which may roll back the state directory. */
  readonly powerCutPerMille: number;
};

export function drawStreams(prng: Prng): StreamsDraw {
  return {
    processes: prng.between(1, 3),
    partitions: prng.between(1, 4),
    words: prng.between(2, 8),
    wordMs: prng.pick([5, 20, 60]),
    isExactlyOnce: prng.chance(0.8),
    isCached: prng.chance(0.3),
    standbys: prng.between(0, 1),
    recoveryLagMax: prng.pick([0, 10_000]),
    commitMs: prng.pick([20, 100, 400]),
    transactionMs: prng.pick([300, 1_000, 3_000]),
    killMs: prng.pick([0, 1_500, 5_000]),
    freezeMs: prng.pick([0, 2_000, 6_000]),
    moveMs: prng.pick([0, 2_000, 6_000]),
    powerCutPerMille: prng.pick([0, 300]),
  };
}
