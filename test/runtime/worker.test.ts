import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { assert as mustHold } from "../../protocol/src/base/assert.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { success } from "../../protocol/src/base/outcome.ts";
import { firstLease } from "../../src/base/lease.ts";
import type { ActorKind, Call, Cast, Handlers, Outbox, ReplyTo } from "../../src/runtime/actor.ts";
import { refTo } from "../../src/runtime/actor.ts";
import { Worker } from "../../src/runtime/worker.ts";
import type { WorkerEnd } from "../../src/runtime/ports.ts";
import {
  ask,
  askAll,
  askEffect,
  disk,
  newSignal,
  fire,
  waitFor,
} from "../../src/runtime/routine.ts";
import type { Routine } from "../../src/runtime/routine.ts";
import { FakeClock, FakeLinks, fakePorts } from "../support/fake-ports.ts";
import type { LoggedEvent } from "../support/fake-ports.ts";

type EchoArgs = { text: string; bytes?: Uint8Array<ArrayBuffer> };

type EchoProtocol = {
  echo: Call<EchoArgs, EchoArgs>;
  hold: Call<Record<string, never>, string>;
  release: Cast<Record<string, never>>;
  askOther: Call<{ key: string; text: string }, Outcome<string>>;
  askMany: Call<{ keys: readonly string[] }, readonly string[]>;
  readFile: Call<Record<string, never>, number>;
  waitForRelease: Call<{ timeoutMs: number }, boolean>;
  remind: Cast<{ text: string }>;
  startReminder: Cast<{ text: string; delayMs: number }>;
  fail: Cast<{ how: "throw" | "assert" | "routine" }>;
  answered: Cast<{ outcome: Outcome<unknown>; context: ReplyTo<never> }>;
};

const received: string[] = [];

class Echo implements Handlers<EchoProtocol> {
  private readonly out: Outbox<EchoProtocol>;
  private readonly holding: ReplyTo<string>[] = [];
  private readonly released = newSignal();
  constructor(out: Outbox<EchoProtocol>) {
    this.out = out;
  }
  onEcho(args: EchoArgs, replyTo: ReplyTo<EchoArgs>): void {
    received.push(`${this.out.self.key}:${args.text}`);
    this.out.reply(replyTo, args);
  }
  onHold(_: Record<string, never>, replyTo: ReplyTo<string>): void {
    this.holding.push(replyTo);
  }
  onRelease(): void {
    for (const replyTo of this.holding.splice(0)) this.out.reply(replyTo, "released");
    fire(this.released);
  }
  onAskOther(
    { key, text }: { key: string; text: string },
    replyTo: ReplyTo<Outcome<string>>,
  ): void {
    this.run(replyTo, this.askOther(key, text));
  }
  onAskMany({ keys }: { keys: readonly string[] }, replyTo: ReplyTo<readonly string[]>): void {
    this.run(replyTo, this.askMany(keys));
  }
  onReadFile(_: Record<string, never>, replyTo: ReplyTo<number>): void {
    this.run(replyTo, this.readFile());
  }
  onWaitForRelease({ timeoutMs }: { timeoutMs: number }, replyTo: ReplyTo<boolean>): void {
    this.run(replyTo, waitFor(this.released, timeoutMs));
  }
  onStartReminder({ text, delayMs }: { text: string; delayMs: number }): void {
    this.out.startTimer("reminder", delayMs, "remind", { text });
  }
  onRemind({ text }: { text: string }): void {
    received.push(`remind:${text}`);
  }
  onFail({ how }: { how: "throw" | "assert" | "routine" }): void {
    this.out.tell(this.out.self, "remind", { text: "must not be delivered" });
    if (how === "throw") throw new Error("on purpose");
    if (how === "assert") mustHold(false, "on purpose");
    this.out.run(failingRoutine());
  }
  onAnswered({ outcome, context }: { outcome: Outcome<unknown>; context: ReplyTo<never> }): void {
    this.out.reply(context as ReplyTo<unknown>, outcome.ok ? outcome.value : outcome);
  }
  private run(replyTo: ReplyTo<unknown>, routine: Routine<unknown>): void {
    this.out.run(routine, { context: replyTo as ReplyTo<never>, into: "answered" });
  }
  private *askOther(key: string, text: string): Routine<Outcome<string>> {
    const answer = yield* ask(echoRef(key), "echo", { text }, 100);
    return answer.ok ? success(answer.value.text) : answer;
  }
  private *askMany(keys: readonly string[]): Routine<readonly string[]> {
    const questions = keys.map((key) => askEffect(echoRef(key), "echo", { text: key }, 100));
    const answers = yield* askAll<{ text: string }>(questions);
    return answers.map((answer) => (answer.ok ? answer.value.text : answer.fault));
  }
  private *readFile(): Routine<number> {
    const first = yield* disk("read", { path: "a", position: 0, length: 10 });
    const second = yield* disk("read", { path: "a", position: 10, length: 10 });
    return first.byteLength + second.byteLength;
  }
}

function* failingRoutine(): Routine<void> {
  yield* disk("size", { path: "missing" });
}

const echoRef = (key: string) => refTo<EchoProtocol>("echo", key);
const echoKind: ActorKind<EchoProtocol, null> = {
  kind: "echo",
  create: (_, out) => new Echo(out),
  placeOn: (key, workerCount) => Number(key) % workerCount,
  mailbox: { messagesMax: 4, bytesMax: 1_000 },
};

function newWorkers(count: number, given: Parameters<typeof fakePorts>[2] = {}) {
  const clock = new FakeClock();
  const links = new FakeLinks(count);
  const ends: WorkerEnd[] = [];
  const workers = links.ends.map((end) => {
    const worker = new Worker(fakePorts(end, clock, given), [echoKind as never], {
      ended: (how) => ends.push(how),
      stopNode: () => {},
    });
    worker.spawn(echoKind, String(end.workerIndex), null);
    return worker;
  });
  return { clock, links, workers, ends, first: workers[0] as Worker };
}

function askOutside(worker: Worker, key: string, kind: string, args: unknown, timeoutMs = 1_000) {
  const answer: { outcome: Outcome<unknown> | undefined } = { outcome: undefined };
  worker.askFromOutside(echoRef(key), kind, args, timeoutMs, (outcome) => {
    answer.outcome = outcome;
  });
  return answer;
}

describe("worker", () => {
  it("passes a call on the same worker by reference", () => {
    const { first } = newWorkers(1);
    const bytes = new Uint8Array([1, 2]);
    const answer = askOutside(first, "0", "echo", { text: "hello", bytes });
    assert.ok(answer.outcome?.ok);
    assert.equal((answer.outcome.value as { bytes: Uint8Array }).bytes, bytes);
  });

  it("sends a call to another worker and its reply in one envelope each", () => {
    const { first, links } = newWorkers(2);
    const answer = askOutside(first, "1", "echo", { text: "far", bytes: new Uint8Array([9]) });
    links.deliver();
    assert.deepEqual(answer.outcome, success({ text: "far", bytes: new Uint8Array([9]) }));
    assert.equal(links.posts, 2);
  });

  it("doesn't transfer a leased buffer for a message that only borrows it", () => {
    const { first, links } = newWorkers(2);
    const bytes = firstLease(new Uint8Array(100));
    askOutside(first, "0", "echo", { text: "stays", bytes });
    askOutside(first, "1", "echo", { text: "has another use", bytes: bytes.subarray() });
    links.deliver();
    assert.equal(bytes.length, 100, "a copy has left");
  });

  it("times out a call and ignores the late reply", () => {
    const { first, clock } = newWorkers(1);
    const answer = askOutside(first, "0", "hold", {}, 50);
    clock.advance(49);
    assert.ok(answer.outcome === undefined);
    clock.advance(10);
    first.enter(() => first.router.tell(echoRef("0"), "release", {}));
    assert.equal((answer.outcome as unknown as { fault: string }).fault, "timeout");
  });

  it("resumes giveWay after pending work, and rests only if there was any", () => {
    const { first, clock } = newWorkers(1);
    let went = 0;
    const giveWay = (restMs: number, comesIn: boolean): void => {
      first.giveWay(restMs, () => (went += 1));
      if (comesIn) askOutside(first, "0", "echo", { text: "a request" });
      clock.runLaters();
    };
    giveWay(1, false);
    assert.equal(went, 1, "no request arrived");
    giveWay(0, true);
    assert.equal(went, 2, "no rest yet");
    giveWay(1, false);
    assert.equal(went, 2, "for the one that came before");
    clock.advance(1);
    assert.equal(went, 3);
    giveWay(1, false);
    assert.equal(went, 4, "once is enough");
  });

  it("fails a call to an unknown actor with noSuchActor", () => {
    const { first } = newWorkers(1);
    const answer = askOutside(first, "7", "echo", { text: "?" });
    assert.equal((answer.outcome as { fault: string }).fault, "noSuchActor");
  });

  it("rejects a call to a mailbox that's full by count or by bytes", () => {
    const { first } = newWorkers(1);
    const answers: { outcome: Outcome<unknown> | undefined }[] = [];
    first.enter(() => {
      for (let i = 0; i < 6; i++) answers.push(askOutside(first, "0", "echo", { text: `${i}` }));
    });
    const faults = answers.map(({ outcome }) => (outcome?.ok === false ? outcome.fault : "ok"));
    assert.deepEqual(faults, ["ok", "ok", "ok", "ok", "mailboxFull", "mailboxFull"]);
    const heavy = askOutside(first, "0", "echo", { text: "x", bytes: new Uint8Array(1_001) });
    assert.equal((heavy.outcome as { fault: string }).fault, "mailboxFull");
  });

  it("returns the outcomes of concurrent calls to several workers in order", () => {
    const { first, links } = newWorkers(3);
    const answer = askOutside(first, "0", "askMany", { keys: ["2", "0", "1", "5"] });
    links.deliver();
    assert.deepEqual(answer.outcome, success(["2", "0", "1", "noSuchActor"]));
  });

  it("continues a routine in the same turn if the disk replies synchronously, otherwise later", () => {
    let late: ((outcome: Outcome<unknown>) => void) | undefined;
    const { first } = newWorkers(1, {
      submit: (request, done) => {
        if (request.operation === "read" && request.args.position === 0) {
          return success(new Uint8Array(10));
        }
        late = done;
        return undefined;
      },
    });
    const answer = askOutside(first, "0", "readFile", {});
    assert.equal(answer.outcome, undefined);
    late?.(success(new Uint8Array(3)));
    assert.deepEqual(answer.outcome, success(13));
  });

  it("remembers a signal fired before the wait, and times out otherwise", () => {
    const { first, clock } = newWorkers(1);
    first.enter(() => first.router.tell(echoRef("0"), "release", {}));
    assert.deepEqual(
      askOutside(first, "0", "waitForRelease", { timeoutMs: 100 }).outcome,
      success(true),
    );
    const second = askOutside(first, "0", "waitForRelease", { timeoutMs: 100 });
    assert.equal(second.outcome, undefined);
    clock.advance(200);
    assert.deepEqual(second.outcome, success(false));
  });

  it("fires only the latest timer with a given name, once", () => {
    const { first, clock } = newWorkers(1);
    received.length = 0;
    first.enter(() => {
      first.router.tell(echoRef("0"), "startReminder", { text: "old", delayMs: 10 });
      first.router.tell(echoRef("0"), "startReminder", { text: "new", delayMs: 20 });
    });
    clock.advance(100);
    assert.deepEqual(received, ["remind:new"]);
  });

  for (const [how, kind] of [
    ["throw", "escaped"],
    ["assert", "assertion"],
    ["routine", "escaped"],
  ] as const) {
    it(`ends without executing the turn's outbox when an actor throws (${how})`, () => {
      const logged: LoggedEvent[] = [];
      const { first, ends, clock } = newWorkers(1, {
        logged,
        submit: () => ({ ok: false, fault: "ENOENT", detail: "no missing" }),
      });
      received.length = 0;
      const held = askOutside(first, "0", "hold", {});
      first.enter(() => first.router.tell(echoRef("0"), "fail", { how }));
      assert.equal(ends.length, 1);
      assert.equal(ends[0]?.kind, kind);
      assert.deepEqual(received, []);
      assert.equal(logged[0]?.event, "unexpected exception in an actor");
      assert.match(String(logged[0]?.fields["actor"]), /echo 0/);
      assert.equal(held.outcome, undefined);
      assert.equal(clock.timerCount, 0);
      assert.equal(askOutside(first, "0", "echo", { text: "x" }).outcome?.ok, false);
    });
  }

  it("fails pending and new calls to a worker that went down", () => {
    const { first, links } = newWorkers(2);
    const waiting = askOutside(first, "1", "hold", {});
    links.deliver();
    links.down(1);
    assert.equal((waiting.outcome as { fault: string }).fault, "stopped");
    const next = askOutside(first, "1", "echo", { text: "x" });
    assert.equal((next.outcome as { fault: string }).fault, "stopped");
  });
});
