// Runs actors on a real worker with ports that the test controls: a manual clock, a disk whose
// operations can be held or failed, and no links. Puppets replace the actors that aren't under
// test. They record their messages, and the test replies to their calls. Every method runs all
// possible turns before it returns, so tests never wait.

import { strict as assert } from "node:assert";
import { inspect } from "node:util";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import type {
  ActorKind,
  ActorRef,
  ArgsOf,
  Calls,
  Casts,
  Outbox,
  Protocol,
  ReplyOf,
  ReplyTo,
} from "../../src/runtime/actor.ts";
import { Worker } from "../../src/runtime/worker.ts";
import type {
  Disk,
  WorkerEnd,
  WorkerPorts,
  Jobs,
  LogLevel,
  Sockets,
  Peers,
} from "../../src/runtime/ports.ts";
import { GatedDisk } from "./gated-disk.ts";
import { VirtualClock } from "./virtual-clock.ts";

/** A call made by the test. `outcome` is set when the reply arrives. */
export class PendingCall<R> {
  outcome: Outcome<R> | undefined;

  get answered(): boolean {
    return this.outcome !== undefined;
  }

  /** The reply. Fails the test if it's missing or a fault. */
  get value(): R {
    assert.ok(this.outcome !== undefined, "not answered yet");
    assert.ok(this.outcome.ok, `the reply is a fault: ${inspect(this.outcome)}`);
    return this.outcome.value;
  }
}

/** A message that a puppet received. */
export type ReceivedMessage = {
  /** `kind key`, as in "front-door 0". */
  readonly who: string;
  readonly message: string;
  readonly args: Record<string, unknown>;
  /** Undefined for casts. */
  readonly replyTo: ReplyTo<unknown> | undefined;
  answered: boolean;
};

export type Logged = {
  readonly level: LogLevel;
  readonly event: string;
  readonly fields: Readonly<Record<string, unknown>>;
};

export type HarnessOptions = {
  /** The kinds under test. */
  readonly kinds?: readonly unknown[];
  /** Actors to replace with puppets, each as `[kind, ...keys]`. */
  readonly puppets?: readonly (readonly [kind: string, ...keys: string[]])[];
  readonly disk?: Disk;
  readonly jobs?: Jobs;
  readonly sockets?: Sockets;
  readonly peers?: Peers;
  readonly seed?: number;
};

type AnyKind = ActorKind<Protocol, unknown>;
type PuppetAct = (out: Outbox<Protocol>) => void;
const PUPPETEER = "puppeteer";

export class ActorHarness {
  readonly clock = new VirtualClock();
  readonly disk: GatedDisk;
  readonly worker: Worker;
  /** All messages that the puppets received, in order. */
  readonly heard: ReceivedMessage[] = [];
  readonly logged: Logged[] = [];
  /** Set when the worker has ended. */
  ended: WorkerEnd | undefined;
  stopNodeReason: string | undefined;

  constructor(options: HarnessOptions) {
    this.disk = new GatedDisk(options.disk ?? noDisk);
    const puppets = [[PUPPETEER, "0"] as const, ...(options.puppets ?? [])];
    const kinds = puppets.map(([kind]) => this.puppetKind(kind));
    const tested = (options.kinds ?? []) as readonly AnyKind[];
    this.worker = new Worker(this.ports(options), [...tested, ...kinds], {
      ended: (end) => {
        this.ended = end;
      },
      stopNode: (reason) => {
        this.stopNodeReason = reason;
      },
    });
    for (const [kind, ...keys] of puppets) {
      for (const key of keys) this.worker.spawn({ kind }, key, {});
    }
  }

  spawn<P extends Protocol, S>(kind: ActorKind<P, S>, key: string, settings: NoInfer<S>): void {
    this.worker.spawn(kind, key, settings);
    this.mustLive();
  }

  ask<P extends Protocol, K extends Calls<P>>(
    to: ActorRef<P>,
    kind: K,
    args: ArgsOf<P, K>,
    timeoutMs = Infinity,
  ): PendingCall<ReplyOf<P, K>> {
    const asked = new PendingCall<ReplyOf<P, K>>();
    this.worker.askFromOutside<ReplyOf<P, K>>(to, kind, args, timeoutMs, (outcome) => {
      asked.outcome = outcome;
    });
    this.mustLive();
    return asked;
  }

  /** Returns the settings that an actor under test spawned a puppet with. */
  spawned(kind: string, key: string): unknown {
    return this.settingsOf.get(`${kind} ${key}`);
  }

  tell<P extends Protocol, K extends Casts<P>>(to: ActorRef<P>, kind: K, args: ArgsOf<P, K>): void {
    this.act((out) => out.tell(to, kind, args));
  }

  /** Runs a function with a puppet's outbox. */
  act(act: PuppetAct): void {
    const puppeteer = { kind: PUPPETEER, key: "0" };
    this.worker.askFromOutside(puppeteer, "act", { act }, Infinity, () => {});
    this.mustLive();
  }

  /** Replies to the oldest pending call with this name that a puppet received. */
  answer(message: string, value: unknown): void {
    const call = this.unanswered(message)[0];
    assert.ok(call !== undefined, `no puppet holds an unanswered ${message}`);
    call.answered = true;
    this.act((out) => out.reply(call.replyTo!, value));
  }

  unanswered(message: string): ReceivedMessage[] {
    return this.heard.filter(
      (h) => h.message === message && h.replyTo !== undefined && !h.answered,
    );
  }

  /** Removes and returns the received messages, optionally only those with one name. */
  take(message?: string): ReceivedMessage[] {
    const taken = this.heard.filter((h) => message === undefined || h.message === message);
    for (const heard of taken) this.heard.splice(this.heard.indexOf(heard), 1);
    return taken;
  }

  advance(byMs: number): void {
    this.clock.advance(byMs);
    this.mustLive();
  }

  /** Releases `count` held disk operations. Default: all. */
  release(count?: number): void {
    this.disk.release(count);
    this.mustLive();
  }

  /** Fails the test if an actor has thrown, unless `mayEnd` is set. */
  private mustLive(): void {
    if (!this.mayEnd && this.ended !== undefined) assert.fail(this.ended.detail);
  }

  mayEnd = false;

  private readonly settingsOf = new Map<string, unknown>();

  private puppetKind(kind: string): AnyKind {
    return {
      kind,
      create: (settings, out) => {
        this.settingsOf.set(`${kind} ${out.self.key}`, settings);
        return this.puppet(out) as never;
      },
      placeOn: () => 0,
      mailbox: { messagesMax: 100_000, bytesMax: 1_000_000_000 },
    };
  }

  /** Creates an actor that accepts any message. */
  private puppet(out: Outbox<Protocol>): object {
    const { heard } = this;
    const who = `${out.self.kind} ${out.self.key}`;
    const handle =
      (message: string) => (args: Record<string, unknown>, replyTo?: ReplyTo<unknown>) =>
        heard.push({ who, message, args, replyTo, answered: false });
    return new Proxy(
      { onAct: ({ act }: { act: PuppetAct }) => act(out) },
      {
        get(target, name) {
          const method = String(name);
          if (method === "onAct") return target.onAct;
          return handle(method.charAt(2).toLowerCase() + method.slice(3));
        },
      },
    );
  }

  private ports({ jobs, sockets, peers, seed = 1 }: HarnessOptions): WorkerPorts {
    let state = seed;
    const uint32 = (): number => {
      state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
      return state;
    };
    const unused = (name: string): never => assert.fail(`this harness has no ${name}`);
    return {
      clock: this.clock,
      random: {
        uint32,
        float: () => uint32() / 2 ** 32,
        bytes: (length) => Uint8Array.from({ length }, () => uint32() >>> 24),
      },
      disk: this.disk,
      sockets: sockets ?? {
        listen: () => unused("sockets"),
        connect: () => unused("sockets"),
      },
      links: {
        workerIndex: 0,
        workerCount: 1,
        metadataWorkerIndex: 0,
        isUp: () => true,
        post: () => unused("other worker"),
        subscribe: () => {},
      },
      jobs: jobs ?? { run: () => unused("jobs") },
      peers: peers ?? { listen: () => unused("peers"), connect: () => unused("peers") },
      log: {
        write: (level, event, fields) => this.logged.push({ level, event, fields }),
      },
    };
  }
}

/** A disk that stores nothing, for actors that only sync. */
const noDisk: Disk = {
  submit: ({ operation }) =>
    operation === "datasync" || operation === "syncDirectory"
      ? success(null)
      : failure("EIO", `no disk under this harness for ${operation}`),
};
