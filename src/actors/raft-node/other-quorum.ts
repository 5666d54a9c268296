// Keeps two quorums with one cluster id apart (ADR 0027).
//
// Nodes with empty disks know only `controller.quorum.voters`. If they are a majority of it, they can elect a leader
// and begin an empty cluster, whose log would replace that of the node that still has the data. So every message
// says whether its sender's log has pinned the voters to their disks. Nodes of earlier releases don't say.

import type { Outbox } from "../../runtime/actor.ts";
import type { RaftMessage } from "./core/messages.ts";
import type { RaftEvent, RaftState } from "./core/state.ts";
import { isAlone, speaksForVoter, votersOf } from "./core/state.ts";
import type { VoterSet } from "./core/voters.ts";
import { isVacant, voterOf } from "./core/voters.ts";
import type { RaftNodeSelf } from "./events.ts";

type Received = Extract<RaftEvent, { event: "received" }>;

/** Messages that can make their receiver follow or elect the sender's leader. */
const CLAIMS: ReadonlySet<RaftMessage["kind"]> = new Set([
  "append",
  "snapshotChunk",
  "voteRequest",
  "leaderIs",
]);

export function arePinned(voters: VoterSet): boolean {
  return voters.length > 0 && voters.every(({ directoryId }) => directoryId !== null);
}

const ADVICE = 'see "Recover from a lost majority" in docs/OPERATIONS.md';

export class OtherQuorums {
  readonly #out: Pick<Outbox<RaftNodeSelf>, "log">;
  /** Nodes that had pinned voters when they were last heard. While there is one, the cluster must not begin again. */
  readonly #pinned = new Set<number>();
  /** Ignored nodes that the log has named. */
  readonly #named = new Set<number>();

  constructor(out: Pick<Outbox<RaftNodeSelf>, "log">) {
    this.#out = out;
  }

  /** False if the message is to be ignored. */
  admits(raft: RaftState, received: Received, isSenderPinned: boolean | undefined): boolean {
    const { from, message } = received;
    if (isSenderPinned === true) this.#pinned.add(from);
    else this.#pinned.delete(from);
    if (this.#pinned.size > 0 && electsEmptyLog(raft, message)) {
      this.#logOnce(
        from,
        `several voters have empty disks, and won't begin a new cluster: ${ADVICE}`,
      );
      return false;
    }
    if (!isOfOtherQuorum(raft, received, isSenderPinned)) return true;
    this.#logOnce(
      from,
      `ignoring a node that belongs to another quorum with this cluster id: ${ADVICE}`,
    );
    return false;
  }

  #logOnce(peer: number, event: string): void {
    if (!this.#named.has(peer)) this.#out.log("error", event, { peer });
    this.#named.add(peer);
  }
}

/**
 * Whether the message comes from a quorum that this node's log is no part of. A replaced disk gets its vote by an
 * entry that pins it, so a replaced disk that leads without pinned voters has begun a log of its own. And the only
 * voter takes part in every change, so a vacant voter that leads has kept the log from before a recovery.
 */
function isOfOtherQuorum(
  raft: RaftState,
  received: Received,
  isSenderPinned: boolean | undefined,
): boolean {
  if (!CLAIMS.has(received.message.kind) || speaksForVoter(raft, received)) return false;
  const known = voterOf(votersOf(raft), received.from);
  if (known === undefined) return false;
  return isSenderPinned === false || (isVacant(known) && isAlone(raft));
}

/** Whether the message would help to elect a node with an empty log, this one or the sender. */
function electsEmptyLog({ log }: RaftState, message: RaftMessage): boolean {
  if (log.end > 0) return false;
  const isRequest = message.kind === "preVoteRequest" || message.kind === "voteRequest";
  return isRequest ? message.logEnd === 0 : message.kind === "preVoteReply" && message.granted;
}
