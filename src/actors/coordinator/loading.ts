// A coordinator's lifecycle (`CoordinatorRuntime.CoordinatorState`): it loads its partition, then
// serves requests until it resigns. If loading fails, it never serves.
//
// This folder has the building blocks that all coordinators share:
//
//   replay.ts           reduces the log to the latest record per key
//   journal.ts          writes records and reports when they are durable
//   pending-changes.ts  lets requests build on changes that aren't durable yet
//   actors-by-id.ts     runs one actor per ID
//
// Each coordinator adds its own record formats and request handlers.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, need } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { ActorRef, Cast } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, sleep } from "../../runtime/routine.ts";
import type { PartitionProtocol } from "../partition/messages.ts";
import type { IdOf } from "./replay.ts";
import { Replay } from "./replay.ts";

/** Part of the coordinator's protocol: the result of loading. */
export type LoadingCasts = {
  loaded: Cast<{ outcome: Outcome<Replay>; context: null }>;
};

type LoadingOutbox = {
  run(routine: Routine<Replay>, options: { context: null; into: "loaded" }): void;
};

type LoadingSettings = {
  readonly partition: ActorRef<PartitionProtocol>;
  /** Bytes to read per fetch. */
  readonly chunkBytes: number;
  readonly idOf: IdOf;
};

export class Serving {
  #refusal: ErrorCode | undefined = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;

  /** Starts loading. */
  constructor(out: LoadingOutbox, { partition, chunkBytes, idOf }: LoadingSettings) {
    out.run(load(partition, chunkBytes, idOf), { context: null, into: "loaded" });
  }

  /** The error for incoming requests, or undefined while the coordinator is serving. */
  get refusal(): ErrorCode | undefined {
    return this.#refusal;
  }

  get isLoading(): boolean {
    return this.#refusal === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
  }

  /**
   * Returns false if the coordinator resigned during loading. The caller then ignores the result.
   */
  loaded(outcome: Outcome<Replay>): boolean {
    if (!this.isLoading) return false;
    this.#refusal = outcome.ok ? undefined : ErrorCode.NOT_COORDINATOR;
    return true;
  }

  giveUp(): void {
    this.#refusal = ErrorCode.NOT_COORDINATOR;
  }
}

// ------------------------------------------------------------ reading the partition

const EARLIEST = -2;
const LIST_OFFSETS_VERSION = 9;
/** Retry delay for records that are in the log but not readable until they are synced. */
const NOT_YET_VISIBLE_MS = 10;

/** Reads the whole partition. Raises a fault if it can't be read. */
function* load(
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
  // Get the end offset after ListOffsets confirms leadership. Until then, the log can be truncated
  // or grow.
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
