// Audit file rotation keeps lines whole and in order, and deletes old files.

import { strict as assert } from "node:assert";
import { test } from "node:test";
import { AuditFile } from "../../../src/actors/front-door/audit/audit-file.ts";
import type { Routine } from "../../../src/runtime/routine.ts";
import { memoryDisk } from "../../../src/storage/memory-disk.ts";
import { driverOver } from "../../support/run-routine.ts";

test("an audit file rotates when full and appends after reopening", () => {
  const disk = memoryDisk();
  const logged: string[] = [];
  const driver = driverOver(disk);
  const out = {
    run: (routine: Routine<void>) => driver.run(routine),
    log: (_: string, event: string) => void logged.push(event),
  };
  const open = (): AuditFile => {
    return new AuditFile("/audit/a.log", { fileBytesMax: 20, filesKept: 2 }, out as never);
  };
  const read = (path: string): string => {
    const outcome = disk.submit(
      { operation: "read", args: { path, position: 0, length: 100 } },
      () => {},
    );
    return outcome?.ok === true ? Buffer.from(outcome.value as Uint8Array).toString() : "none";
  };
  let file = open();
  for (let number = 10; number < 20; number++) {
    file.write(`line ${number}`);
    if (number === 14) file = open();
  }
  assert.equal(read("/audit/a.log"), "line 18\nline 19\n");
  assert.equal(read("/audit/a.log.1"), "line 16\nline 17\n");
  assert.equal(read("/audit/a.log.2"), "line 14\nline 15\n");
  assert.equal(read("/audit/a.log.3"), "none");
  file.write("x".repeat(2 * 1024 * 1024));
  file.write("y");
  assert.deepEqual(logged, ["audit log lines were lost"]);
});
