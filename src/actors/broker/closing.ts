// Closes the partitions of a worker when its node stops, in turns: a stop has little time, and thousands of
// logs may need more. After each turn the node hears how much is left, and grants another one for as long as
// something is done in each. A data directory that stands still is waited for once.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { askAll, askEffect } from "../../runtime/routine.ts";
import type { PartitionCheckpoint } from "../partition/messages.ts";
import type { Drained } from "./messages.ts";
import type { Checkpoints } from "./partitions.ts";
import { noCheckpoints, PARTITIONS_AT_ONCE, reportCheckpoints } from "./partitions.ts";
import type { BrokerState, OwnPartition } from "./state.ts";

type Closed = PartitionCheckpoint & { readonly clean: boolean };

export class Closing {
  readonly #b: BrokerState;
  #left: OwnPartition[];
  readonly #notClean: Set<string>;
  readonly #checkpoints: Checkpoints;
  #isReported = false;

  constructor(b: BrokerState) {
    this.#b = b;
    this.#left = [...b.partitions.values()];
    const failed = b.directories.filter(({ failure }) => failure !== undefined);
    this.#notClean = new Set(failed.map(({ path }) => path));
    this.#checkpoints = noCheckpoints(b);
  }

  *turn(withinMs: number): Routine<Drained> {
    const { environment } = this.#b;
    const untilMs = environment.monotonicMs() + withinMs;
    const leftMs = (): number => untilMs - environment.monotonicMs();
    // What is begun late would be taken for what stands still.
    const isEarly = (): boolean => leftMs() > withinMs / 2;
    while (this.#left.length > 0 && isEarly()) {
      const group = this.#left.splice(0, PARTITIONS_AT_ONCE);
      const questions = group.map(({ ref }) => askEffect(ref, "close", {}, leftMs()));
      const outcomes = yield* askAll<Closed>(questions);
      outcomes.forEach((outcome, i) => this.#closed(group[i]!, outcome));
    }
    if (this.#left.length === 0 && !this.#isReported && isEarly()) yield* this.#report();
    const left = this.#left.length + (this.#isReported ? 0 : 1);
    return { notClean: [...this.#notClean], left };
  }

  #closed({ home, directory, leaving }: OwnPartition, outcome: Outcome<Closed>): void {
    if (home === undefined) return;
    if (!outcome.ok || !outcome.value.clean) this.#notClean.add(home.path);
    if (!outcome.ok) {
      if (outcome.fault === "timeout") this.#left = this.#left.filter((own) => own.home !== home);
    } else if (!leaving) {
      const { clean: _, ...checkpoint } = outcome.value;
      this.#checkpoints.get(home)?.push({ directory, ...checkpoint });
    }
  }

  *#report(): Routine<void> {
    for (const [path, reported] of yield* reportCheckpoints(this.#b, this.#checkpoints)) {
      if (!reported.ok) this.#notClean.add(path);
    }
    this.#isReported = true;
  }
}
