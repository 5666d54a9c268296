// Replaces src/start/worker-main.ts in nodes started with preload.ts. Its disk can throw, which
// simulates a bug in the calling actor, or stall.

import fs, { appendFileSync, readFileSync, unlinkSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { AssertionFailed } from "../../../protocol/src/base/assert.ts";
import type { RealWorkerSettings } from "../../../src/start/worker-main.ts";
import { diskFor, workerOn } from "../../../src/start/worker-main.ts";
import type { DiskRequest } from "../../../src/runtime/ports.ts";
import type { CreateWorker } from "../../../src/runtime/threads/worker-module.ts";
import type { Fault } from "./fault.ts";
import { FAULT_VARIABLE } from "./fault.ts";

const faultFile = process.env[FAULT_VARIABLE] ?? "";

export const createWorker: CreateWorker = (ports, settings, events) => {
  const disk = diskFor(ports, settings as RealWorkerSettings);
  if (ports.links.workerIndex < ports.links.workerCount) hangSyncs();
  const faulty: typeof disk = {
    ...disk,
    submit: (request, done) => {
      throwIfArmed(request);
      return disk.submit(request, done);
    },
  };
  return workerOn(faulty)(ports, settings, events);
};

function throwIfArmed(request: DiskRequest): void {
  if (request.operation !== "write") return;
  const fault = armed();
  if (fault === undefined || fault.kind === "syncs hang") return;
  if (!request.args.path.includes(fault.pathHas)) return;
  unlinkSync(faultFile);
  switch (fault.kind) {
    case "exception":
      throw new Error("planted by a test");
    case "assertion":
      throw new AssertionFailed("planted by a test");
    case "silent end":
      return process.exit(3);
    case "hang":
      return void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, fault.forMs);
  }
}

/**
 * Simulates a hanging disk. Each sync signals its arrival and blocks a pool thread until the other
 * end of the pipe is opened.
 */
function hangSyncs(): void {
  const { fdatasync } = fs;
  const patched: { fdatasync: unknown } = fs;
  patched.fdatasync = (fd: number, done: fs.NoParamCallback): void => {
    const pipe = armed()?.pipe;
    if (pipe === undefined) return fdatasync(fd, done);
    appendFileSync(`${pipe}.log`, ".");
    fs.open(pipe, "r", (_, opened) => {
      fs.closeSync(opened);
      fdatasync(fd, done);
    });
  };
  syncBuiltinESMExports();
}

function armed(): Fault | undefined {
  try {
    return JSON.parse(readFileSync(faultFile, "utf8")) as Fault;
  } catch {
    return undefined;
  }
}
