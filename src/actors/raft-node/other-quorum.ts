// Two quorums with the same cluster id must be kept apart (ADR 0027).
//
// Nodes with empty disks know only `controller.quorum.voters`. If they form a majority, they can
// elect a leader and start an empty cluster, whose log would overwrite the node that still has the
// data. To prevent that, every message says whether the sender's log has pinned the voters to their
// disks. Earlier releases don't send this flag.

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
  /**
   * Nodes whose last message had pinned voters. While there are any, the cluster must not start
   * over.
   */
  readonly #pinned = new Set<number>();
  /** Ignored nodes that have already been logged. */
  readonly #named = new Set<number>();

  constructor(out: Pick<Outbox<RaftNodeSelf>, "log">) {
    this.#out = out;
  }

  /** Returns false if the message must be ignored. */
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
 * Whether the message comes from a quorum that this node's log doesn't belong to.
 *
 * A replaced disk gets its vote through an entry that pins it, so one that leads without pinned
 * voters has started its own log. A sole voter takes part in every change, so a vacant voter that
 * leads has kept its log from before a recovery.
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

/** Whether the message would help elect a node with an empty log, either this one or the sender. */
function electsEmptyLog({ log }: RaftState, message: RaftMessage): boolean {
  if (log.end > 0) return false;
  const isRequest = message.kind === "preVoteRequest" || message.kind === "voteRequest";
  return isRequest ? message.logEnd === 0 : message.kind === "preVoteReply" && message.granted;
}
