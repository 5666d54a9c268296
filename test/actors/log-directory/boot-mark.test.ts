// What a start finds out about the end of the run before: a kill leaves all that was written with the system.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { logDirectoryActor } from "../../../src/actors/log-directory/log-directory.ts";
import { logDirectoryRef } from "../../../src/actors/log-directory/messages.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import type { Disk } from "../../../src/runtime/ports.ts";
import { DOUBTFUL_EPOCH } from "../../../src/storage/data-directory/shutdown-marks.ts";
import { memoryDisk } from "../../../src/storage/memory-disk.ts";
import { ActorHarness } from "../../support/actor-harness.ts";

const directories = ["/one", "/two"];
const asked = {
  nodeId: 1,
  clusterId: null,
  isNamed: false,
  begins: true,
  hasOthers: false,
  isOnlyVoter: true,
};

/** A machine that can be started anew; nothing is lost on its disk by that. */
class Machine {
  /** Null: nobody can tell. */
  bootId: string | null = "first";
  #runs = 0;
  readonly #disk: Disk;
  #harness: ActorHarness | undefined;

  constructor() {
    const { submit } = memoryDisk();
    this.#disk = {
      submit: (request, done) =>
        request.operation === "bootId" ? success(this.bootId) : submit(request, done),
    };
  }

  /** The next process: how it finds the disk. */
  start() {
    this.#harness = new ActorHarness({ kinds: [logDirectoryActor], disk: this.#disk });
    const settings = { directories, metadataDirectory: "/one" };
    this.#harness.spawn(logDirectoryActor, "0", settings);
    const { value } = this.#harness.ask(logDirectoryRef(), "prepare", asked);
    assert.ok(value.ok);
    const { cleanStart, hasAllWritten, directories: found } = value.value;
    this.epochs = found.map(({ brokerEpoch }) => brokerEpoch);
    return { cleanStart, hasAllWritten };
  }

  /** Of each directory: the epoch of the run that left it. */
  epochs: readonly number[] = [];

  /** Each run has an epoch of its own. */
  registered(): void {
    const brokerEpoch = ++this.#runs * 10;
    this.#harness!.tell(logDirectoryRef(), "registered", { brokerEpoch, hasOthers: true });
  }

  mayLackWrites(directory: string): void {
    this.#harness!.tell(logDirectoryRef(), "mayLackWrites", { directory });
  }

  stop(except: readonly string[] = []): void {
    const { value } = this.#harness!.ask(logDirectoryRef(), "markClean", { except });
    assert.ok(value.ok);
  }
}

const killed = { cleanStart: false, hasAllWritten: true };
const lostPower = { cleanStart: false, hasAllWritten: false };

describe("a start finds all that was written", () => {
  test("after a kill, however often, once the cluster knew of the run before", () => {
    const machine = new Machine();
    assert.deepEqual(machine.start(), lostPower, "a new directory");
    assert.deepEqual(machine.start(), lostPower, "the cluster had heard nothing");
    machine.registered();
    assert.deepEqual(machine.start(), killed);
    assert.deepEqual(machine.start(), killed);
  });

  test("after a stop in good order, and after a kill that follows it", () => {
    const machine = new Machine();
    machine.start();
    machine.registered();
    machine.stop();
    assert.deepEqual(machine.start(), { cleanStart: true, hasAllWritten: true });
    assert.deepEqual(machine.start(), killed);
  });
});

describe("each directory carries the epoch of the run that left it", () => {
  test("after a stop in good order, and after a kill", () => {
    const machine = new Machine();
    machine.start();
    machine.registered();
    machine.stop(["/two"]);
    machine.start();
    assert.deepEqual(machine.epochs, [10, 10]);
    machine.registered();
    machine.start();
    assert.deepEqual(machine.epochs, [20, 20]);
  });

  test("of the run before, when the cluster never knew of the last one", () => {
    const machine = new Machine();
    machine.start();
    machine.registered();
    machine.stop();
    machine.start();
    machine.stop();
    machine.start();
    assert.deepEqual(machine.epochs, [10, 10]);
  });

  test("none, when the cluster has not heard that the power was cut", () => {
    const machine = new Machine();
    machine.start();
    machine.registered();
    machine.bootId = "second";
    machine.start();
    machine.stop();
    assert.deepEqual(machine.start(), { cleanStart: true, hasAllWritten: true });
    assert.deepEqual(machine.epochs, [DOUBTFUL_EPOCH, DOUBTFUL_EPOCH]);
  });
});

describe("a start does not count on it", () => {
  test("when another run of the system has it, and not before the cluster has heard of that", () => {
    const machine = new Machine();
    machine.start();
    machine.registered();
    machine.bootId = "second";
    assert.deepEqual(machine.start(), lostPower);
    assert.deepEqual(machine.start(), lostPower, "killed before it was registered");
    machine.registered();
    assert.deepEqual(machine.start(), killed);
  });

  test("where nobody can tell one run of the system from the next", () => {
    const machine = new Machine();
    machine.bootId = null;
    machine.start();
    machine.registered();
    assert.deepEqual(machine.start(), lostPower);
  });

  for (const when of ["before", "after"]) {
    test(`when a disk operation has failed, ${when} the registration`, () => {
      const machine = new Machine();
      machine.start();
      if (when === "before") machine.mayLackWrites("/two");
      machine.registered();
      if (when === "after") machine.mayLackWrites("/two");
      machine.stop(["/two"]);
      assert.deepEqual(machine.start(), lostPower);
    });
  }
});
