// A cell is one live actor: its handlers, its outbox, and the resources that end with it. The
// outbox only records notes. The worker executes them after the handler returns, so a turn that
// throws has no side effects.

import { Slots } from "../base/slots.ts";
import type {
  ActorKind,
  ActorRef,
  Handlers,
  Outbox,
  PeerCommand,
  Protocol,
  ReplyTo,
  SocketCommand,
  Spawnable,
} from "./actor.ts";
import type { LogLevel, Span, TimerHandle } from "./ports.ts";
import type { Routine } from "./routine.ts";

export type AnyKind = ActorKind<Protocol, unknown>;
type AskOptions = { timeoutMs: number; context: unknown; into: string };
type RunOptions = { context: unknown; into: string };

/** A side effect that an actor recorded in its outbox. */
export type Note =
  | { note: "tell"; to: ActorRef<Protocol>; kind: string; args: unknown }
  | { note: "ask"; to: ActorRef<Protocol>; kind: string; args: unknown; options: AskOptions }
  | { note: "reply"; to: ReplyTo<unknown>; value: unknown }
  | {
      note: "pass";
      to: ActorRef<Protocol>;
      kind: string;
      args: unknown;
      replyTo: ReplyTo<unknown>;
    }
  | { note: "run"; routine: Routine<unknown>; options: RunOptions | undefined }
  | { note: "startTimer"; name: string; delayMs: number; kind: string; args: unknown }
  | { note: "stopTimer"; name: string }
  | { note: "spawn"; kind: string; key: string; settings: unknown }
  | { note: "stopActor"; ref: ActorRef<Protocol> }
  | { note: "socket"; command: SocketCommand }
  | { note: "peer"; command: PeerCommand }
  | { note: "log"; level: LogLevel; event: string; fields: Readonly<Record<string, unknown>> }
  | { note: "span"; span: Span }
  | { note: "stopNode"; reason: string };

/** A `ReplyTo` with its slot in the actor's table of unanswered calls. */
export type HeldCall = ReplyTo<unknown> & { slot: number };

export class Cell {
  readonly ref: ActorRef<Protocol>;
  readonly kind: AnyKind;
  handlers!: Handlers<Protocol>;
  alive = true;
  notes: Note[] = [];
  private queuedMessages = 0;
  private queuedBytes = 0;
  readonly timers = new Map<string, TimerHandle>();
  /** Calls that the actor has received but not yet answered. */
  readonly held = new Slots<HeldCall>();

  constructor(kind: AnyKind, key: string) {
    this.kind = kind;
    this.ref = { kind: kind.kind, key };
  }

  /** Whether the mailbox can take another message of this size. */
  hasRoom(bytes: number): boolean {
    const { messagesMax, bytesMax } = this.kind.mailbox;
    return this.queuedMessages < messagesMax && this.queuedBytes + bytes <= bytesMax;
  }

  noteQueued(bytes: number): void {
    this.queuedMessages += 1;
    this.queuedBytes += bytes;
  }

  noteDequeued(bytes: number): void {
    this.queuedMessages -= 1;
    this.queuedBytes -= bytes;
  }
}

/** The `Outbox` implementation. The interface checks message types, so they're erased here. */
export class CellOutbox implements Outbox<Protocol> {
  readonly self: ActorRef<Protocol>;
  readonly workerIndex: number;
  readonly workerCount: number;
  private readonly cell: Cell;

  constructor(cell: Cell, workerIndex: number, workerCount: number) {
    this.cell = cell;
    this.self = cell.ref;
    this.workerIndex = workerIndex;
    this.workerCount = workerCount;
  }

  tell(to: ActorRef<Protocol>, kind: string, args: unknown): void {
    this.cell.notes.push({ note: "tell", to, kind, args });
  }

  ask(to: ActorRef<Protocol>, kind: string, args: unknown, options: AskOptions): void {
    this.cell.notes.push({ note: "ask", to, kind, args, options });
  }

  reply(to: ReplyTo<unknown>, value: unknown): void {
    this.cell.notes.push({ note: "reply", to, value });
  }

  pass(to: ActorRef<Protocol>, kind: string, args: unknown, replyTo: ReplyTo<unknown>): void {
    this.cell.notes.push({ note: "pass", to, kind, args, replyTo });
  }

  run(routine: Routine<unknown>, options?: RunOptions): void {
    this.cell.notes.push({ note: "run", routine, options });
  }

  startTimer(name: string, delayMs: number, kind: string, args: unknown): void {
    this.cell.notes.push({ note: "startTimer", name, delayMs, kind, args });
  }

  stopTimer(name: string): void {
    this.cell.notes.push({ note: "stopTimer", name });
  }

  spawn({ kind }: Spawnable<unknown>, key: string, settings: unknown): void {
    this.cell.notes.push({ note: "spawn", kind, key, settings });
  }

  stopActor(ref: ActorRef<Protocol>): void {
    this.cell.notes.push({ note: "stopActor", ref });
  }

  socket(command: SocketCommand): void {
    this.cell.notes.push({ note: "socket", command });
  }

  peer(command: PeerCommand): void {
    this.cell.notes.push({ note: "peer", command });
  }

  log(level: LogLevel, event: string, fields: Readonly<Record<string, unknown>>): void {
    this.cell.notes.push({ note: "log", level, event, fields });
  }

  span(span: Span): void {
    this.cell.notes.push({ note: "span", span });
  }

  stopNode(reason: string): void {
    this.cell.notes.push({ note: "stopNode", reason });
  }
}

// ------------------------------------------------------------ mailboxes
//
// The worker's queue of turns. All actors on a worker share it, so messages are handled in the
// order they were sent. Each actor's mailbox is only a count of its queued messages and bytes.

/** One unit of work for an actor: handling a message or resuming a routine. */
export type Turn =
  | {
      readonly cell: Cell;
      readonly method: string;
      readonly args: unknown;
      readonly replyTo: ReplyTo<unknown> | undefined;
      readonly bytes: number;
    }
  | { readonly cell: Cell; readonly resume: () => void };

/** A FIFO queue that reuses its array instead of shifting it. */
export class TurnQueue {
  private turns: (Turn | undefined)[] = [];
  private head = 0;
  private tail = 0;

  get length(): number {
    return this.tail - this.head;
  }

  push(turn: Turn): void {
    this.turns[this.tail++] = turn;
  }

  shift(): Turn | undefined {
    if (this.head === this.tail) return undefined;
    const turn = this.turns[this.head];
    this.turns[this.head] = undefined;
    this.head += 1;
    if (this.head === this.tail) {
      this.head = 0;
      this.tail = 0;
    } else if (this.head >= 1024 && this.head * 2 >= this.tail) {
      this.turns = this.turns.slice(this.head, this.tail);
      this.tail -= this.head;
      this.head = 0;
    }
    return turn;
  }

  /** Sums the messages queued for live actors. Cheaper than visiting thousands of idle actors. */
  weigh(): { readonly messages: number; readonly bytes: number } {
    let messages = 0;
    let bytes = 0;
    for (let at = this.head; at < this.tail; at++) {
      const turn = this.turns[at]!;
      if ("resume" in turn || !turn.cell.alive) continue;
      messages += 1;
      bytes += turn.bytes;
    }
    return { messages, bytes };
  }

  clear(): void {
    this.turns = [];
    this.head = 0;
    this.tail = 0;
  }
}

/** Returns a message's size for the mailbox limit: the bytes of its top-level blobs. */
export function weightOf(args: unknown): number {
  let bytes = 0;
  if (typeof args === "object" && args !== null) {
    for (const name in args) {
      const value = (args as Record<string, unknown>)[name];
      if (value instanceof Uint8Array) bytes += value.byteLength;
    }
  }
  return bytes;
}

const methods = new Map<string, string>();

/** Returns a message's handler name, such as `onProduce` for `produce`. */
export function methodOf(message: string): string {
  let method = methods.get(message);
  if (method === undefined) {
    method = `on${message.charAt(0).toUpperCase()}${message.slice(1)}`;
    methods.set(message, method);
  }
  return method;
}
