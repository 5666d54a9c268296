// Keeps outgoing streams open on one lane, and reconnects with exponential backoff.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { PeerTarget } from "../actor.ts";
import type {
  PeerDialEvents,
  PeerHello,
  PeerLaneName,
  PeersOptions,
  PeerStream,
  PeerStreamEvents,
  SocketAddress,
  TimerHandle,
  WorkerPorts,
} from "../ports.ts";

/** Backoff between the starts of two attempts. Jitter shortens each by up to half. */
const FIRST_PAUSE_MS = 20;
const LONGEST_PAUSE_MS = 1000;

/** Opens one stream, or reports the failure through `events.closed`. */
export type Connect = (
  target: PeerTarget,
  address: SocketAddress,
  options: PeersOptions,
  events: PeerDialEvents,
) => void;

export const ignoreEvents: PeerStreamEvents = {
  message: () => {},
  drained: () => {},
  closed: () => {},
};

type DialTarget = {
  readonly target: PeerTarget;
  address: SocketAddress;
  /** Key of the stream to the peer that last answered. Undefined if that's still unknown. */
  found: string | undefined;
  /** Set if the address turned out to be this node's own. */
  isItself: boolean;
  pauseMs: number;
  /** Start time of the last attempt. */
  triedAtMs: number;
  /** Whether an attempt is in progress. */
  isTrying: boolean;
  timer: TimerHandle | undefined;
  /** Why the last attempt failed. A repeated fault is logged only once. */
  fault: string;
};

/** The dialer's view of its lane. */
export type DialerLane = {
  readonly name: PeerLaneName;
  /** Returns this node's identity, or undefined before it has joined. */
  readonly joined: () => PeersOptions | undefined;
  /** The control lane has one stream per node. The other lanes have one per remote worker. */
  readonly keyOf: (target: PeerTarget) => string;
  readonly isOpen: (key: string) => boolean;
  readonly opened: (hello: PeerHello, stream: PeerStream) => PeerStreamEvents;
};

export class PeerDialer {
  readonly #ports: Pick<WorkerPorts, "clock" | "random" | "log">;
  readonly #lane: DialerLane;
  readonly #connect: Connect;
  readonly #dialed = new Map<string, DialTarget>();

  constructor(
    ports: Pick<WorkerPorts, "clock" | "random" | "log">,
    lane: DialerLane,
    connect: Connect,
  ) {
    this.#ports = ports;
    this.#lane = lane;
    this.#connect = connect;
  }

  dial(target: PeerTarget, address: SocketAddress): void {
    const key = this.#lane.keyOf(target);
    const known = this.#dialed.get(key);
    if (known !== undefined) {
      known.address = address;
      return;
    }
    const { nodeId, workerIndex } = target;
    const isSure = nodeId >= 0 && (this.#lane.name === "control" || workerIndex !== undefined);
    this.#dialed.set(key, {
      target,
      address,
      found: isSure ? key : undefined,
      isItself: false,
      pauseMs: FIRST_PAUSE_MS,
      triedAtMs: -Infinity,
      isTrying: false,
      timer: undefined,
      fault: "",
    });
    this.#tryToOpen(key);
  }

  /** Stops dialing the target. Returns the key of its stream, if known. */
  forget(target: PeerTarget): string | undefined {
    const key = this.#lane.keyOf(target);
    const known = this.#dialed.get(key);
    if (known?.timer !== undefined) this.#ports.clock.stopTimer(known.timer);
    this.#dialed.delete(key);
    return known?.found;
  }

  forgetAll(): void {
    for (const { target } of [...this.#dialed.values()]) this.forget(target);
  }

  /** Retries all targets now, after a change that may let failed attempts succeed. */
  tryNow(): void {
    for (const [key, known] of this.#dialed) {
      if (known.timer !== undefined) this.#ports.clock.stopTimer(known.timer);
      known.timer = undefined;
      known.pauseMs = FIRST_PAUSE_MS;
      this.#tryToOpen(key);
    }
  }

  #tryToOpen(key: string): void {
    const { joined, isOpen } = this.#lane;
    const options = joined();
    const known = this.#dialed.get(key);
    if (options === undefined || known === undefined || known.isTrying || known.isItself) return;
    if (known.found !== undefined && isOpen(known.found)) return;
    known.isTrying = true;
    known.triedAtMs = this.#ports.clock.monotonicMs();
    let events: PeerStreamEvents | undefined;
    this.#connect(known.target, known.address, options, {
      opened: (hello, stream) => {
        known.isTrying = false;
        const isForgotten = this.#dialed.get(key) !== known;
        if (isForgotten) stream.close();
        events = isForgotten ? ignoreEvents : this.#answered(known, hello, stream, options);
      },
      message: (bytes) => events?.message(bytes),
      drained: () => events?.drained(),
      closed: (outcome) => {
        const wasTrying = known.isTrying;
        known.isTrying = false;
        events?.closed(outcome);
        if (wasTrying) this.#note(known, outcome);
        this.#openLater(key);
      },
    });
  }

  #answered(
    known: DialTarget,
    hello: PeerHello,
    stream: PeerStream,
    { hello: own }: PeersOptions,
  ): PeerStreamEvents {
    const { nodeId: wanted, workerIndex } = known.target;
    if (wanted < 0 && hello.nodeId === own.nodeId) {
      known.isItself = true;
      stream.close();
      return ignoreEvents;
    }
    const { name, keyOf, opened } = this.#lane;
    const isNode = wanted < 0 || hello.nodeId === wanted;
    const isWorker =
      name === "control" || workerIndex === undefined || hello.workerIndex === workerIndex;
    if (isNode && isWorker) {
      known.found = keyOf(hello);
      return opened(hello, stream);
    }
    const found = hello.nodeId;
    const what = isNode ? "another worker has this address" : "another node has this address";
    this.#ports.log.write("error", what, { wanted, found, workerIndex: hello.workerIndex });
    stream.close();
    return ignoreEvents;
  }

  #note(known: DialTarget, outcome: Outcome<null>): void {
    const fault = outcome.ok ? "closed" : `${outcome.fault}: ${outcome.detail}`;
    if (fault === known.fault) return;
    known.fault = fault;
    const { nodeId: peer } = known.target;
    const { host, port } = known.address;
    const fields = { peer, lane: this.#lane.name, host, port, fault };
    this.#ports.log.write("warn", "no connection to node", fields);
  }

  #openLater(key: string): void {
    const known = this.#dialed.get(key);
    if (known === undefined || known.isTrying || known.timer !== undefined) return;
    const { clock, random } = this.#ports;
    const pauseMs = known.pauseMs * (0.5 + random.float() / 2);
    // Time spent waiting for a reply counts toward the backoff.
    const passedMs = clock.monotonicMs() - known.triedAtMs;
    known.pauseMs = Math.min(LONGEST_PAUSE_MS, known.pauseMs * 2);
    known.timer = clock.startTimer(Math.max(FIRST_PAUSE_MS / 2, pauseMs - passedMs), () => {
      known.timer = undefined;
      this.#tryToOpen(key);
    });
  }

  // ------------------------------------------------------------ stream events

  /** Resets the backoff. Only a received message does that, since a refused stream also opens. */
  resetBackoff(stream: string): void {
    for (const known of this.#dialed.values()) {
      if (known.found !== stream) continue;
      known.pauseMs = FIRST_PAUSE_MS;
      known.fault = "";
    }
  }

  /** Logs the other node's reason for refusing this one. */
  refused(stream: string, nodeId: number, why: string): void {
    const known = [...this.#dialed.values()].find(({ found }) => found === stream);
    if (known === undefined || known.fault === why) return;
    known.fault = why;
    this.#ports.log.write("error", "refused by another node", { by: nodeId, why });
  }

  closed(stream: string): void {
    for (const [key, { found }] of this.#dialed) {
      if (found === stream) this.#openLater(key);
    }
  }
}
