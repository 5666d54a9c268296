// The log directory actor. It validates the data directories before anything else is opened
// (preparation.ts), scans them for data to import, and leaves a clean shutdown mark in each once
// everything is closed.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { randomUuid } from "../../../protocol/src/base/uuid.ts";
import type {
  ActorKind,
  Cast,
  Handlers,
  Outbox,
  ReplyTo,
  Environment,
} from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import {
  CLEAN_SHUTDOWN_FILE,
  DOUBTFUL_EPOCH,
  encodeCleanShutdown,
  leaveBootMark,
  removeBootMark,
} from "../../storage/data-directory/shutdown-marks.ts";
import { replaceFile } from "../../storage/disk-steps.ts";
import type {
  DirectoryFacts,
  LogDirectoryProtocol,
  NewIdentity,
  ImportScan,
  ImportScanRequest,
} from "./messages.ts";
import { logDirectoryKind } from "./messages.ts";
import { Preparation } from "./preparation.ts";
import { scanForImport } from "./import-scan.ts";

export type LogDirectorySettings = {
  readonly directories: readonly string[];
  /** The directory that holds the metadata log. Usually the first one. */
  readonly metadataDirectory: string;
};

type Completed<T> = { outcome: Outcome<T>; context: ReplyTo<Outcome<T>> };
type Self = LogDirectoryProtocol & {
  prepared: Cast<Completed<DirectoryFacts>>;
  importScanned: Cast<Completed<ImportScan>>;
  marked: Cast<Completed<null>>;
};

class LogDirectory implements Handlers<Self> {
  private readonly directories: readonly string[];
  private readonly metadataDirectory: string;
  /** The directories that were readable at startup. */
  private inUse: readonly string[];
  /**
   * Directories in which a disk operation has failed. The next start must not assume that they're
   * complete.
   */
  private readonly doubtful = new Set<string>();
  /** The broker epoch found in each directory at startup. */
  private readonly epochsFound = new Map<string, number>();
  /** This run's broker epoch. Undefined until the broker is registered. */
  private brokerEpoch: number | undefined;
  private readonly out: Outbox<Self>;
  private readonly environment: Environment;

  constructor(settings: LogDirectorySettings, out: Outbox<Self>, environment: Environment) {
    this.directories = settings.directories;
    this.inUse = settings.directories;
    this.metadataDirectory = settings.metadataDirectory;
    this.out = out;
    this.environment = environment;
  }

  onPrepare(asked: NewIdentity, replyTo: ReplyTo<Outcome<DirectoryFacts>>): void {
    const { directories, metadataDirectory, out, environment } = this;
    const newId = (): string => randomUuid((length) => environment.bytes(length));
    const preparation = new Preparation(directories, metadataDirectory, out, newId);
    this.out.run(preparation.run(asked), { context: replyTo, into: "prepared" });
  }

  onPrepared({ outcome, context }: Completed<DirectoryFacts>): void {
    if (outcome.ok) {
      const inUse = outcome.value.directories.filter((each) => each.failure === null);
      this.inUse = inUse.map(({ path }) => path);
      for (const { path, brokerEpoch, hasAllWritten } of inUse) {
        this.epochsFound.set(
          path,
          hasAllWritten ? brokerEpoch : Math.min(brokerEpoch, DOUBTFUL_EPOCH),
        );
      }
    }
    this.out.reply(context, outcome);
  }

  onScanForImport(asked: ImportScanRequest, replyTo: ReplyTo<Outcome<ImportScan>>): void {
    const { inUse: directories, metadataDirectory } = this;
    const scan = scanForImport({ directories, metadataDirectory, ...asked }, this.out);
    this.out.run(scan, { context: replyTo, into: "importScanned" });
  }

  onImportScanned({ outcome, context }: Completed<ImportScan>): void {
    this.out.reply(context, outcome);
  }

  onRegistered({ brokerEpoch, hasOthers }: { brokerEpoch: number; hasOthers: boolean }): void {
    this.brokerEpoch = brokerEpoch;
    if (!hasOthers) return;
    for (const directory of this.inUse) this.out.run(this.markBoot(directory, brokerEpoch));
  }

  private *markBoot(directory: string, brokerEpoch: number): Routine<void> {
    if (!this.doubtful.has(directory)) yield* leaveBootMark(directory, brokerEpoch);
    if (this.doubtful.has(directory)) yield* removeBootMark(directory);
  }

  onMayLackWrites({ directory }: { directory: string }): void {
    this.doubtful.add(directory);
    this.out.run(removeBootMark(directory));
  }

  onMarkClean({ except }: { except: readonly string[] }, replyTo: ReplyTo<Outcome<null>>): void {
    this.out.run(this.markClean(except), { context: replyTo, into: "marked" });
  }

  onMarked({ outcome, context }: Completed<null>): void {
    this.out.reply(context, outcome);
  }

  private *markClean(except: readonly string[]): Routine<null> {
    for (const path of this.inUse.filter((each) => !except.includes(each))) {
      // A run that never registered has added nothing, so it keeps the epoch that it found.
      const brokerEpoch = this.brokerEpoch ?? this.epochsFound.get(path) ?? DOUBTFUL_EPOCH;
      const mark = encodeCleanShutdown({ brokerEpoch });
      yield* replaceFile(`${path}/${CLEAN_SHUTDOWN_FILE}`, mark);
    }
    return null;
  }
}

export const logDirectoryActor: ActorKind<Self, LogDirectorySettings> = {
  kind: logDirectoryKind,
  create: (settings, out, environment) => new LogDirectory(settings, out, environment),
  placeOn: () => 0,
  // Each worker may report each directory once.
  mailbox: { messagesMax: 10_000, bytesMax: 1024 },
};
