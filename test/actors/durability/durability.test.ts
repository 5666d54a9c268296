import { strict as assert } from "node:assert";
import { test } from "node:test";
import { durabilityActor, SYNCS_IN_FLIGHT } from "../../../src/actors/durability/durability.ts";
import { durabilityRef } from "../../../src/actors/durability/messages.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { PendingCall } from "../../support/actor-harness.ts";
import { ActorHarness } from "../../support/actor-harness.ts";

const ref = durabilityRef(0);

/** A durability actor whose syncs only finish when the test says so. */
class Transcript {
  readonly harness = new ActorHarness({ kinds: [durabilityActor] });
  private readonly lines: string[] = [];
  private readonly open: { who: string; asked: PendingCall<Outcome<null>> }[] = [];

  constructor(logDirectories: readonly string[] = ["/data"]) {
    this.harness.disk.hold("datasync");
    this.harness.spawn(durabilityActor, "0", { logDirectories });
  }

  sync(who: string, path: string): void {
    this.note(`${who}: sync ${path}`, () => {
      this.open.push({ who, asked: this.harness.ask(ref, "sync", { path }) });
    });
  }

  forget(path: string): void {
    this.note(`forget ${path}`, () => void this.harness.ask(ref, "forget", { path }));
  }

  /** Finishes the oldest sync in flight. */
  end(fault?: "EIO"): void {
    const [oldest] = this.harness.disk.heldBack();
    this.note(`${oldest} ends${fault === undefined ? "" : ` in ${fault}`}`, () => {
      if (fault !== undefined) this.harness.disk.failNext("datasync", fault);
      this.harness.release(1);
    });
  }

  private note(cause: string, act: () => void): void {
    this.lines.push(cause);
    const before = this.harness.disk.requests.length;
    act();
    for (const request of this.harness.disk.requests.slice(before)) this.lines.push(`  ${request}`);
    for (const { who, asked } of this.open.filter((call) => call.asked.answered)) {
      this.lines.push(`  -> ${who}: ${asked.value.ok ? "safe" : asked.value.fault}`);
    }
    this.open.splice(0, Infinity, ...this.open.filter((call) => !call.asked.answered));
  }

  is(expected: string): void {
    const trimmed = expected.replace(/^\n|\n\s*$/g, "");
    const margin = /^ */.exec(trimmed)![0].length;
    const lines = trimmed.split("\n").map((line) => line.slice(margin));
    assert.deepEqual(this.lines, lines);
  }
}

test("a sync covers the requests made before it started, and later ones wait for the next", () => {
  const it = new Transcript();
  it.sync("A", "f");
  it.sync("B", "f");
  it.sync("C", "f");
  it.end();
  it.end();
  it.is(`
    A: sync f
      datasync f
    B: sync f
    C: sync f
    datasync f ends
      datasync f
      -> A: safe
    datasync f ends
      -> B: safe
      -> C: safe
  `);
});

test("syncs files concurrently up to the limit, and then in arrival order", () => {
  const it = new Transcript();
  for (let i = 0; i < SYNCS_IN_FLIGHT.atLeast; i++) it.sync(`A${i}`, `f${i}`);
  it.sync("B", "g");
  it.sync("C", "h");
  it.sync("D", "g");
  it.end();
  it.is(`
    A0: sync f0
      datasync f0
    A1: sync f1
      datasync f1
    A2: sync f2
      datasync f2
    A3: sync f3
      datasync f3
    B: sync g
    C: sync h
    D: sync g
    datasync f0 ends
      datasync g
      -> A0: safe
  `);
});

test("scales the syncs in flight with the number of waiting files", () => {
  const it = new Transcript();
  const inFlight = (): number => it.harness.disk.heldBack().length;
  for (let n = 1; n <= 6; n++) it.sync("A", `f${n}`);
  assert.equal(inFlight(), SYNCS_IN_FLIGHT.atLeast);
  for (let n = 7; n <= 100; n++) it.sync("A", `f${n}`);
  assert.equal(inFlight(), SYNCS_IN_FLIGHT.atMost);
  let last = inFlight();
  for (let left = 100; left > 0; left--) {
    it.end();
    assert.ok(inFlight() <= last);
    assert.ok(inFlight() > 0 || left === 1);
    last = inFlight();
  }
});

test("a busy file doesn't starve the others", () => {
  const it = new Transcript();
  for (let i = 0; i < SYNCS_IN_FLIGHT.atLeast; i++) it.sync(`A${i}`, `f${i}`);
  it.sync("B0", "f0");
  it.sync("C", "g");
  it.end();
  it.end();
  it.is(`
    A0: sync f0
      datasync f0
    A1: sync f1
      datasync f1
    A2: sync f2
      datasync f2
    A3: sync f3
      datasync f3
    B0: sync f0
    C: sync g
    datasync f0 ends
      datasync g
      -> A0: safe
    datasync f1 ends
      datasync f0
      -> A1: safe
  `);
});

test("never retries a failed sync, and returns its error to every request", () => {
  const it = new Transcript();
  it.sync("A", "f");
  it.sync("B", "f");
  it.end("EIO");
  it.sync("C", "f");
  it.sync("D", "g");
  it.end();
  it.is(`
    A: sync f
      datasync f
    B: sync f
    datasync f ends in EIO
      -> A: EIO
      -> B: EIO
    C: sync f
      -> C: EIO
    D: sync g
      datasync g
    datasync g ends
      -> D: safe
  `);
});

test("treats a forgotten path as a new file", () => {
  const it = new Transcript();
  it.sync("A", "f");
  it.end("EIO");
  it.forget("f");
  it.sync("B", "f");
  it.end();
  it.is(`
    A: sync f
      datasync f
    datasync f ends in EIO
      -> A: EIO
    forget f
    B: sync f
      datasync f
    datasync f ends
      -> B: safe
  `);
});

test("discards the error of a file that was forgotten during its sync", () => {
  const it = new Transcript();
  it.sync("A", "f");
  it.forget("f");
  it.sync("B", "f");
  it.end("EIO");
  it.end();
  it.is(`
    A: sync f
      datasync f
    forget f
    B: sync f
      datasync f
    datasync f ends in EIO
      -> A: EIO
    datasync f ends
      -> B: safe
  `);
});

test("keeps no state for idle files", () => {
  const it = new Transcript();
  it.harness.disk.open();
  for (let i = 0; i < 1_000; i++) it.harness.ask(ref, "sync", { path: `f${i}` });
  it.harness.disk.hold("datasync");
  it.harness.ask(ref, "sync", { path: "last" });
  assert.equal(it.harness.disk.requests.length, 1_001);
  assert.equal(it.harness.worker.stats().pendingCalls, 1);
});

test("a hung directory doesn't delay syncs in another one", () => {
  const it = new Transcript(["/a", "/a/b"]);
  for (let n = 0; n <= SYNCS_IN_FLIGHT.atLeast; n++)
    it.harness.ask(ref, "sync", { path: `/a/${n}` });
  assert.equal(it.harness.disk.heldBack().length, SYNCS_IN_FLIGHT.atLeast);
  it.harness.ask(ref, "sync", { path: "/a/b/log" });
  assert.equal(it.harness.disk.heldBack().at(-1), "datasync /a/b/log");
});
