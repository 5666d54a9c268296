// Connections to the other Raft nodes. Keeps a stream open to each current voter, and encodes and
// decodes their messages. Snapshot chunks use a separate lane, opened with the first chunk, so that
// heartbeats don't queue behind megabytes of data.

import { writeUuid } from "../../../protocol/src/base/uuid.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { PeerLaneName, SocketAddress } from "../../runtime/ports.ts";
import { controllerRef } from "../controller/messages.ts";
import type { MessageOf, RaftMessage } from "./core/messages.ts";
import type { RaftEvent, RaftState } from "./core/state.ts";
import { isAlone, isFromVoter, votersOf } from "./core/state.ts";
import type { VoterSet } from "./core/voters.ts";
import { isVacant, voterOf } from "./core/voters.ts";
import type { Args, RaftNodeSelf, RaftNodeSettings } from "./messages.ts";
import { FollowerTimes, QuorumHealth } from "./quorum-health.ts";
import { fromWire, isPinnedIn, toWire } from "./wire-form.ts";

const CHANNEL = "raft";

type Received = Extract<RaftEvent, { event: "received" }>;

export class RaftPeers {
  readonly #out: Pick<Outbox<RaftNodeSelf>, "peer" | "log" | "tell">;
  readonly #settings: RaftNodeSettings;
  readonly times = new FollowerTimes();
  readonly health: QuorumHealth;
  /** Nodes with an open control stream. */
  readonly #connected = new Set<number>();
  /** Nodes that also have an open snapshot stream. */
  readonly #bulk = new Set<number>();
  /** Addresses of the voters. */
  readonly #addresses = new Map<number, SocketAddress>();
  #watched: VoterSet = [];
  #leaderId: number | null = null;
  /** The port that this node listens on. */
  #port = 0;
  readonly #otherQuorums: OtherQuorums;

  constructor(
    settings: RaftNodeSettings,
    out: Pick<Outbox<RaftNodeSelf>, "peer" | "log" | "tell">,
  ) {
    this.#settings = settings;
    this.#out = out;
    this.health = new QuorumHealth(out, settings.electionTimeoutMs);
    this.#otherQuorums = new OtherQuorums(out);
    const { listen, nodeId, clusterId, directoryId } = settings;
    if (listen === null) return;
    out.peer({ do: "subscribe", lane: "control", channel: CHANNEL });
    out.peer({ do: "subscribe", lane: "snapshot", channel: CHANNEL });
    out.peer({ do: "join", hello: { clusterId, nodeId, directoryId }, listen });
    this.watch(settings.voters);
    // As in Kafka, a negative id marks a node whose real id isn't known yet.
    settings.bootstrap.forEach((address, at) => {
      out.peer({ do: "dial", lane: "control", nodeId: -1 - at, address });
    });
  }

  get connected(): ReadonlySet<number> {
    return this.#connected;
  }

  bulkOpened(nodeId: number): void {
    this.#bulk.add(nodeId);
  }

  bulkClosed(nodeId: number): void {
    this.#bulk.delete(nodeId);
  }

  listening(address: SocketAddress): void {
    this.#port = address.port;
    this.#out.log("info", "listening for other nodes", address);
  }

  opened({ nodeId: peer, directoryId }: Args<"peerOpened">): void {
    this.#connected.add(peer);
    this.#out.log("info", "connected to node", { peer, directoryId });
  }

  closed({ nodeId: peer, detail }: Args<"peerClosed">): void {
    this.#connected.delete(peer);
    this.#out.log("info", "disconnected from node", { peer, detail });
  }

  /** Called after each step to follow changes of the voters, the leader and their health. */
  afterStep(raft: RaftState, nowMs: number): void {
    this.watch(votersOf(raft));
    this.leaderIs(raft.leaderId);
    this.health.check(raft, this.times, nowMs);
  }

  /**
   * Connects to the voters. The configured ones are always included, because they may have newer
   * information.
   */
  watch(voters: VoterSet): void {
    if (voters === this.#watched || this.#settings.listen === null) return;
    const { nodeId: self, voters: configured } = this.#settings;
    const wanted = [...configured, ...voters];
    for (const { nodeId } of this.#watched) {
      if (wanted.some((each) => each.nodeId === nodeId)) continue;
      this.#out.peer({ do: "forget", lane: "control", nodeId });
      this.#out.peer({ do: "forget", lane: "snapshot", nodeId });
      this.#addresses.delete(nodeId);
    }
    for (const { nodeId, endpoints } of wanted) {
      const [endpoint] = endpoints;
      if (nodeId === self || endpoint === undefined) continue;
      const address = { host: endpoint.host, port: endpoint.port };
      this.#addresses.set(nodeId, address);
      this.#out.peer({ do: "dial", lane: "control", nodeId, address });
    }
    this.#watched = voters;
    // A disk is listed once the log has pinned it. From then on, no other disk can use that vote.
    const named = voters.map((voter) => `${voter.nodeId}:${voter.directoryId ?? "any disk"}`);
    this.#out.log("info", "voters of the metadata quorum", { voters: named });
    this.#warn(voters);
  }

  /** Warns about problems that would otherwise show only when another voter is lost. */
  #warn(voters: VoterSet): void {
    const { nodeId, directoryId, isController } = this.#settings;
    if (voters.length > 0 && voters.length % 2 === 0) {
      const lost = voters.length / 2 - 1;
      this.#out.log(
        "warn",
        "an even number of voters tolerates no more failures than one voter fewer",
        {
          voters: voters.length,
          lost,
        },
      );
    }
    const own = voters.find((voter) => voter.nodeId === nodeId)?.directoryId ?? null;
    if (own === null || own === directoryId) return;
    const fields = { voter: own, directoryId };
    if (isController) {
      const event = "this node has a new disk, which gets its vote back once it has caught up";
      return this.#out.log("warn", event, fields);
    }
    const event =
      "this node.id is a voter, but process.roles doesn't include controller: remove the voter";
    this.#out.log("error", event, fields);
  }

  /** Notifies the controller, which forwards requests to the leader. */
  leaderIs(leaderId: number | null): void {
    if (leaderId === this.#leaderId || this.#settings.listen === null) return;
    this.#leaderId = leaderId;
    this.times.clear();
    this.#out.log("info", "leader of the metadata quorum", { leaderId });
    this.#out.tell(controllerRef(), "leaderIs", { leaderId });
  }

  send(nodeId: number, message: RaftMessage): void {
    const fields = toWire(message.kind === "observe" ? this.#withPort(message) : message);
    const encoded = { ...fields, isPinned: arePinned(this.#watched) };
    const lane = message.kind === "snapshotChunk" ? this.#laneOfBulk(nodeId) : "control";
    this.#out.peer({ do: "send", lane, nodeId, channel: CHANNEL, message: encoded });
  }

  /**
   * Uses the control lane until the snapshot stream is open, and for nodes without a known address.
   */
  #laneOfBulk(nodeId: number): PeerLaneName {
    const address = this.#addresses.get(nodeId);
    if (address !== undefined) this.#out.peer({ do: "dial", lane: "snapshot", nodeId, address });
    return this.#bulk.has(nodeId) ? "snapshot" : "control";
  }

  /** Replaces port 0 with the port that was actually bound. */
  #withPort(message: MessageOf<"observe">): MessageOf<"observe"> {
    const endpoints = message.endpoints.map((endpoint) =>
      endpoint.port === 0 ? { ...endpoint, port: this.#port } : endpoint,
    );
    return { ...message, endpoints };
  }

  /**
   * A node that started from a bootstrap address knows no other nodes. It asks the leader once the
   * stream is open.
   */
  #dialLeader({ leaderId: nodeId, endpoints: [endpoint] }: MessageOf<"leaderIs">): void {
    if (endpoint === undefined || this.#addresses.has(nodeId)) return;
    const { host, port } = endpoint;
    this.#out.peer({ do: "dial", lane: "control", nodeId, address: { host, port } });
  }

  /**
   * Decodes a peer's message into a Raft event. Returns undefined if it's malformed or must be
   * ignored.
   */
  decode(
    { nodeId: from, directoryId, message: encoded }: Args<"peerMessage">,
    raft: RaftState,
    nowMs: number,
  ): Received | undefined {
    const message = fromWire(encoded);
    if (message === undefined) {
      this.#out.log("error", "ignored an invalid Raft message from another node", { nodeId: from });
      return undefined;
    }
    const isId = directoryId !== null && writeUuid(new Uint8Array(16), 0, directoryId);
    const disk = isId ? directoryId : null;
    const received: Received = { event: "received", from, directoryId: disk, message };
    if (!this.#otherQuorums.admits(raft, received, isPinnedIn(encoded))) return undefined;
    if (message.kind === "leaderIs") this.#dialLeader(message);
    this.times.note(received, raft, nowMs);
    return received;
  }
}

// Two quorums with the same cluster id must be kept apart (ADR 0027).
//
// Nodes with empty disks know only `controller.quorum.voters`. If they form a majority, they can
// elect a leader and start an empty cluster, whose log would overwrite the node that still has the
// data. To prevent that, every message says whether the sender's log has pinned the voters to their
// disks. Earlier releases don't send this flag.

/** Messages that can make their receiver follow or elect the sender's leader. */
const CLAIMS: ReadonlySet<RaftMessage["kind"]> = new Set([
  "append",
  "snapshotChunk",
  "voteRequest",
  "leaderIs",
]);

function arePinned(voters: VoterSet): boolean {
  return voters.length > 0 && voters.every(({ directoryId }) => directoryId !== null);
}

const ADVICE = 'see "Recover from a lost majority" in docs/OPERATIONS.md';

class OtherQuorums {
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
  if (!CLAIMS.has(received.message.kind) || isFromVoter(raft, received)) return false;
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
