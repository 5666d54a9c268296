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
import { failure, need } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ActorRef, Cast } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, sleep } from "../../runtime/routine.ts";
import type { PartitionProtocol } from "../partition/messages.ts";
import type { IdOf } from "./replay.ts";
import { Replay } from "./replay.ts";

/** What a coordinator hears when its partition has been read. Mix into its protocol. */
export type LoadingCasts = {
  loaded: Cast<{ outcome: Outcome<Replay>; context: null }>;
};

type LoadingOutbox = {
  run(routine: Routine<Replay>, options: { context: null; into: "loaded" }): void;
};

type LoadingSettings = {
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

// Reads a coordinator's partition from its start to its end, once, before any request is served.

const EARLIEST = -2;
const LIST_OFFSETS_VERSION = 9;
/** What is in the log and not yet visible will be, as soon as it is synced. */
const NOT_YET_VISIBLE_MS = 10;

/** A fault when the log cannot be read. */
export function* load(
  partition: ActorRef<PartitionProtocol>,
  chunkBytes: number,
  idOf: IdOf,
): Routine<Replay> {
  const question = {
    timestamp: EARLIEST,
    readCommitted: false,
    currentLeaderEpoch: -1,
    version: LIST_OFFSETS_VERSION,
  };
  const start = need(yield* ask(partition, "listOffset", question, Infinity));
  // Only a leader has answered that. Before it led, its log may have been cut, or have grown.
  const opened = need(yield* ask(partition, "opened", {}, Infinity));
  const { logEndOffset } = need(opened);
  if (start.errorCode !== ErrorCode.NONE) return raise(start.errorCode);
  const replay = new Replay(idOf);
  for (let offset = start.offset; offset < logEndOffset;) {
    const args = {
      fetchOffset: offset,
      maxBytes: chunkBytes,
      wholeFirstBatch: true,
      currentLeaderEpoch: -1,
      lastFetchedEpoch: -1,
      readCommitted: false,
    };
    const fetched = need(yield* ask(partition, "fetch", args, Infinity));
    if (fetched.errorCode !== ErrorCode.NONE) return raise(fetched.errorCode);
    if (fetched.records.byteLength === 0) yield* sleep(NOT_YET_VISIBLE_MS);
    else offset = replay.add(fetched.records, offset);
  }
  return replay;
}

function raise(errorCode: ErrorCode): never {
  return need<never>(
    failure("refused", `reading the coordinator's partition failed with error code ${errorCode}`),
  );
}
