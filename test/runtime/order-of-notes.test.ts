// Outbox notes are executed in order, even if a routine started in the same turn adds notes
// immediately.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { success } from "../../protocol/src/base/outcome.ts";
import type { ActorKind, Call, Cast, Handlers, Outbox, ReplyTo } from "../../src/runtime/actor.ts";
import { refTo } from "../../src/runtime/actor.ts";
import { Worker } from "../../src/runtime/worker.ts";
import { ask, disk } from "../../src/runtime/routine.ts";
import type { Routine } from "../../src/runtime/routine.ts";
import { FakeClock, FakeLinks, fakePorts } from "../support/fake-ports.ts";

type Note = { readonly what: string };
type NoterProtocol = {
  tellBehindRoutine: Cast<Record<string, never>>;
  startTimerBehindRoutine: Cast<Record<string, never>>;
  runRoutineInRoutine: Cast<Record<string, never>>;
  received: Cast<Note>;
  asked: Call<Note, null>;
};

const self = refTo<NoterProtocol>("noter", "0");

class Noter implements Handlers<NoterProtocol> {
  readonly #out: Outbox<NoterProtocol>;
  readonly #received: string[];

  constructor(out: Outbox<NoterProtocol>, received: string[]) {
    this.#out = out;
    this.#received = received;
  }

  onReceived({ what }: Note): void {
    this.#received.push(what);
  }

  onAsked({ what }: Note, replyTo: ReplyTo<null>): void {
    this.#received.push(what);
    this.#out.reply(replyTo, null);
  }

  onTellBehindRoutine(): void {
    this.#out.run(this.#tellAndAsk());
    this.#tell("by the turn");
  }

  onStartTimerBehindRoutine(): void {
    this.#out.run(this.#stopTimer());
    this.#out.startTimer("reminder", 10, "received", { what: "a timer that was stopped" });
  }

  onRunRoutineInRoutine(): void {
    this.#out.run(this.#runAnother());
    this.#tell("by the turn");
  }

  #tell(what: string): void {
    this.#out.tell(self, "received", { what });
  }

  *#tellAndAsk(): Routine<void> {
    this.#tell("by the routine");
    yield* ask(self, "asked", { what: "asked by the routine" }, 1_000);
    this.#tell("after the answer");
  }

  *#stopTimer(): Routine<void> {
    this.#out.stopTimer("reminder");
  }

  *#runAnother(): Routine<void> {
    this.#out.run(this.#readAndTell());
    this.#tell("by the first routine");
  }

  /** The disk replies synchronously, so this all runs in one turn. */
  *#readAndTell(): Routine<void> {
    this.#tell("by the second routine");
    yield* disk("size", { path: "any" });
    this.#tell("after the disk's answer");
  }
}

/** Sends the actor one message, and returns the messages that it then receives. */
function receivedAfter(message: keyof NoterProtocol): readonly string[] {
  const received: string[] = [];
  const kind: ActorKind<NoterProtocol, null> = {
    kind: "noter",
    create: (_, out) => new Noter(out, received),
    placeOn: () => 0,
    mailbox: { messagesMax: 100, bytesMax: 1_000 },
  };
  const clock = new FakeClock();
  const ports = fakePorts(new FakeLinks(1).ends[0]!, clock, { submit: () => success(0) });
  const worker = new Worker(ports, [kind as never], { ended: () => {}, stopNode: () => {} });
  worker.spawn(kind, "0", null);
  worker.enter(() => worker.router.tell(self, message, {}));
  clock.advance(1_000);
  return received;
}

describe("a turn's notes", () => {
  it("run before those of a routine that the turn started", () => {
    assert.deepEqual(receivedAfter("tellBehindRoutine"), [
      "by the turn",
      "by the routine",
      "asked by the routine",
      "after the answer",
    ]);
  });

  it("start a timer before the turn's routine stops it", () => {
    assert.deepEqual(receivedAfter("startTimerBehindRoutine"), []);
  });

  it("run before those of nested routines", () => {
    assert.deepEqual(receivedAfter("runRoutineInRoutine"), [
      "by the turn",
      "by the first routine",
      "by the second routine",
      "after the disk's answer",
    ]);
  });
});
