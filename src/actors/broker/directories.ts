// A worker's view of the node's data directories: what they contain, whether they have failed, and
// the cleanup of partition directories that deleted topics left behind.
//
// A partition directory `<topic>-<index>` belongs to the topic id in its partition.metadata, and
// only the worker of that id's partition may rename it. So two workers never touch the same
// directory, and a new topic can't inherit the files of an old one with the same name.

import type { Fault, FaultCode } from "../../../protocol/src/base/outcome.ts";
import { failure, need } from "../../../protocol/src/base/outcome.ts";
import { randomUuid } from "../../../protocol/src/base/uuid.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, attempt, disk, sleep, tryDisk } from "../../runtime/routine.ts";
import {
  NODE_LOGS,
  partitionOfDirectory,
  readTopicId,
} from "../../storage/data-directory/partition-directory.ts";
import { writeDerivedFile } from "../../storage/disk-steps.ts";
import { removeLogDirectory } from "../../storage/log.ts";
import { controllerRef } from "../controller/messages.ts";
import type { LogDirectoryFacts } from "../log-directory/messages.ts";
import { logDirectoryRef } from "../log-directory/messages.ts";
import { placePartition } from "../partition/messages.ts";
import { CheckpointFiles } from "./checkpoint-files.ts";
import type { BrokerContext, BrokerOutbox } from "./context.ts";
import type { LogDirectoryDescription } from "./messages.ts";
import { brokerRef } from "./messages.ts";

/** A directory goes offline after this many failed probes in a row. */
const PROBES_MAX = 3;
const PROBE_INTERVAL_MS = 100;
/** Errors that don't mean that the disk is broken. */
const transientFaults: ReadonlySet<FaultCode> = new Set(["ENOSPC", "EMFILE"]);
const RETIRE_TIMEOUT_MS = 30_000;
const FILE_NAME_LENGTH_MAX = 255;

/** One entry of `log.dirs`. */
export class DataDirectory {
  readonly path: string;
  /** Empty if the directory was unreadable at startup. */
  readonly directoryId: string;
  readonly cleanStart: boolean;
  readonly checkpoints: CheckpointFiles;
  readonly #names = new Set<string>();
  #failure: string | undefined;

  constructor(facts: LogDirectoryFacts, out: BrokerOutbox) {
    this.path = facts.path;
    this.directoryId = facts.directoryId;
    this.cleanStart = facts.cleanStart;
    this.checkpoints = new CheckpointFiles(out, facts.path);
    this.#failure = facts.failure ?? undefined;
  }

  /** The reason why the directory is offline, if it is. */
  get failure(): string | undefined {
    return this.#failure;
  }

  /** Names of the partition directories in it. */
  get names(): ReadonlySet<string> {
    return this.#names;
  }

  addName(name: string): void {
    this.#names.add(name);
  }

  deleteName(name: string): void {
    this.#names.delete(name);
  }

  /** Use `DataDirectories.fail`, which also notifies the partitions and the other workers. */
  markFailed(detail: string): void {
    this.#failure = detail;
  }

  /** Reads the directory at startup. Returns the paths that interrupted deletions left behind. */
  *load(): Routine<readonly string[]> {
    const entries = yield* disk("list", { path: this.path });
    const names = entries.filter(({ isDirectory }) => isDirectory).map(({ name }) => name);
    for (const name of names) if (partitionOfDirectory(name) !== undefined) this.#names.add(name);
    yield* this.checkpoints.load();
    return names.filter((name) => name.endsWith("-delete")).map((name) => `${this.path}/${name}`);
  }
}

type OfflineListener = (directory: DataDirectory, detail: string) => void;

export class DataDirectories {
  readonly all: readonly DataDirectory[];
  readonly #context: BrokerContext;
  readonly #onOffline: OfflineListener;
  readonly #probing = new Set<DataDirectory>();
  readonly #reportedLostWrites = new Set<DataDirectory>();

  /** Calls `onOffline` when a directory fails and the node keeps running. */
  constructor(context: BrokerContext, onOffline: OfflineListener) {
    this.all = context.settings.directories.map((facts) => new DataDirectory(facts, context.out));
    this.#context = context;
    this.#onOffline = onOffline;
  }

  at(path: string): DataDirectory | undefined {
    return this.all.find((directory) => directory.path === path);
  }

  online(): DataDirectory[] {
    return this.all.filter((directory) => directory.failure === undefined);
  }

  *load(): Routine<void> {
    const { out } = this.#context;
    const leftovers: string[] = [];
    for (const directory of this.online()) {
      const loaded = yield* attempt(directory.load());
      if (loaded.ok) leftovers.push(...loaded.value);
      else this.fail(directory, `cannot read the log directory: ${loaded.detail}`);
    }
    if (out.workerIndex === 0) out.run(this.#removeLeftovers(leftovers));
  }

  *#removeLeftovers(paths: readonly string[]): Routine<void> {
    const { out } = this.#context;
    for (const path of paths) {
      const removed = yield* attempt(removeLogDirectory(path));
      if (removed.ok) out.log("info", "removed the directory of a deleted partition", { path });
      else out.log("warn", "cannot remove the directory of a deleted partition", { path });
    }
  }

  *describe(): Routine<{ directories: readonly LogDirectoryDescription[] }> {
    const directories: LogDirectoryDescription[] = [];
    for (const { path, failure: why } of this.all) {
      const space =
        why === undefined ? yield* attempt(disk("space", { path })) : failure("EIO", why);
      const { totalBytes, freeBytes } = space.ok ? space.value : { totalBytes: -1, freeBytes: -1 };
      directories.push({ path, failed: !space.ok, totalBytes, freeBytes });
    }
    return { directories };
  }

  // ------------------------------------------------------------ failures

  /**
   * Records that writes may be missing at the next start. Sent once, because many partitions can
   * fail together.
   */
  reportLostWrites(directory: DataDirectory): void {
    if (this.#reportedLostWrites.has(directory)) return;
    this.#reportedLostWrites.add(directory);
    this.#context.out.tell(logDirectoryRef(), "mayLackWrites", { directory: directory.path });
  }

  /** After an error on one file, tests whether the whole directory has failed. */
  probe(path: string): void {
    const directory = this.at(path);
    if (directory === undefined || directory.failure !== undefined) return;
    if (this.#probing.has(directory)) return;
    this.#probing.add(directory);
    this.#context.out.run(this.#runProbes(directory));
  }

  *#runProbes(directory: DataDirectory): Routine<void> {
    let fault: Fault | undefined;
    for (let probes = 0; probes < PROBES_MAX; probes++) {
      const written = yield* attempt(writeProbeFile(directory.path, this.#context.out.workerIndex));
      fault = written.ok || transientFaults.has(written.fault) ? undefined : written;
      if (fault === undefined) break;
      yield* sleep(PROBE_INTERVAL_MS);
    }
    this.#probing.delete(directory);
    if (fault !== undefined && !this.#context.isDraining) this.fail(directory, fault.detail);
  }

  /**
   * Takes the directory offline on every worker. Stops the node if it holds the metadata or is the
   * last one.
   */
  fail(directory: DataDirectory, detail: string): void {
    if (directory.failure !== undefined) return;
    directory.markFailed(detail);
    const { out, settings } = this.#context;
    const { path, directoryId } = directory;
    out.log("error", "data directory is offline", { directory: path, detail });
    if (path === settings.config.metadataLogDirectory || this.online().length === 0) {
      return out.stopNode(`the data directory ${path} has failed: ${detail}`);
    }
    this.#onOffline(directory, detail);
    for (let workerIndex = 0; workerIndex < out.workerCount; workerIndex++) {
      if (workerIndex === out.workerIndex) continue;
      out.tell(brokerRef(workerIndex), "directoryFailed", { logDirectory: path, detail });
    }
    if (out.workerIndex === 0) out.tell(controllerRef(), "directoryFailed", { directoryId });
  }

  // ------------------------------------------------------------ stray partition directories

  /**
   * Renames a partition directory that is in the way. As in Kafka, it's kept until an administrator
   * deletes it.
   */
  *retire(logDirectory: string, directory: string, why: string): Routine<null> {
    const { environment, out } = this.#context;
    const name = strayName(directory, (length) => environment.bytes(length));
    const from = `${logDirectory}/${directory}`;
    const renamed = yield* tryDisk("rename", { from, to: `${logDirectory}/${name}` });
    if (!renamed.ok && renamed.fault === "ENOENT") return null;
    need(renamed);
    yield* disk("syncDirectory", { path: logDirectory });
    this.at(logDirectory)?.deleteName(directory);
    const fields = { logDirectory, directory, as: name, why };
    out.log("warn", "renamed a stray partition directory", fields);
    return null;
  }

  /**
   * Has every partition directory that belongs to no current topic retired by its worker, which
   * frees its name. Runs once, in the background, after the first metadata image.
   */
  *retireStrays(): Routine<void> {
    const context = this.#context;
    const { out } = context;
    for (const { logDirectory, directory } of this.#possibleStrays()) {
      const { topic, index } = partitionOfDirectory(directory)!;
      const topicId = yield* readTopicId(`${logDirectory}/${directory}`);
      if (topicId === undefined) {
        const message =
          "left a partition directory alone: its topic is not in the metadata, and its topic id cannot be read";
        out.log("warn", message, { logDirectory, directory });
        continue;
      }
      if (topicId === context.image?.topicByName(topic)?.topicId) continue;
      const owner = brokerRef(placePartition(`${topicId}-${index}`, out.workerCount));
      const args = {
        logDirectory,
        directory,
        topicId,
        index,
        asOf: context.image?.lastOffset ?? 0,
      };
      const reply = yield* ask(owner, "retireDirectory", args, RETIRE_TIMEOUT_MS);
      const retired = reply.ok ? reply.value : reply;
      if (retired.ok) continue;
      const message = "cannot rename a partition directory whose topic is not in the metadata";
      out.log("warn", message, { directory, fault: retired.fault, detail: retired.detail });
    }
  }

  /**
   * Returns the directories that match no partition, or whose name occurs in several data
   * directories.
   */
  #possibleStrays(): { readonly logDirectory: string; readonly directory: string }[] {
    const found = this.all.flatMap(({ path, names }) =>
      [...names].map((directory) => ({ logDirectory: path, directory })),
    );
    return found.filter(({ directory }) => {
      const { topic, index } = partitionOfDirectory(directory)!;
      if (NODE_LOGS.has(topic)) return false;
      const known = this.#context.image?.topicByName(topic);
      if (known === undefined || index >= known.partitions.length) return true;
      return this.all.filter(({ names }) => names.has(directory)).length > 1;
    });
  }
}

/** Each worker uses its own file. The next start ignores one that is left behind. */
function* writeProbeFile(directory: string, workerIndex: number): Routine<null> {
  const path = `${directory}/gofka-probe-${workerIndex}.tmp`;
  yield* writeDerivedFile(path, new Uint8Array(1));
  yield* disk("datasync", { path });
  yield* disk("unlink", { path });
  return null;
}

/**
 * Returns `<topic>-<index>.<unique>-stray`, with the topic shortened if the name would be too long.
 */
function strayName(directory: string, randomBytes: (length: number) => Uint8Array): string {
  const unique = randomUuid(randomBytes).replaceAll("-", "_");
  const dash = directory.lastIndexOf("-");
  const suffix = `${directory.slice(dash)}.${unique}-stray`;
  return directory.slice(0, Math.min(dash, FILE_NAME_LENGTH_MAX - suffix.length)) + suffix;
}
