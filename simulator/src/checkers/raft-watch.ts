// Checks Raft's safety properties after every step of every node, against the data that is durable
// on their disks.
//
// Elections: each term has one leader, and no node votes twice in it. Terms and votes are on disk
// before they're sent, and never decrease. A leader has every committed entry.
//
// The log: a commit ends with an entry from the leader's term, is on a majority of disks, and never
// changes. Logs that match at an offset match before it. Voters change only after a commit in the
// current term. A read sees everything committed before it started.

import type { RaftMessage } from "../../../src/actors/raft-node/core/messages.ts";
import type { RaftEffect, RaftEvent, RaftState } from "../../../src/actors/raft-node/core/state.ts";
import { votersOf } from "../../../src/actors/raft-node/core/state.ts";
import { RaftSteps } from "../../../src/actors/raft-node/core/step.ts";
import { isVoter, majorityOf } from "../../../src/actors/raft-node/core/voters.ts";
import type { SimDisk } from "../twins/disk.ts";
import { durableMetadata } from "./durable-log.ts";
import { replaceMethod } from "../core/replace-method.ts";
import type { Verdict } from "../core/verdict.ts";

export const METADATA_DIRECTORY = "/data/gofka-metadata-0";

/** A committed position in the log. The leader of term `byTerm` committed it first. */
type CommittedPosition = { readonly epoch: number; readonly end: number; readonly byTerm: number };

type KnownDisk = { readonly nodeId: number; readonly directoryId: string; readonly key: string };

export class RaftWatch {
  committedEnd = 0;
  /** State of the last node to commit while every voter had a directory id. */
  pinned: RaftState | undefined;
  private readonly verdict: Verdict;
  private readonly diskOf: (nodeId: number) => SimDisk;
  /** Every disk that has existed. An entry on a lost disk still counted toward its majority. */
  private readonly disks = new Map<SimDisk, KnownDisk>();
  private readonly leaders = new Map<number, number>();
  private readonly votes = new Map<string, number>();
  private readonly sentTerms = new Map<string, number>();
  private readonly committed = new Map<number, CommittedPosition>();
  /** Each batch's checksum and predecessor, keyed by its epoch and end offset. */
  private readonly batches = new Map<string, string>();
  private readonly voters = new Map<number, string>();
  private readonly reads = new WeakMap<RaftState, Map<number, number>>();

  constructor(verdict: Verdict, diskOf: (nodeId: number) => SimDisk) {
    this.verdict = verdict;
    this.diskOf = diskOf;
  }

  /** True if the node is a voter in the committed and pending voter sets, and has all committed metadata. */
  votesAgain(nodeId: number): boolean {
    const directoryId = this.disks.get(this.diskOf(nodeId))?.directoryId ?? "";
    const sets = this.pinned?.voterHistory.since(this.committedEnd) ?? [];
    const hasVote =
      sets.length > 0 && sets.every(({ voters }) => isVoter(voters, nodeId, directoryId));
    return hasVote && this.hasAll(nodeId);
  }

  /** Starts watching. Returns a function that stops it. */
  begin(): () => void {
    // oxlint-disable-next-line typescript/no-this-alias
    const watch = this;
    return replaceMethod(
      RaftSteps.prototype,
      "take",
      (take: RaftSteps["take"]) =>
        function watched(this: RaftSteps, event: RaftEvent): readonly RaftEffect[] {
          watch.before(this.state, event);
          const effects = take.call(this, event);
          watch.after(this.state, effects);
          return effects;
        },
    );
  }

  private before(state: RaftState, event: RaftEvent): void {
    const directoryId = state.directoryId ?? "";
    const { nodeId } = state;
    const disk = this.diskOf(nodeId);
    if (this.disks.get(disk)?.directoryId !== directoryId) {
      // A disk restored from an older copy keeps its id, but has lost its recent terms and votes.
      this.disks.set(disk, { nodeId, directoryId, key: `disk ${this.disks.size} ${directoryId}` });
    }
    if (event.event !== "read") return;
    let reads = this.reads.get(state);
    if (reads === undefined) this.reads.set(state, (reads = new Map()));
    reads.set(event.read, this.committedEnd);
  }

  private after(state: RaftState, effects: readonly RaftEffect[]): void {
    for (const effect of effects) this.look(state, effect, effects);
  }

  private look(state: RaftState, effect: RaftEffect, all: readonly RaftEffect[]): void {
    switch (effect.effect) {
      case "appendLeaderChange":
        return this.leads(state, effect.granting.includes(state.nodeId));
      case "appendVoters":
        return this.votersChange(state);
      case "appendBatches":
        return this.logsMatch(state, effect);
      case "send":
        return this.sent(state, effect.to, effect.message);
      case "sendEntries":
      case "sendSnapshot":
        return this.sendsTerm(state, effect.message.term);
      case "answerRead": {
        const from = this.reads.get(state)?.get(effect.read) ?? 0;
        this.hold(
          effect.end === null || effect.end >= from,
          "a read sees what was committed before it",
          () => `node ${state.nodeId} reads up to ${effect.end}, ${from} was committed`,
        );
        return;
      }
      case "commit":
        return this.commits(state, effect.end, all);
      default:
        return;
    }
  }

  private hold(condition: boolean, invariant: string, detail: () => string): void {
    this.verdict.hold(condition, invariant, detail);
  }

  // Terms and votes

  private sent(state: RaftState, to: number, message: RaftMessage): void {
    this.sendsTerm(state, message.term);
    if (message.kind === "voteReply" && message.granted) this.votesFor(state, to);
  }

  /** Checks the disk the first time that a node sends each term. */
  private sendsTerm(state: RaftState, term: number): void {
    const key = this.keyOf(state);
    const known = this.sentTerms.get(key) ?? 0;
    this.hold(term >= known, "a term never decreases", () => {
      return `node ${state.nodeId} sends term ${term} after ${known}`;
    });
    if (term <= known) return;
    this.sentTerms.set(key, term);
    const { vote, lastEpoch } = this.onDisk(state);
    this.hold(
      Math.max(vote?.term ?? 0, lastEpoch) >= term,
      "a term is on disk before it's sent",
      () => `node ${state.nodeId} sends term ${term}, on disk ${vote?.term} and ${lastEpoch}`,
    );
  }

  private votesFor(state: RaftState, candidate: number): void {
    const { term, nodeId } = state;
    const key = `${this.keyOf(state)} ${term}`;
    const known = this.votes.get(key) ?? candidate;
    this.hold(known === candidate, "no node votes twice in a term", () => {
      return `node ${nodeId} votes for ${known} and ${candidate} in term ${term}`;
    });
    this.votes.set(key, candidate);
    const { vote } = this.onDisk(state);
    this.hold(
      vote?.term === term && vote.votedFor === candidate,
      "a vote is on disk before it's sent",
      () => `node ${nodeId} votes for ${candidate} in ${term}, on disk ${JSON.stringify(vote)}`,
    );
  }

  private keyOf({ nodeId }: RaftState): string {
    return this.disks.get(this.diskOf(nodeId))?.key ?? "";
  }

  /** True if every committed entry is durable on the node's disk. */
  private hasAll(nodeId: number): boolean {
    const found = durableMetadata(this.diskOf(nodeId), METADATA_DIRECTORY);
    const end = this.committedEnd;
    return (found.snapshot?.endOffset ?? 0) >= end || found.batchAt(end) !== undefined;
  }

  private onDisk(state: RaftState): ReturnType<typeof durableMetadata> {
    return durableMetadata(this.diskOf(state.nodeId), METADATA_DIRECTORY);
  }

  // Leaders

  private leads(state: RaftState, votesForItself: boolean): void {
    const { term, nodeId } = state;
    const known = this.leaders.get(term) ?? nodeId;
    this.hold(known === nodeId, "one leader in a term", () => {
      return `nodes ${known} and ${nodeId} in term ${term}`;
    });
    this.leaders.set(term, nodeId);
    if (votesForItself) this.votesFor(state, nodeId);
    this.isComplete(state);
  }

  /**
   * A leader whose election finishes late may lack entries that a later term has already committed.
   */
  private isComplete({ log, nodeId, term }: RaftState): void {
    const missing = [...this.committed.values()].find(({ epoch, end, byTerm }) => {
      if (byTerm >= term || end <= log.start.offset) return false;
      return end > log.end || log.epochBefore(end) !== epoch;
    });
    this.hold(missing === undefined, "a leader has every committed entry", () => {
      const own = `${log.start.offset} to ${log.end}`;
      return `node ${nodeId} leads in term ${term} with ${own}, not ${JSON.stringify(missing)}`;
    });
  }

  private votersChange({ role, highWatermark, nodeId, term }: RaftState): void {
    this.hold(
      role.name === "leader" && highWatermark > role.termStart,
      "voters change after a commit in the term",
      () => `node ${nodeId} in term ${term}, committed to ${highWatermark}`,
    );
  }

  // The log

  private logsMatch(
    { log, nodeId }: RaftState,
    { batches }: Extract<RaftEffect, { effect: "appendBatches" }>,
  ): void {
    for (const { baseOffset, nextOffset, epoch, bytes } of batches) {
      const key = `${epoch}@${nextOffset}`;
      const before = baseOffset === 0 ? 0 : log.epochBefore(baseOffset);
      const whole = `${new DataView(bytes.buffer, bytes.byteOffset).getUint32(17)} after ${before}@${baseOffset}`;
      const known = this.batches.get(key) ?? whole;
      this.hold(known === whole, "logs match", () => {
        return `${key} is ${whole} on node ${nodeId}, but ${known} elsewhere`;
      });
      this.batches.set(key, whole);
    }
  }

  private commits(state: RaftState, end: number, effects: readonly RaftEffect[]): void {
    const { nodeId, term, log } = state;
    const epoch = log.epochBefore(end);
    const known = this.committed.get(end);
    this.hold(
      epoch !== undefined && (known === undefined || known.epoch === epoch),
      "committed entries never change",
      () => `${end} of epoch ${epoch} on node ${nodeId}, but epoch ${known?.epoch} before`,
    );
    if (epoch === undefined) return;
    if (known === undefined) this.committed.set(end, { epoch, end, byTerm: term });
    this.votersAgree(state, end);
    if (end <= this.committedEnd) return;
    const leads = state.role.name === "leader" || effects.some((e) => e.effect === "stepDown");
    this.hold(leads, "no node commits before the leader", () => `node ${nodeId}, ${end}`);
    this.hold(
      epoch === term,
      "only entries from the current term are committed by majority",
      () => {
        return `${end} of epoch ${epoch} by node ${nodeId} in term ${term}`;
      },
    );
    this.isOnMajority(state, epoch, end);
    this.committedEnd = end;
    if (votersOf(state).every(({ directoryId }) => directoryId !== null)) this.pinned = state;
  }

  /** The voter set must depend only on the committed log, however a node obtained it. */
  private votersAgree({ nodeId, voterHistory }: RaftState, end: number): void {
    const { voters } = voterHistory.before(end);
    const own = voters.map((voter) => `${voter.nodeId}:${voter.directoryId}`).join();
    const known = this.voters.get(end) ?? own;
    this.hold(known === own, "equal voters at equal offsets", () => {
      return `at ${end} ${own} on node ${nodeId}, but ${known} before`;
    });
    this.voters.set(end, own);
  }

  private isOnMajority(state: RaftState, epoch: number, end: number): void {
    const voters = votersOf(state);
    const holders = [...this.disks].filter(([disk, { nodeId, directoryId }]) => {
      if (!isVoter(voters, nodeId, directoryId)) return false;
      const found = durableMetadata(disk, METADATA_DIRECTORY);
      return (found.snapshot?.endOffset ?? 0) >= end || found.batchAt(end)?.epoch === epoch;
    });
    const count = new Set(holders.map(([, { nodeId }]) => nodeId)).size;
    this.hold(count >= majorityOf(voters), "committed entries are on a majority of disks", () => {
      const names = holders.map(([, { nodeId }]) => nodeId).join();
      return `${end} of epoch ${epoch} is on nodes [${names}], committed by node ${state.nodeId}`;
    });
  }
}
