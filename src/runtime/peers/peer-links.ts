// Routes a worker's peer commands to the three lanes. The actor that joins a lane owns it, and
// supplies this node's identity. One actor owns the two lanes on the quorum's port, and another
// owns the bulk lane.

import { bootstrapAddress } from "../../../protocol/src/base/bootstrap-address.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { NodeRun, PeerCommand } from "../actor.ts";
import type { Cell } from "../cell.ts";
import type { Worker } from "../worker.ts";
import type { BulkSelf } from "./bulk-stream.ts";
import { acceptBulk, dialBulk } from "./bulk-stream.ts";
import { PEER_MESSAGE_BYTES_MAX } from "./message-codec.ts";
import { PeerLane } from "./lane.ts";
import type {
  Connection,
  ConnectionEvents,
  PeerHello,
  PeerIdentity,
  PeerLaneName,
  PeersOptions,
  PeerStream,
  PeerStreamEvents,
  SocketAddress,
  WorkerTraffic,
} from "../ports.ts";

/** Number of refusals remembered, to avoid logging them again. */
const REFUSED_MAX = 100;

type Joined = { readonly owner: Cell; readonly options: PeersOptions; close(): void };
type JoinedBulk = { readonly owner: Cell; readonly self: BulkSelf };

export class PeerLinks {
  readonly #worker: Worker;
  readonly #lanes: Readonly<Record<PeerLaneName, PeerLane>>;
  #joined: Joined | undefined;
  #joinedBulk: JoinedBulk | undefined;
  readonly #refused = new Set<string>();
  /** The registered incarnation ID of each node. */
  #runs: ReadonlyMap<number, string> = new Map();

  constructor(worker: Worker) {
    this.#worker = worker;
    const { ports } = worker;
    const atQuorum = (lane: "control" | "snapshot"): PeerLane =>
      new PeerLane(
        worker,
        lane,
        () => this.#joined?.options,
        (_, address, options, events) => ports.peers.connect(address, lane, options, events),
      );
    const bulk = new PeerLane(
      worker,
      "bulk",
      () => this.#joinedBulk?.self,
      ({ nodeId, workerIndex = worker.index }, address, options, events) =>
        dialBulk(ports, { nodeId, workerIndex }, address, options as BulkSelf, events),
    );
    this.#lanes = { control: atQuorum("control"), snapshot: atQuorum("snapshot"), bulk };
  }

  stats(): WorkerTraffic["lanes"] {
    const { control, snapshot, bulk } = this.#lanes;
    return { control: control.stats, snapshot: snapshot.stats, bulk: bulk.stats };
  }

  carryOut(owner: Cell, command: PeerCommand): void {
    switch (command.do) {
      case "join":
        return this.#join(owner, command.hello, command.listen);
      case "joinBulk":
        return this.#joinBulk(owner, command.hello, command.runs);
      case "dial":
        return this.#lanes[command.lane].dial(owner, command, command.address);
      case "forget":
        return this.#lanes[command.lane].forget(owner, command);
      case "subscribe":
        return this.#lanes[command.lane].subscribe(command.channel, owner);
      case "send": {
        const { lane, channel, message, leases } = command;
        return this.#lanes[lane].send(owner, command, [channel, message], leases);
      }
    }
  }

  /** Unsubscribes a stopped actor, and closes the lanes that it owned. */
  release(owner: Cell): void {
    const { control, snapshot, bulk } = this.#lanes;
    for (const lane of [control, snapshot, bulk]) lane.unsubscribe(owner);
    if (this.#joinedBulk?.owner === owner) {
      this.#joinedBulk = undefined;
      bulk.close();
    }
    if (this.#joined?.owner !== owner) return;
    this.#joined.close();
    this.#joined = undefined;
    control.close();
    snapshot.close();
  }

  /** Whether other nodes may connect on the bulk lane. */
  get hasNodes(): boolean {
    return this.#joinedBulk !== undefined && this.#runs.size > 1;
  }

  /**
   * Takes over a connection on a client listener that started with the bulk prefix. `rest` holds
   * the bytes after the prefix, and `isShared` means that other workers listen on the same port.
   * Calls `onAccepted` once the peer has proved to be a node.
   */
  acceptBulkConnection(
    connection: Connection,
    rest: Uint8Array,
    isShared: boolean,
    onAccepted: () => void,
  ): ConnectionEvents {
    const joined = this.#joinedBulk;
    if (joined === undefined) {
      connection.destroy();
      return { bytes: () => {}, drained: () => {}, closed: () => {} };
    }
    const self = isShared ? joined.self : { ...joined.self, isWorker: () => true };
    const accepted = (hello: PeerHello, stream: PeerStream): PeerStreamEvents => {
      onAccepted();
      return this.#lanes.bulk.accepted(hello, stream);
    };
    const onRejected = (why: string): void => this.#logRefused(connection.remote, why);
    return acceptBulk(this.#worker.ports, connection, rest, self, accepted, onRejected);
  }

  /** Logs each host and reason once, since a refused peer keeps retrying. */
  #logRefused({ host, port }: SocketAddress, reason: string): void {
    const key = `${host} ${reason}`;
    if (this.#refused.has(key)) return;
    if (this.#refused.size >= REFUSED_MAX) this.#refused.clear();
    this.#refused.add(key);
    const fields = { remote: bootstrapAddress({ host, port }), reason };
    this.#worker.ports.log.write("error", "refused a connection between nodes", fields);
  }

  #logRenewed(outcome: Outcome<null>): void {
    const { log } = this.#worker.ports;
    if (outcome.ok) {
      return log.write("info", "new connections between nodes use the replaced certificates", {});
    }
    const event =
      "replaced certificates for connections between nodes cannot be used, and the old ones stay in use";
    log.write("error", event, { reason: outcome.detail });
  }

  #joinBulk(owner: Cell, identity: PeerIdentity, runs: readonly NodeRun[]): void {
    const { links } = this.#worker.ports;
    const before = this.#runs;
    const now = new Map(runs.map(({ nodeId, incarnationId }) => [nodeId, incarnationId]));
    this.#runs = now;
    const self = {
      hello: { ...identity, workerIndex: this.#worker.index },
      messageBytesMax: PEER_MESSAGE_BYTES_MAX,
      runOf: (nodeId: number) => this.#runs.get(nodeId),
      isWorker: (wanted: number) => wanted % links.workerCount === links.workerIndex,
    };
    this.#joinedBulk = { owner, self };
    const isSame = (nodeId: number): boolean => before.get(nodeId) === now.get(nodeId);
    const mayStay = isSame(identity.nodeId) ? isSame : () => false;
    this.#lanes.bulk.rejoined(({ nodeId }) => mayStay(nodeId));
  }

  #join(owner: Cell, identity: PeerIdentity, address: SocketAddress | null): void {
    const { ports, index: workerIndex } = this.#worker;
    const hello = { ...identity, workerIndex };
    const options = { hello, messageBytesMax: PEER_MESSAGE_BYTES_MAX };
    const notify = (kind: string, args: unknown): void =>
      this.#worker.enter(() => this.#worker.router.deliverCast(owner, kind, args));
    if (address === null) {
      this.#joined = { owner, options, close: () => {} };
      return;
    }
    const listener = ports.peers.listen(address, options, {
      listening: (bound) => notify("peersListening", { address: bound }),
      failed: (fault) => notify("peersFailed", { fault }),
      accepted: (theirs, stream) => this.#lanes[theirs.lane].accepted(theirs, stream),
      refused: (remote, reason) => this.#logRefused(remote, reason),
      renewed: (outcome) => this.#logRenewed(outcome),
    });
    this.#joined = { owner, options, close: () => listener.close(() => {}) };
  }
}
