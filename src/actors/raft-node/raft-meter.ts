// The Raft node's metrics: records appended and received, commit latency, time without a leader,
// and the current state.

import { HISTOGRAM_CELLS, observe } from "../../base/histogram.ts";
import type { Environment } from "../../runtime/actor.ts";
import type { RaftBatch } from "./core/messages.ts";
import type { RaftState } from "./core/state.ts";
import { votersOf } from "./core/state.ts";
import { isVoter } from "./core/voters.ts";
import type { RaftReading } from "./messages.ts";
import type { RaftStorage } from "./snapshots.ts";

/** Maximum number of uncommitted batches to time. */
const WAITING_MAX = 1_000;

type Measured = Pick<
  RaftReading,
  "appendedRecords" | "fetchedRecords" | "leaders" | "commits" | "elections"
>;

export class RaftMeter {
  #appendedRecords = 0;
  #fetchedRecords = 0;
  readonly #commits = new Float64Array(HISTOGRAM_CELLS);
  readonly #elections = new Float64Array(HISTOGRAM_CELLS);
  #waiting: { readonly end: number; readonly sinceMs: number }[] = [];
  #leaders = 0;
  #ledIn = -1;
  #withoutSinceMs: number | undefined;
  readonly #raft: RaftState;
  readonly #environment: Pick<Environment, "monotonicMs">;

  constructor(raft: RaftState, environment: Pick<Environment, "monotonicMs">) {
    this.#raft = raft;
    this.#environment = environment;
  }

  appended({ baseOffset, nextOffset }: Pick<RaftBatch, "baseOffset" | "nextOffset">): void {
    const records = nextOffset - baseOffset;
    if (this.#raft.role.name !== "leader") {
      this.#fetchedRecords += records;
      return;
    }
    this.#appendedRecords += records;
    if (this.#waiting.length >= WAITING_MAX) return;
    this.#waiting.push({ end: nextOffset, sinceMs: this.#environment.monotonicMs() });
  }

  committed(end: number): void {
    if (this.#waiting.length === 0) return;
    const nowMs = this.#environment.monotonicMs();
    const next = this.#waiting.findIndex((each) => each.end > end);
    const done = this.#waiting.splice(0, next < 0 ? this.#waiting.length : next);
    for (const { sinceMs } of done) observe(this.#commits, 0, 1000 * (nowMs - sinceMs));
  }

  /** Called after each step. */
  afterStep(): void {
    const { leaderId, term, role } = this.#raft;
    if (role.name !== "leader" && this.#waiting.length > 0) this.#waiting = [];
    if (leaderId === null) {
      this.#withoutSinceMs ??= this.#environment.monotonicMs();
      return;
    }
    if (term !== this.#ledIn) this.#leaders += 1;
    this.#ledIn = term;
    if (this.#withoutSinceMs === undefined) return;
    const tookMs = this.#environment.monotonicMs() - this.#withoutSinceMs;
    observe(this.#elections, 0, 1000 * tookMs);
    this.#withoutSinceMs = undefined;
  }

  read(): Measured {
    return {
      appendedRecords: this.#appendedRecords,
      fetchedRecords: this.#fetchedRecords,
      leaders: this.#leaders,
      commits: new Uint8Array(this.#commits.slice().buffer),
      elections: new Uint8Array(this.#elections.slice().buffer),
    };
  }
}

export function readingOf({
  raft,
  log,
  snapshots,
  meter,
  states,
}: RaftStorage & {
  readonly meter: RaftMeter;
  readonly states: RaftReading["voterStates"];
}): RaftReading {
  const { role, term, leaderId, votedFor, highWatermark, nodeId } = raft;
  const voters = votersOf(raft);
  const { voters: committed } = raft.voterHistory.before(highWatermark);
  const votes = (id: number): boolean => voters.some((voter) => voter.nodeId === id);
  const wantsVote = raft.joins || (raft.isController && votes(nodeId));
  const others = role.name === "leader" ? [...role.progress.keys()] : [];
  return {
    role: role.name === "follower" && !votes(nodeId) ? "observer" : role.name,
    term,
    leaderId: leaderId ?? -1,
    votedFor: votedFor ?? -1,
    highWatermark,
    logStartOffset: raft.log.start.offset,
    logEndOffset: raft.log.end,
    logEndTerm: raft.log.lastEpoch,
    logBytes: log.sizeBytes,
    segments: log.segmentCount,
    voters: voters.length,
    lacksVote: wantsVote && !isVoter(committed, nodeId, raft.directoryId),
    voterStates: states,
    observers: others.filter((id) => !votes(id)).length,
    isChangingVoters: role.name === "leader" && role.change !== null,
    snapshot: snapshots.latest,
    ...meter.read(),
  };
}
