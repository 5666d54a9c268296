// Which disk faults are retried, and which are reported.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { FaultCode, Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import { retryingDisk } from "../../src/runtime/retrying-disk.ts";
import type { Disk, DiskOperation, DiskRequest } from "../../src/runtime/ports.ts";
import { VirtualClock } from "../support/virtual-clock.ts";

const requests: { readonly [K in DiskOperation]: Extract<DiskRequest, { operation: K }> } = {
  create: { operation: "create", args: { path: "/d/f" } },
  write: { operation: "write", args: { path: "/d/f", position: 0, chunks: [] } },
  read: { operation: "read", args: { path: "/d/f", position: 0, length: 1 } },
  size: { operation: "size", args: { path: "/d/f" } },
  datasync: { operation: "datasync", args: { path: "/d/f" } },
  truncate: { operation: "truncate", args: { path: "/d/f", size: 0 } },
  rename: { operation: "rename", args: { from: "/d/f", to: "/d/g" } },
  unlink: { operation: "unlink", args: { path: "/d/f" } },
  list: { operation: "list", args: { path: "/d" } },
  makeDirectory: { operation: "makeDirectory", args: { path: "/d" } },
  removeDirectory: { operation: "removeDirectory", args: { path: "/d" } },
  syncDirectory: { operation: "syncDirectory", args: { path: "/d" } },
  space: { operation: "space", args: { path: "/d" } },
  bootId: { operation: "bootId", args: { path: "/d" } },
};
const operations = Object.keys(requests) as DiskOperation[];
const takesRoom = new Set<DiskOperation>(["create", "write", "makeDirectory"]);

/** A disk that fails every operation while `fault` is set. */
class Fixture {
  fault: FaultCode | undefined;
  readonly carriedOut: DiskOperation[] = [];
  readonly logged: string[] = [];
  readonly clock = new VirtualClock();
  private readonly disk: Disk;

  constructor(answers: "synchronously" | "later") {
    const submit: Disk["submit"] = ({ operation }, done) => {
      const outcome = this.fault === undefined ? success(null) : failure(this.fault, "short");
      if (outcome.ok) this.carriedOut.push(operation);
      if (answers === "synchronously") return outcome;
      this.clock.soon(() => done(outcome));
      return undefined;
    };
    const log = { write: (_level: string, event: string) => void this.logged.push(event) };
    this.disk = retryingDisk({ disk: { submit }, clock: this.clock, log });
  }

  /** Submits an operation, and returns a function that reports its state. */
  submit(operation: DiskOperation): () => "waits" | "done" | FaultCode {
    let answer: Outcome<unknown> | undefined;
    const outcome = this.disk.submit(requests[operation], (late) => {
      assert.equal(answer, undefined, "answered twice");
      answer = late;
    });
    answer ??= outcome;
    return () => (answer === undefined ? "waits" : answer.ok ? "done" : answer.fault);
  }
}

for (const answers of ["synchronously", "later"] as const) {
  describe(`a disk that answers ${answers}`, () => {
    for (const fault of ["EMFILE", "EAGAIN"] as const) {
      it(`retries ${fault} indefinitely`, () => {
        for (const operation of operations) {
          const fixture = new Fixture(answers);
          fixture.fault = fault;
          const asked = fixture.submit(operation);
          fixture.clock.advance(3_600_000);
          assert.equal(asked(), "waits", operation);
          fixture.fault = undefined;
          fixture.clock.advance(100);
          assert.equal(asked(), "done", operation);
          assert.deepEqual(fixture.carriedOut, [operation]);
          assert.equal(fixture.clock.timerCount, 0);
          assert.ok(
            fixture.logged.length > 0 && fixture.logged.length <= 61,
            `${fixture.logged.length}`,
          );
        }
      });
    }

    it("reports ENOSPC at once if the operation needs space, and otherwise after 10 s", () => {
      for (const operation of operations) {
        const fixture = new Fixture(answers);
        fixture.fault = "ENOSPC";
        const asked = fixture.submit(operation);
        fixture.clock.advance(1);
        assert.equal(asked(), takesRoom.has(operation) ? "ENOSPC" : "waits", operation);
        fixture.clock.advance(11_000);
        assert.equal(asked(), "ENOSPC", operation);
      }
    });

    it("reports other faults immediately", () => {
      const fixture = new Fixture(answers);
      fixture.fault = "EIO";
      const asked = fixture.submit("datasync");
      fixture.clock.advance(1);
      assert.equal(asked(), "EIO");
    });

    it("keeps the order of operations on a file and its directory", () => {
      const fixture = new Fixture(answers);
      fixture.fault = "EMFILE";
      const first = fixture.submit("write");
      fixture.clock.advance(1);
      fixture.fault = undefined;
      const second = fixture.submit("rename");
      const other = fixture.submit("space");
      fixture.clock.advance(1);
      assert.deepEqual([first(), second(), other()], ["waits", "waits", "waits"]);
      fixture.clock.advance(200);
      assert.deepEqual([first(), second(), other()], ["done", "done", "done"]);
      assert.deepEqual(fixture.carriedOut, ["write", "rename", "space"]);
    });
  });
}
