// The simulated Peers port: streams of whole messages over the simulated network. A broken stream
// loses an unknown number of in-flight messages in each direction.

import { inOne } from "../../../protocol/src/base/bytes.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import type {
  PeerDialEvents,
  PeerLaneName,
  Peers,
  PeersOptions,
  PeerStream,
  PeerStreamEvents,
  SocketAddress,
} from "../../../src/runtime/ports.ts";
import type { Life } from "../core/life.ts";
import type { SimNetwork } from "./network.ts";

/** Same default as the real adapter. */
const HIGH_WATER_BYTES = 4 * 1024 * 1024;
const CONNECT_TIMEOUT_MS = 10_000;

type ListenEvents = Parameters<Peers["listen"]>[2];
type PeerListener = {
  readonly machine: string;
  readonly life: Life;
  readonly options: PeersOptions;
  readonly events: ListenEvents;
};

/** The listeners and streams of all nodes in a world. */
export class SimPeerNetwork {
  readonly network: SimNetwork;
  /** Bytes in flight above which a bulk stream applies backpressure. */
  readonly bulkHighWaterBytes: number;
  readonly listeners = new Map<string, PeerListener>();
  readonly streams = new Set<SimPeerStream>();
  private nextPort = 50_000;

  constructor(network: SimNetwork, bulkHighWaterBytes = HIGH_WATER_BYTES) {
    this.network = network;
    this.bulkHighWaterBytes = bulkHighWaterBytes;
  }

  freePort(): number {
    return this.nextPort++;
  }
}

export class SimPeerStream implements PeerStream {
  peer: SimPeerStream | undefined;
  private events: PeerStreamEvents | undefined;
  readonly machine: string;
  readonly life: Life;
  private readonly peers: SimPeerNetwork;
  private readonly messageBytesMax: number;
  private readonly highWaterBytes: number;
  /** Messages in flight, in order. `null` marks a clean close. */
  private travelling: (Uint8Array | null)[] = [];
  private travellingBytes = 0;
  private hasBackpressure = false;
  private ending = false;
  private over = false;
  private outcome: Outcome<null> = success(null);
  /** Number of messages that arrived before `attach`. */
  private early = 0;

  constructor(
    peers: SimPeerNetwork,
    { machine, life }: { readonly machine: string; readonly life: Life },
    lane: PeerLaneName,
    messageBytesMax: number,
  ) {
    this.highWaterBytes = lane === "control" ? HIGH_WATER_BYTES : peers.bulkHighWaterBytes;
    this.peers = peers;
    this.machine = machine;
    this.life = life;
    this.messageBytesMax = messageBytesMax;
    peers.streams.add(this);
    life.onEnd(() => this.break("the process has ended"));
  }

  get isOver(): boolean {
    return this.over;
  }

  /** Starts delivering messages, including those that have already arrived. */
  attach(events: PeerStreamEvents): void {
    this.events = events;
    if (this.over) return this.emitClosed();
    const { peer } = this;
    for (let waiting = this.early; waiting > 0; waiting--) {
      this.life.after(0.001, "early message", () => peer?.arrive(this));
    }
  }

  send(...parts: readonly Uint8Array[]): boolean {
    if (this.over || this.ending) return true;
    const bytes = inOne(parts);
    if (bytes.byteLength > this.messageBytesMax) {
      const detail = `a message of ${bytes.byteLength} bytes`;
      this.life.after(0.01, "too large", () => this.break(detail, "tooLarge"));
      return true;
    }
    this.travellingBytes += bytes.byteLength;
    this.push(parts.length === 1 ? bytes.slice() : bytes);
    if (this.travellingBytes > this.highWaterBytes) this.hasBackpressure = true;
    return !this.hasBackpressure;
  }

  close(): void {
    if (this.over || this.ending) return;
    this.ending = true;
    this.push(null);
  }

  /** Breaks the stream. The other end finds out after a network delay. */
  break(detail: string, fault: "ECONNRESET" | "tooLarge" = "ECONNRESET"): void {
    if (this.over) return;
    const { peer } = this;
    this.finish(failure(fault, detail));
    if (peer === undefined) return;
    this.peers.network.travel(this.machine, peer.machine, () => {
      if (peer.life.alive) peer.finish(failure("ECONNRESET", "the connection broke"));
    });
  }

  /**
   * Fault: this end closes immediately, so its owner may reconnect. The other end still receives
   * the messages in flight, mixed with traffic on the new stream, and sees the break later.
   */
  tear(laterMs: number): void {
    if (this.over) return;
    const { peer, travelling } = this;
    this.finish(failure("ECONNRESET", "the stream was torn"));
    this.travelling = travelling;
    if (peer === undefined) return;
    peer.life.after(laterMs, "stream torn", () => peer.finish(failure("ECONNRESET", "torn")));
  }

  finish(outcome: Outcome<null>): void {
    if (this.over) return;
    this.over = true;
    this.outcome = outcome;
    this.travelling = [];
    this.peers.streams.delete(this);
    if (this.events !== undefined) this.emitClosed();
  }

  private emitClosed(): void {
    this.life.after(0.001, "stream closed", () => this.events?.closed(this.outcome));
  }

  private push(item: Uint8Array | null): void {
    const { peer } = this;
    if (peer === undefined) return;
    this.travelling.push(item);
    this.peers.network.travel(this.machine, peer.machine, () => this.arrive(peer));
  }

  private arrive(peer: SimPeerStream): void {
    if (this.travelling.length === 0 || !peer.life.alive || peer.over) return;
    if (peer.events === undefined) {
      peer.early += 1;
      return;
    }
    const item = this.travelling.shift();
    if (item === undefined) return;
    if (item === null) {
      peer.finish(success(null));
      this.finish(success(null));
      return;
    }
    this.travellingBytes -= item.byteLength;
    if (item.byteLength > peer.messageBytesMax) return peer.break("message too large", "tooLarge");
    peer.life.scheduler.trace.noteBytes(item);
    peer.events?.message(item);
    if (!this.hasBackpressure || this.travellingBytes > this.highWaterBytes / 4) return;
    this.hasBackpressure = false;
    this.life.after(0.001, "stream drained", () => !this.over && this.events?.drained());
  }
}

export class SimPeers implements Peers {
  private readonly peers: SimPeerNetwork;
  private readonly machine: string;
  private readonly life: Life;

  constructor(peers: SimPeerNetwork, machine: string, life: Life) {
    this.peers = peers;
    this.machine = machine;
    this.life = life;
  }

  listen(address: SocketAddress, options: PeersOptions, events: ListenEvents) {
    const { peers, machine, life } = this;
    const port = address.port === 0 ? peers.freePort() : address.port;
    const key = `${machine}:${port}`;
    const taken = peers.listeners.has(key);
    const listener = { machine, life, options, events };
    const close = (): void => {
      if (peers.listeners.get(key) === listener) peers.listeners.delete(key);
    };
    if (!taken) peers.listeners.set(key, listener);
    life.onEnd(close);
    life.after(0.05, "peers listening", () => {
      if (taken) events.failed(failure("EADDRINUSE", `port ${port} is in use`));
      else events.listening({ host: address.host, port });
    });
    return {
      close: (done: () => void) => {
        close();
        life.after(0.01, "peers listener closed", done);
      },
    };
  }

  connect(
    to: SocketAddress,
    lane: Parameters<Peers["connect"]>[1],
    options: PeersOptions,
    events: PeerDialEvents,
  ): void {
    const { peers, machine, life } = this;
    const { network } = peers;
    const target = to.host === "127.0.0.1" ? machine : to.host;
    let waiting = true;
    const settle = (run: () => void): void => {
      if (waiting && life.alive) run();
      waiting = false;
    };
    const refuse = (fault: "timeout" | "ECONNREFUSED" | "refused", detail: string): void =>
      settle(() => events.closed(failure(fault, detail)));
    life.after(CONNECT_TIMEOUT_MS, "connect timeout", () => refuse("timeout", "no answer"));
    network.travel(machine, target, () => {
      const listener = peers.listeners.get(`${target}:${to.port}`);
      const back = (run: () => void): void => network.travel(target, machine, run);
      if (!life.alive) return;
      if (listener === undefined || !listener.life.alive) {
        return back(() => refuse("ECONNREFUSED", `nothing is listening on port ${to.port}`));
      }
      const { clusterId } = listener.options.hello;
      if (clusterId !== options.hello.clusterId) {
        return back(() => refuse("refused", `this is cluster ${clusterId}`));
      }
      const max = options.messageBytesMax;
      const ours = new SimPeerStream(peers, { machine, life }, lane, max);
      const theirMax = listener.options.messageBytesMax;
      const there = { machine: target, life: listener.life };
      const theirs = new SimPeerStream(peers, there, lane, theirMax);
      ours.peer = theirs;
      theirs.peer = ours;
      back(() => {
        // The dialer has timed out, so break the stream that the listener accepted.
        if (!waiting) return ours.break("the response arrived too late");
        settle(() => {
          if (!ours.isOver) events.opened({ ...listener.options.hello, lane }, ours);
          ours.attach(events);
        });
      });
      theirs.attach(listener.events.accepted({ ...options.hello, lane }, theirs));
    });
  }
}
