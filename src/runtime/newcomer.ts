import { joined } from "../../protocol/src/base/bytes.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { BULK_BEGINS, beginsBulk } from "./peer-bulk-hello.ts";
import type { Clock, Connection, ConnectionEvents, TimerHandle } from "./ports.ts";

/** Time that a rejected connection has to identify itself. Both nodes and clients send first. */
const SPEAKS_WITHIN_MS = 1_000;
const nothing = new Uint8Array(0);

export class Newcomer implements ConnectionEvents {
  readonly #connection: Connection;
  readonly #nodeCame: (rest: Uint8Array) => ConnectionEvents;
  #heard: ConnectionEvents;
  /** The bytes received so far, while there are too few to decide. */
  #first: Uint8Array | undefined = nothing;
  #turnedAway: { readonly clock: Clock; readonly timer: TimerHandle; done(): void } | undefined;

  constructor(
    connection: Connection,
    client: ConnectionEvents,
    nodeCame: (rest: Uint8Array) => ConnectionEvents,
  ) {
    this.#connection = connection;
    this.#heard = client;
    this.#nodeCame = nodeCame;
  }

  /** Whether the connection could still be either a client or a node. */
  get isNew(): boolean {
    return this.#first !== undefined;
  }

  /** Closes the connection unless it turns out to be a node. Calls `done` once that's decided. */
  turnAway(clock: Clock, done: () => void): void {
    const timer = clock.startTimer(SPEAKS_WITHIN_MS, () => this.#connection.destroy());
    this.#turnedAway = { clock, timer, done };
  }

  bytes(bytes: Uint8Array): void {
    if (this.#first === undefined) return this.#heard.bytes(bytes);
    const all = this.#first.length === 0 ? bytes : joined([this.#first, bytes]);
    const isNode = beginsBulk(all);
    this.#first = isNode === undefined ? all : undefined;
    if (isNode === undefined) return;
    const isUnwanted = this.#settle();
    if (isNode) this.#heard = this.#nodeCame(all.subarray(BULK_BEGINS.length));
    else if (isUnwanted) this.#connection.destroy();
    else this.#heard.bytes(all);
  }

  drained(): void {
    this.#heard.drained();
  }

  closed(fault: Outcome<null>): void {
    this.#settle();
    this.#heard.closed(fault);
  }

  /** Ends a pending rejection. Returns true if there was one. */
  #settle(): boolean {
    const turnedAway = this.#turnedAway;
    if (turnedAway === undefined) return false;
    this.#turnedAway = undefined;
    turnedAway.clock.stopTimer(turnedAway.timer);
    turnedAway.done();
    return true;
  }
}
