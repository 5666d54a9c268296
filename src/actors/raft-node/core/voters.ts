// Voter sets, their majorities, and which set applies at each offset. A set applies as soon as it's
// appended, committed or not (Raft dissertation 4.1). If its entry is truncated, the previous set
// applies again.

import type { Voter, VoterSet } from "../../../metadata/control-records.ts";

export type { Voter, VoterSet } from "../../../metadata/control-records.ts";

/** A voter set and the offset of its entry, or -1 if it comes from the configuration. */
export type VotersAt = { readonly offset: number; readonly voters: VoterSet };

/** Directory id of a voter without a disk (Kafka's `DirectoryId.LOST`). No real directory has it. */
export const LOST_DIRECTORY = "AAAAAAAAAAAAAAAAAAAAAQ";

/**
 * Whether the voter's disk was lost and no new disk has its vote yet. Majorities are counted
 * without it. Its entry only records that the node should vote again.
 */
export function isVacant({ directoryId }: Pick<Voter, "directoryId">): boolean {
  return directoryId === LOST_DIRECTORY;
}

export function countVotes(voters: VoterSet): number {
  return voters.filter((voter) => !isVacant(voter)).length;
}

export function majorityOf(voters: VoterSet): number {
  return Math.floor(countVotes(voters) / 2) + 1;
}

export function voterOf(voters: VoterSet, nodeId: number): Voter | undefined {
  return voters.find((voter) => voter.nodeId === nodeId);
}

/** Whether the node, with this disk, is a voter. */
export function isVoter(voters: VoterSet, nodeId: number, directoryId: string | null): boolean {
  const voter = voterOf(voters, nodeId);
  if (voter === undefined) return false;
  return voter.directoryId === null || voter.directoryId === directoryId;
}

/** The largest value that a majority of the voters has reached. */
export function reachedByMajority(voters: VoterSet, valueOf: (nodeId: number) => number): number {
  const values = voters.map(({ nodeId }) => valueOf(nodeId)).sort((a, b) => b - a);
  return values[majorityOf(voters) - 1] ?? 0;
}

export class VoterHistory {
  #sets: VotersAt[];

  /** `sets` must be non-empty and in ascending order. */
  constructor(sets: readonly VotersAt[]) {
    this.#sets = [...sets];
  }

  get latest(): VotersAt {
    return this.#sets.at(-1)!;
  }

  /** The set that a snapshot ending at `endOffset` has to carry. */
  before(endOffset: number): VotersAt {
    return this.#sets.findLast(({ offset }) => offset < endOffset) ?? this.#sets[0]!;
  }

  /** The sets that may end up applying: the last committed one and all later ones. */
  since(committedEnd: number): readonly VotersAt[] {
    const committed = this.before(committedEnd);
    return this.#sets.filter(({ offset }) => offset >= committed.offset);
  }

  append(set: VotersAt): void {
    this.#sets.push(set);
  }

  truncateTo(end: number): void {
    const [first, ...others] = this.#sets;
    this.#sets = [first!, ...others.filter(({ offset }) => offset < end)];
  }

  /** Drops the sets that were superseded before `endOffset`. */
  trimTo(endOffset: number): void {
    const first = this.before(endOffset);
    this.#sets = [first, ...this.#sets.filter(({ offset }) => offset > first.offset)];
  }

  /** Replaces the history with the set from a snapshot. */
  resetTo(set: VotersAt): void {
    this.#sets = [set];
  }
}
