// How startup determines how the previous run ended. After a kill, the OS still has everything that
// was written.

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

/** A machine that can reboot without losing anything on its disk. */
class Machine {
  /** Null if the OS provides no boot id. */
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

  /** Starts a new process, and returns the state that it finds. */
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

  /** The broker epoch found in each directory. */
  epochs: readonly number[] = [];

  /** Registers the run with a new epoch. */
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

describe("startup finds that no write was lost", () => {
  test("after any number of kills, once an earlier run has registered", () => {
    const machine = new Machine();
    assert.deepEqual(machine.start(), lostPower, "a new directory");
    assert.deepEqual(machine.start(), lostPower, "the broker never registered");
    machine.registered();
    assert.deepEqual(machine.start(), killed);
    assert.deepEqual(machine.start(), killed);
  });

  test("after a clean shutdown, and after a kill that follows it", () => {
    const machine = new Machine();
    machine.start();
    machine.registered();
    machine.stop();
    assert.deepEqual(machine.start(), { cleanStart: true, hasAllWritten: true });
    assert.deepEqual(machine.start(), killed);
  });
});

describe("each directory records the epoch of the run that last used it", () => {
  test("after a clean shutdown, and after a kill", () => {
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

  test("or that of the run before, if the last one never registered", () => {
    const machine = new Machine();
    machine.start();
    machine.registered();
    machine.stop();
    machine.start();
    machine.stop();
    machine.start();
    assert.deepEqual(machine.epochs, [10, 10]);
  });

  test("or no epoch, if no run has registered since a power failure", () => {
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

describe("startup assumes that writes may be lost", () => {
  test("after a reboot, until the broker has registered again", () => {
    const machine = new Machine();
    machine.start();
    machine.registered();
    machine.bootId = "second";
    assert.deepEqual(machine.start(), lostPower);
    assert.deepEqual(machine.start(), lostPower, "killed before it was registered");
    machine.registered();
    assert.deepEqual(machine.start(), killed);
  });

  test("if the OS provides no boot id", () => {
    const machine = new Machine();
    machine.bootId = null;
    machine.start();
    machine.registered();
    assert.deepEqual(machine.start(), lostPower);
  });

  for (const when of ["before", "after"]) {
    test(`if a disk operation failed ${when} the registration`, () => {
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
