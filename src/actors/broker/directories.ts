// A worker's view of the node's data directories, and what happens to the partitions in one that fails.

import { failure } from "../../../protocol/src/base/outcome.ts";
import type { Fault, FaultCode } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk, sleep } from "../../runtime/routine.ts";
import { writeDerivedFile } from "../../storage/disk-steps.ts";
import { controllerRef } from "../controller/messages.ts";
import type { LogDirectoryFacts } from "../log-directory/messages.ts";
import { logDirectoryRef } from "../log-directory/messages.ts";
import { CheckpointBook } from "./checkpoint-book.ts";
import { CheckpointKeeper } from "./checkpoint-keeper.ts";
import type { LogDirectoryDescription } from "./messages.ts";
import { brokerRef } from "./messages.ts";
import type { BrokerOutbox, BrokerState, LogDirectory } from "./state.ts";

/** A disk may stumble; one that fails so often in a row has failed. */
const PROBES_MAX = 3;
const PROBE_INTERVAL_MS = 100;
/** What says nothing against the directory. */
const passing: ReadonlySet<FaultCode> = new Set(["ENOSPC", "EMFILE"]);

export function logDirectoryOf(facts: LogDirectoryFacts, out: BrokerOutbox): LogDirectory {
  const { path, directoryId, cleanStart } = facts;
  const book = new CheckpointBook();
  return {
    path,
    directoryId,
    cleanStart,
    failure: facts.failure ?? undefined,
    isProbed: false,
    isDoubted: false,
    names: new Set(),
    book,
    keeper: out.workerIndex === 0 ? new CheckpointKeeper(out, path, book) : undefined,
  };
}

export function directoryAt(b: BrokerState, path: string): LogDirectory | undefined {
  return b.directories.find((directory) => directory.path === path);
}

// ------------------------------------------------------------ when one fails

/**
 * A disk operation has failed, so writes may be missing at the next start. Reported once: a thousand partitions may fail
 * at the same moment.
 */
export function doubtDirectory(b: BrokerState, directory: LogDirectory | undefined): void {
  if (directory === undefined || directory.isDoubted) return;
  directory.isDoubted = true;
  b.out.tell(logDirectoryRef(), "mayLackWrites", { directory: directory.path });
}

/** A fault of one file is that partition's; whether it is more, the directory itself has to tell. */
export function suspectDirectory(b: BrokerState, path: string): void {
  const directory = directoryAt(b, path);
  if (directory === undefined || directory.isProbed || directory.failure !== undefined) return;
  directory.isProbed = true;
  b.out.run(probe(b, directory));
}

function* probe(b: BrokerState, directory: LogDirectory): Routine<void> {
  let fault: Fault | undefined;
  for (let probes = 0; probes < PROBES_MAX; probes++) {
    const written = yield* attempt(writeSomething(directory.path, b.out.workerIndex));
    fault = written.ok || passing.has(written.fault) ? undefined : written;
    if (fault === undefined) break;
    yield* sleep(PROBE_INTERVAL_MS);
  }
  directory.isProbed = false;
  if (fault !== undefined && !b.draining) failDirectory(b, directory, fault.detail);
}

/** Each worker has a file of its own; the next start takes no notice of one that stays. */
function* writeSomething(directory: string, workerIndex: number): Routine<null> {
  const path = `${directory}/gofka-probe-${workerIndex}.tmp`;
  yield* writeDerivedFile(path, new Uint8Array(1));
  yield* disk("datasync", { path });
  yield* disk("unlink", { path });
  return null;
}

export function failDirectory(b: BrokerState, directory: LogDirectory, detail: string): void {
  if (directory.failure !== undefined) return;
  directory.failure = detail;
  const { path, directoryId } = directory;
  b.out.log("error", "data directory is offline", { directory: path, detail });
  const holdsMetadata = path === b.settings.config.metadataLogDirectory;
  if (holdsMetadata || b.directories.every((each) => each.failure !== undefined)) {
    return b.out.stopNode(`the data directory ${path} has failed: ${detail}`);
  }
  for (const { home, ref } of b.partitions.values()) {
    if (home === directory) b.out.tell(ref, "takeOffline", { detail });
  }
  for (let workerIndex = 0; workerIndex < b.out.workerCount; workerIndex++) {
    if (workerIndex === b.out.workerIndex) continue;
    b.out.tell(brokerRef(workerIndex), "directoryFailed", { logDirectory: path, detail });
  }
  if (b.out.workerIndex === 0) b.out.tell(controllerRef(), "directoryFailed", { directoryId });
}

// ------------------------------------------------------------ descriptions

export function* describeDirectories(
  b: BrokerState,
): Routine<{ directories: readonly LogDirectoryDescription[] }> {
  const directories: LogDirectoryDescription[] = [];
  for (const { path, failure: why } of b.directories) {
    const asked = why === undefined ? yield* attempt(disk("space", { path })) : failure("EIO", why);
    const { totalBytes, freeBytes } = asked.ok ? asked.value : { totalBytes: -1, freeBytes: -1 };
    directories.push({ path, failed: !asked.ok, totalBytes, freeBytes });
  }
  return { directories };
}
