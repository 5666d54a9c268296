// Which nodes this one keeps a stream to on a lane. One that breaks is opened anew, at growing intervals.

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import type { PeerTarget } from "./actor.ts";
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
} from "./ports.ts";

/** From the beginning of one attempt to that of the next; each may be half as long, by chance. */
const FIRST_PAUSE_MS = 20;
const LONGEST_PAUSE_MS = 1000;

/** Opens one stream, or says why not. */
export type Connect = (
  target: PeerTarget,
  address: SocketAddress,
  options: PeersOptions,
  events: PeerDialEvents,
) => void;

export const deaf: PeerStreamEvents = { message: () => {}, drained: () => {}, closed: () => {} };

type Dialled = {
  readonly target: PeerTarget;
  address: SocketAddress;
  /** The stream to whoever has answered there last; undefined: nobody has, and any may. */
  found: string | undefined;
  /** This very node has answered. */
  isItself: boolean;
  pauseMs: number;
  /** When the last attempt began. */
  triedAtMs: number;
  /** An attempt is under way, or the pause before one. */
  isTrying: boolean;
  timer: TimerHandle | undefined;
  /** Why the last attempt failed; the same is not told of again. */
  fault: string;
};

/** The lane whose streams are dialled. */
export type DialledLane = {
  readonly name: PeerLaneName;
  /** Who this node is, once it has said so. */
  readonly joined: () => PeersOptions | undefined;
  /** Control has a stream for a node, the others one for each worker of it. */
  readonly keyOf: (target: PeerTarget) => string;
  readonly isOpen: (key: string) => boolean;
  readonly opened: (hello: PeerHello, stream: PeerStream) => PeerStreamEvents;
};

export class PeerDialling {
  readonly #ports: Pick<WorkerPorts, "clock" | "random" | "log">;
  readonly #lane: DialledLane;
  readonly #connect: Connect;
  readonly #dialled = new Map<string, Dialled>();

  constructor(
    ports: Pick<WorkerPorts, "clock" | "random" | "log">,
    lane: DialledLane,
    connect: Connect,
  ) {
    this.#ports = ports;
    this.#lane = lane;
    this.#connect = connect;
  }

  dial(target: PeerTarget, address: SocketAddress): void {
    const key = this.#lane.keyOf(target);
    const known = this.#dialled.get(key);
    if (known !== undefined) {
      known.address = address;
      return;
    }
    const { nodeId, workerIndex } = target;
    const isSure = nodeId >= 0 && (this.#lane.name === "control" || workerIndex !== undefined);
    this.#dialled.set(key, {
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

  /** Returns the key of the stream that there may be. */
  forget(target: PeerTarget): string | undefined {
    const key = this.#lane.keyOf(target);
    const known = this.#dialled.get(key);
    if (known?.timer !== undefined) this.#ports.clock.stopTimer(known.timer);
    this.#dialled.delete(key);
    return known?.found;
  }

  forgetAll(): void {
    for (const { target } of [...this.#dialled.values()]) this.forget(target);
  }

  /** Something has changed for which an attempt may succeed that failed before. */
  tryNow(): void {
    for (const [key, known] of this.#dialled) {
      if (known.timer !== undefined) this.#ports.clock.stopTimer(known.timer);
      known.timer = undefined;
      known.pauseMs = FIRST_PAUSE_MS;
      this.#tryToOpen(key);
    }
  }

  #tryToOpen(key: string): void {
    const { joined, isOpen } = this.#lane;
    const options = joined();
    const known = this.#dialled.get(key);
    if (options === undefined || known === undefined || known.isTrying || known.isItself) return;
    if (known.found !== undefined && isOpen(known.found)) return;
    known.isTrying = true;
    known.triedAtMs = this.#ports.clock.monotonicMs();
    let events: PeerStreamEvents | undefined;
    this.#connect(known.target, known.address, options, {
      opened: (hello, stream) => {
        known.isTrying = false;
        const isForgotten = this.#dialled.get(key) !== known;
        if (isForgotten) stream.close();
        events = isForgotten ? deaf : this.#answered(known, hello, stream, options);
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
    known: Dialled,
    hello: PeerHello,
    stream: PeerStream,
    { hello: own }: PeersOptions,
  ): PeerStreamEvents {
    const { nodeId: wanted, workerIndex } = known.target;
    if (wanted < 0 && hello.nodeId === own.nodeId) {
      known.isItself = true;
      stream.close();
      return deaf;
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
    return deaf;
  }

  #note(known: Dialled, outcome: Outcome<null>): void {
    const fault = outcome.ok ? "closed" : `${outcome.fault}: ${outcome.detail}`;
    if (fault === known.fault) return;
    known.fault = fault;
    const { nodeId: peer } = known.target;
    const { host, port } = known.address;
    const fields = { peer, lane: this.#lane.name, host, port, fault };
    this.#ports.log.write("warn", "no connection to node", fields);
  }

  #openLater(key: string): void {
    const known = this.#dialled.get(key);
    if (known === undefined || known.isTrying || known.timer !== undefined) return;
    const { clock, random } = this.#ports;
    const pauseMs = known.pauseMs * (0.5 + random.float() / 2);
    // One that has waited for an answer in vain has waited already.
    const passedMs = clock.monotonicMs() - known.triedAtMs;
    known.pauseMs = Math.min(LONGEST_PAUSE_MS, known.pauseMs * 2);
    known.timer = clock.startTimer(Math.max(FIRST_PAUSE_MS / 2, pauseMs - passedMs), () => {
      known.timer = undefined;
      this.#tryToOpen(key);
    });
  }

  // ------------------------------------------------------------ what becomes of the streams

  /** Only one that is spoken with may be dialled again at once. */
  heard(stream: string): void {
    for (const known of this.#dialled.values()) {
      if (known.found !== stream) continue;
      known.pauseMs = FIRST_PAUSE_MS;
      known.fault = "";
    }
  }

  /** The other node has said why it lets this one go. */
  refused(stream: string, nodeId: number, why: string): void {
    const known = [...this.#dialled.values()].find(({ found }) => found === stream);
    if (known === undefined || known.fault === why) return;
    known.fault = why;
    this.#ports.log.write("error", "refused by another node", { by: nodeId, why });
  }

  closed(stream: string): void {
    for (const [key, { found }] of this.#dialled) {
      if (found === stream) this.#openLater(key);
    }
  }
}
