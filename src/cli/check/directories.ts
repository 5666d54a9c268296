// Predicts whether a node would accept its data directories, by running the node's own preparation
// against a read-only view of the disk.

import * as fs from "node:fs";
import { dirname, join, resolve } from "node:path";
import { identityOf, Preparation } from "../../actors/log-directory/preparation.ts";
import { faultOf } from "../../base/errno.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { FaultRaised, success } from "../../../protocol/src/base/outcome.ts";
import type { BrokerSettings } from "../../config/broker-config.ts";
import type { DirectoryEntry, DiskRequest, LogLevel } from "../../runtime/ports.ts";
import type { Routine } from "../../runtime/routine.ts";
import { holderOf, LOCK_FILE } from "../../storage/directory-lock/directory-lock.ts";
import { lockHolderOf } from "../../storage/directory-lock/processes.ts";

export type CheckedDirectory = { readonly path: string; readonly isNew: boolean };

export type DirectoryReport = {
  readonly directories: readonly CheckedDirectory[];
  readonly problems: readonly string[];
  /** Problems with optional directories, which would be taken offline. */
  readonly warnings: readonly string[];
};

export function checkDirectories(settings: BrokerSettings): DirectoryReport {
  const { logDirectories, logDirectory, metadataLogDirectory } = settings;
  const all = [...new Set([...logDirectories, metadataLogDirectory])];
  const problems: string[] = [];
  const warnings: string[] = [];
  const usable: string[] = [];
  for (const path of all) {
    const problem = accessProblem(path) ?? useProblem(path);
    if (problem === undefined) {
      if (logDirectories.includes(path)) usable.push(path);
      continue;
    }
    const isNeeded = path === logDirectory || path === metadataLogDirectory;
    (isNeeded || problem.isInUse ? problems : warnings).push(problem.line);
  }
  if (problems.length === 0) {
    const out = {
      log(
        level: LogLevel,
        event: string,
        { directory, detail }: Readonly<Record<string, unknown>>,
      ) {
        if (level !== "info") warnings.push(`${event}: ${String(directory)}: ${String(detail)}`);
      },
    };
    const preparation = new Preparation(usable, metadataLogDirectory, out, () => "");
    try {
      runReadOnly(preparation.run(identityOf(settings)));
    } catch (error) {
      if (!(error instanceof FaultRaised)) throw error;
      problems.push(error.fault.detail);
    }
  }
  const directories = all.map((path) => ({ path, isNew: !fs.existsSync(path) }));
  return { directories, problems, warnings };
}

type Problem = { readonly line: string; readonly isInUse: boolean };

function accessProblem(path: string): Problem | undefined {
  let existing = resolve(path);
  while (!fs.existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing);
  try {
    fs.readdirSync(existing);
    fs.accessSync(existing, fs.constants.W_OK | fs.constants.X_OK);
    return undefined;
  } catch (error) {
    const line = `cannot use the data directory ${path}: ${(error as Error).message}`;
    return { line, isInUse: false };
  }
}

function useProblem(path: string): Problem | undefined {
  if (!fs.existsSync(path)) return undefined;
  const pid = holderOf(path);
  const holder = pid === undefined ? lockHolderOf(join(path, LOCK_FILE)) : `process ${pid}`;
  if (holder === undefined) return undefined;
  return { line: `the data directory ${path} is in use by ${holder}`, isInUse: true };
}

// ---------------------------------------------------------------- read-only disk

function runReadOnly<T>(routine: Routine<T>): T {
  let step = routine.next();
  while (step.done !== true) {
    const effect = step.value;
    step = routine.next(effect.effect === "disk" ? readOnlyResult(effect.request) : success(null));
  }
  return step.value;
}

/** Performs reads, and pretends that writes succeed. */
function readOnlyResult({ operation, args }: DiskRequest): Outcome<unknown> {
  try {
    if (operation === "list") return success(entriesOf(args.path));
    if (operation === "size") return success(fs.statSync(args.path).size);
    if (operation === "read") {
      const bytes = fs.readFileSync(args.path).subarray(args.position, args.position + args.length);
      return success(new Uint8Array(bytes));
    }
    return success(operation === "write" ? { bytesWritten: bytesIn(args.chunks) } : null);
  } catch (error) {
    return faultOf(error);
  }
}

function bytesIn(chunks: readonly Uint8Array[]): number {
  return chunks.reduce((sum, chunk) => sum + chunk.length, 0);
}

/** A missing directory is reported as empty, because a real start would have created it. */
function entriesOf(path: string): readonly DirectoryEntry[] {
  if (!fs.existsSync(path)) return [];
  return fs
    .readdirSync(path, { withFileTypes: true })
    .map((entry) => ({ name: entry.name, isDirectory: entry.isDirectory(), sizeBytes: 0 }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}
