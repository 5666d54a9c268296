// Whether a coordinator serves its partition (`CoordinatorRuntime.CoordinatorState`): first it reads it,
// then it serves until it gives the partition up. Where the partition cannot be read, it never serves.
//
// Beside it a coordinator takes what it needs of
//
//   journal.ts          to write records, and hear when they are durable
//   pending-changes.ts  to build on changes that are not durable yet
//   actors-by-id.ts     to have an actor for an id
//
// What is left for it to say: its records, whose they are, and what a request does.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ActorRef, Cast } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import type { PartitionProtocol } from "../partition/messages.ts";
import { load } from "./loading.ts";
import type { IdOf, Replay } from "./replay.ts";

/** What a coordinator hears when its partition has been read. Mix into its protocol. */
export type LoadingCasts = {
  loaded: Cast<{ outcome: Outcome<Replay>; context: null }>;
};

export type LoadingOutbox = {
  run(routine: Routine<Replay>, options: { context: null; into: "loaded" }): void;
};

export type LoadingSettings = {
  readonly partition: ActorRef<PartitionProtocol>;
  /** How much is read at once. */
  readonly chunkBytes: number;
  readonly idOf: IdOf;
};

export class Serving {
  #refusal: ErrorCode | undefined = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;

  /** Begins to read. */
  constructor(out: LoadingOutbox, { partition, chunkBytes, idOf }: LoadingSettings) {
    out.run(load(partition, chunkBytes, idOf), { context: null, into: "loaded" });
  }

  /** What a request hears that is not served; undefined: it is. */
  get refusal(): ErrorCode | undefined {
    return this.#refusal;
  }

  get isLoading(): boolean {
    return this.#refusal === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
  }

  /** False: the partition was given up meanwhile, and what was read is of no use. */
  loaded(outcome: Outcome<Replay>): boolean {
    if (!this.isLoading) return false;
    this.#refusal = outcome.ok ? undefined : ErrorCode.NOT_COORDINATOR;
    return true;
  }

  giveUp(): void {
    this.#refusal = ErrorCode.NOT_COORDINATOR;
  }
}
