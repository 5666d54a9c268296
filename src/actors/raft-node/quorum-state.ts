// The vote file, `quorum-state`, holds the latest term that this node has seen and its vote in that
// term. It's JSON with Kafka's field names (`FileQuorumStateStore`), and is replaced atomically.

import type { VoterSet } from "../../metadata/control-records.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { readSmallFile, replaceFile } from "../../storage/disk-steps.ts";
import { SpareRoom } from "./spare-room.ts";

export const VOTE_FILE = "quorum-state";
const FILE_BYTES_MAX = 64 * 1024;
const NO_NODE = -1;

export type Vote = { readonly term: number; readonly votedFor: number | null };

export function encodeVote({ term, votedFor }: Vote, voters: readonly number[]): Uint8Array {
  const state = {
    clusterId: "",
    leaderId: NO_NODE,
    leaderEpoch: term,
    votedId: votedFor ?? NO_NODE,
    appliedOffset: 0,
    currentVoters: voters.map((voterId) => ({ voterId })),
    data_version: 0,
  };
  return new TextEncoder().encode(JSON.stringify(state));
}

/** Reads Kafka's versions 0 and 1. */
export function decodeVote(bytes: Uint8Array): Outcome<Vote> {
  let state: unknown;
  try {
    state = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  } catch {
    return failure("corrupt", `${VOTE_FILE} is not JSON`);
  }
  if (typeof state !== "object" || state === null) {
    return failure("corrupt", `${VOTE_FILE} is not an object`);
  }
  const { leaderEpoch, votedId } = state as Record<string, unknown>;
  if (!isInt32(leaderEpoch) || leaderEpoch < 0 || !isInt32(votedId)) {
    return failure("corrupt", `${VOTE_FILE} has no valid leaderEpoch or votedId`);
  }
  return success({ term: leaderEpoch, votedFor: votedId < 0 ? null : votedId });
}

function isInt32(value: unknown): value is number {
  return typeof value === "number" && (value | 0) === value;
}

/** Returns null if the file doesn't exist. */
export function* readVote(directory: string): Routine<Outcome<Vote> | null> {
  const bytes = yield* readSmallFile(`${directory}/${VOTE_FILE}`, FILE_BYTES_MAX);
  return bytes === null ? null : decodeVote(bytes);
}

/** The vote is durable when this returns. */
export function* writeVote(directory: string, vote: Vote, voters: VoterSet): Routine<void> {
  const voterIds = voters.map(({ nodeId }) => nodeId);
  const bytes = encodeVote(vote, voterIds);
  const spare = new SpareRoom(directory);
  yield* spare.lend(() => replaceFile(`${directory}/${VOTE_FILE}`, bytes));
}
