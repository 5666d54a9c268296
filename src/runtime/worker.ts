// A worker runs actors, one message at a time and each to completion. It takes messages from its
// own actors, other workers and the ports, and executes each turn's outbox afterward. All messages
// for another worker from one run of turns are sent in one envelope.
//
// An exception in an actor ends the whole worker, because its state can't be trusted and can be
// rebuilt from disk. The supervisor decides what happens next.

import { assert, AssertionFailed } from "../../protocol/src/base/assert.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure } from "../../protocol/src/base/outcome.ts";
import type { ActorRef, Handlers, Protocol, ReplyTo, Environment } from "./actor.ts";
import type { Waiter } from "./calls.ts";
import { PendingCalls } from "./calls.ts";
import type { AnyKind, Note, Turn } from "./cell.ts";
import { Cell, CellOutbox, TurnQueue } from "./cell.ts";
import { Connections } from "./connections.ts";
import { decodeEnvelope } from "./envelope.ts";
import type { WorkerEvents, WorkerPorts, WorkerStats, WorkerTraffic } from "./ports.ts";
import { PeerLinks } from "./peers/peer-links.ts";
import { MessageRouter } from "./message-router.ts";
import { RoutineRun } from "./routine-runner.ts";
import { Deadlines } from "./deadlines.ts";

/** Turns per run before yielding to I/O events. */
const TURNS_PER_RUN_MAX = 10_000;

type Handler = (args: unknown, replyTo?: ReplyTo<unknown>) => void;

export class Worker {
  readonly ports: WorkerPorts;
  readonly index: number;
  readonly deadlines: Deadlines;
  private readonly events: WorkerEvents;
  private readonly queue = new TurnQueue();
  private readonly calls: PendingCalls;
  private readonly connections: Connections;
  readonly peers: PeerLinks;
  readonly router: MessageRouter;
  private readonly environment: Environment;
  /** New routines. Each starts after all notes of the turn that created it have been executed. */
  private readonly starting: RoutineRun[] = [];
  private running = false;
  private runAgain = false;
  private ended = false;
  private turnsTaken = 0;
  /** Turns that ran during `giveWay` since the last rest. */
  private turnsBetween = 0;

  constructor(ports: WorkerPorts, kinds: readonly AnyKind[], events: WorkerEvents) {
    const { clock, random, links } = ports;
    this.ports = ports;
    this.events = events;
    this.index = links.workerIndex;
    this.deadlines = new Deadlines(clock, (expire) => this.enter(expire));
    this.calls = new PendingCalls(this.deadlines, Math.floor(random.float() * 2 ** 32));
    this.connections = new Connections(this);
    this.peers = new PeerLinks(this);
    this.environment = {
      wallMs: () => clock.wallMs(),
      monotonicMs: () => clock.monotonicMs(),
      standstills: () => clock.standstills?.() ?? 0,
      uint32: () => random.uint32(),
      bytes: (length) => random.bytes(length),
    };
    this.router = new MessageRouter(ports, kinds, this.calls, this.queue);
    links.subscribe({
      envelope: (fromWorker, envelope) =>
        this.enter(() => {
          const messages = decodeEnvelope(envelope, ports.disk.buffers);
          for (const message of messages) this.router.receive(fromWorker, message);
        }),
      down: (workerIndex) => this.enter(() => this.calls.workerDown(workerIndex)),
      up: () => {},
    });
  }

  // ------------------------------------------------------------ external interface

  /** Creates an actor from outside. Actors use their outbox instead. */
  spawn<Settings>(kind: { readonly kind: string }, key: string, settings: Settings): void {
    this.enter(() => this.create(kind.kind, key, settings));
  }

  /** Calls an actor from outside, for control requests and tests. */
  askFromOutside<R>(
    to: ActorRef<Protocol>,
    kind: string,
    args: unknown,
    timeoutMs: number,
    done: (outcome: Outcome<R>) => void,
  ): void {
    const waiter: Waiter = { settle: (outcome) => done(outcome as Outcome<R>) };
    if (this.ended) return done(failure("stopped", "the worker has ended"));
    this.enter(() => this.router.ask(to, kind, args, timeoutMs, waiter));
  }

  stats(): WorkerStats {
    const { messages, bytes } = this.queue.weigh();
    return {
      actors: this.router.actors,
      mailboxMessages: messages,
      mailboxBytes: bytes,
      pendingCalls: this.calls.size,
      messagesHandled: this.turnsTaken,
    };
  }

  traffic(): WorkerTraffic {
    const { envelopesSent, envelopeBytesSent } = this.router;
    return { envelopesSent, envelopeBytesSent, lanes: this.peers.stats() };
  }

  /** Stops all actors and closes all connections immediately. */
  stop(detail = "stopped"): void {
    this.finish({ kind: "stopped", detail });
  }

  // ------------------------------------------------------------ turns

  /** Runs an external event inside the worker, then all the turns that it causes. */
  enter(event: () => void): void {
    if (this.ended) return;
    if (this.running) return event();
    this.running = true;
    try {
      event();
      this.startRoutines();
      this.takeTurns();
    } catch (error) {
      this.escape(error, undefined);
    } finally {
      this.running = false;
    }
  }

  enqueueResume(cell: Cell, resume: () => void): void {
    this.queue.push({ cell, resume });
  }

  /** Implements `giveWay` from routine.ts. */
  giveWay(restMs: number, resume: () => void): void {
    const { clock } = this.ports;
    const before = this.turnsTaken;
    clock.soon(() => {
      this.turnsBetween += this.turnsTaken - before;
      if (restMs === 0 || this.turnsBetween === 0) return this.enter(resume);
      this.turnsBetween = 0;
      clock.startTimer(restMs, () => this.enter(resume));
    });
  }

  private takeTurns(): void {
    let turns = 0;
    for (let turn = this.queue.shift(); turn !== undefined; turn = this.queue.shift()) {
      if (turn.cell.alive) this.take(turn);
      if (this.ended) return;
      turns += 1;
      if (turns >= TURNS_PER_RUN_MAX && this.queue.length > 0) {
        this.runLater();
        break;
      }
    }
    this.router.flush();
  }

  private runLater(): void {
    if (this.runAgain) return;
    this.runAgain = true;
    this.ports.clock.soon(() => {
      this.runAgain = false;
      this.enter(() => {});
    });
  }

  private take(turn: Turn): void {
    const { cell } = turn;
    this.turnsTaken += 1;
    try {
      if ("resume" in turn) {
        turn.resume();
      } else {
        cell.noteDequeued(turn.bytes);
        const handlers = cell.handlers as Record<string, Handler | undefined>;
        const handler = handlers[turn.method];
        assert(handler !== undefined, `${cell.ref.kind} has no handler ${turn.method}`);
        handler.call(handlers, turn.args, turn.replyTo);
      }
      this.carryOut(cell);
      this.startRoutines();
    } catch (error) {
      this.escape(error, turn);
    }
  }

  /** Executes an actor's notes in order. No turn runs meanwhile. */
  carryOut(cell: Cell): void {
    if (cell.notes.length === 0) return;
    const notes = cell.notes;
    cell.notes = [];
    for (const note of notes) {
      if (this.ended) return;
      this.carryOutNote(cell, note);
    }
  }

  /**
   * A routine's first step sees the state after the whole turn, so its notes must come after all of
   * that turn's notes.
   */
  startRoutines(): void {
    for (let next = this.starting.shift(); next !== undefined; next = this.starting.shift()) {
      next.start();
    }
  }

  private carryOutNote(cell: Cell, note: Note): void {
    switch (note.note) {
      case "tell":
        return this.router.tell(note.to, note.kind, note.args);
      case "ask": {
        const { timeoutMs, context, into } = note.options;
        const waiter: Waiter = {
          settle: (outcome) => this.router.deliverCast(cell, into, { outcome, context }),
        };
        return this.router.ask(note.to, note.kind, note.args, timeoutMs, waiter);
      }
      case "reply":
        return this.router.reply(cell, note.to, note.value);
      case "pass":
        return this.router.pass(cell, note.to, note.kind, note.args, note.replyTo);
      case "run": {
        const { options } = note;
        const finish =
          options === undefined
            ? undefined
            : (outcome: Outcome<unknown>) =>
                this.router.deliverCast(cell, options.into, { outcome, context: options.context });
        return void this.starting.push(new RoutineRun(this, cell, note.routine, finish));
      }
      case "startTimer":
        return this.startTimer(cell, note);
      case "stopTimer": {
        const timer = cell.timers.get(note.name);
        if (timer !== undefined) this.ports.clock.stopTimer(timer);
        cell.timers.delete(note.name);
        return;
      }
      case "spawn":
        return this.create(note.kind, note.key, note.settings);
      case "stopActor":
        return this.remove(note.ref);
      case "socket":
        return this.connections.carryOut(cell, note.command);
      case "peer":
        return this.peers.carryOut(cell, note.command);
      case "log":
        return this.ports.log.write(note.level, note.event, note.fields);
      case "span":
        return this.ports.spans?.take(note.span);
      case "stopNode":
        return this.events.stopNode(note.reason);
    }
  }

  private startTimer(cell: Cell, note: Extract<Note, { note: "startTimer" }>): void {
    const { name, delayMs, kind, args } = note;
    const running = cell.timers.get(name);
    if (running !== undefined) this.ports.clock.stopTimer(running);
    const timer = this.ports.clock.startTimer(Math.max(0, delayMs), () => {
      if (cell.timers.get(name) !== timer) return;
      cell.timers.delete(name);
      this.enter(() => this.router.deliverCast(cell, kind, args));
    });
    cell.timers.set(name, timer);
  }

  // ------------------------------------------------------------ actors

  private create(kindName: string, key: string, settings: unknown): void {
    const kind = this.router.kindOf(kindName);
    const ours = this.router.placeOf({ kind: kindName, key }) === this.index;
    assert(ours, `${kindName} ${key} does not live on worker ${this.index}`);
    if (this.router.find(kindName, key) !== undefined) return;
    const cell = new Cell(kind, key);
    const out = new CellOutbox(cell, this.index, this.ports.links.workerCount);
    this.router.add(cell);
    cell.handlers = kind.create(settings, out as never, this.environment) as Handlers<Protocol>;
    this.carryOut(cell);
  }

  private remove(ref: ActorRef<Protocol>): void {
    const cell = this.router.find(ref.kind, ref.key);
    if (cell === undefined) return;
    this.router.remove(cell);
    this.releaseResources(cell);
    for (const replyTo of cell.held.all()) {
      this.router.refuse(replyTo, failure("stopped", `${ref.kind} ${ref.key} was stopped`));
    }
    cell.held.clear();
  }

  /** Releases an actor's timers, sockets and peer streams. */
  private releaseResources(cell: Cell): void {
    cell.alive = false;
    for (const timer of cell.timers.values()) this.ports.clock.stopTimer(timer);
    cell.timers.clear();
    this.connections.release(cell);
    this.peers.release(cell);
  }

  // ------------------------------------------------------------ shutdown

  private escape(error: unknown, turn: Turn | undefined): void {
    if (this.ended) return;
    const what = error instanceof Error ? (error.stack ?? error.message) : String(error);
    const message = turn === undefined ? "none" : "resume" in turn ? "routine" : turn.method;
    const actor = turn === undefined ? "none" : `${turn.cell.ref.kind} ${turn.cell.ref.key}`;
    this.ports.log.write("error", "unexpected exception in an actor", {
      workerIndex: this.index,
      actor,
      message,
      error: what,
    });
    const kind = error instanceof AssertionFailed ? "assertion" : "escaped";
    this.finish({ kind, detail: `${actor}, ${message}: ${what}` });
  }

  private finish(end: Parameters<WorkerEvents["ended"]>[0]): void {
    if (this.ended) return;
    this.ended = true;
    this.queue.clear();
    this.calls.close();
    this.deadlines.close();
    for (const cell of this.router.all()) this.releaseResources(cell);
    this.events.ended(end);
  }
}
