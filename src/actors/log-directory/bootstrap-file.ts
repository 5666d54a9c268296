// `bootstrap.checkpoint`: what `kafka-storage format` says to a cluster that has not begun yet, which is the
// level that its metadata is to have (`BootstrapDirectory` of Kafka, KIP-778).

import { need } from "../../../protocol/src/base/outcome.ts";
import { Replay } from "../../metadata/replay.ts";
import { decodeSnapshot } from "../../metadata/snapshot-file.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { tryDisk } from "../../runtime/routine.ts";
import type { LogDirectoryProtocol } from "./messages.ts";

const BOOTSTRAP_FILE = "bootstrap.checkpoint";
/** A handful of features. */
const BOOTSTRAP_BYTES_MAX = 64 * 1024;

/** The level of `metadata.version`; null where the directory does not say. */
export function* readFormattedLevel(
  directory: string,
  out: Pick<Outbox<LogDirectoryProtocol>, "log">,
): Routine<number | null> {
  const path = `${directory}/${BOOTSTRAP_FILE}`;
  const read = yield* tryDisk("read", { path, position: 0, length: BOOTSTRAP_BYTES_MAX });
  if (!read.ok && read.fault === "ENOENT") return null;
  // It counts for a cluster that begins, and never again: one that may not be read is not passed over.
  const bytes = need(read);
  if (bytes.length === 0) return null;
  const decoded = decodeSnapshot(bytes, { endOffset: 0, epoch: 0 });
  const replay = new Replay();
  const problem = decoded.ok
    ? decoded.value.map((record) => replay.next(record)).find((why) => why !== undefined)
    : decoded.detail;
  if (problem !== undefined) {
    const event = "cannot read the metadata.version that the data directory was formatted with";
    out.log("warn", event, { path, why: problem });
  }
  return replay.image.features().get("metadata.version") ?? null;
}
