// `kafka-storage format` writes `bootstrap.checkpoint`, which holds the metadata.version for a new
// cluster (Kafka's `BootstrapDirectory`, KIP-778).

import { need } from "../../../protocol/src/base/outcome.ts";
import { Replay } from "../../metadata/replay.ts";
import { decodeSnapshot } from "../../metadata/snapshot-file.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { tryDisk } from "../../runtime/routine.ts";
import type { LogDirectoryProtocol } from "./messages.ts";

const BOOTSTRAP_FILE = "bootstrap.checkpoint";
/** The file holds only a few features. */
const BOOTSTRAP_BYTES_MAX = 64 * 1024;

/** Returns the level of `metadata.version`, or null if the directory doesn't specify one. */
export function* readFormattedLevel(
  directory: string,
  out: Pick<Outbox<LogDirectoryProtocol>, "log">,
): Routine<number | null> {
  const path = `${directory}/${BOOTSTRAP_FILE}`;
  const read = yield* tryDisk("read", { path, position: 0, length: BOOTSTRAP_BYTES_MAX });
  if (!read.ok && read.fault === "ENOENT") return null;
  // Fail on a read error instead of skipping the file, because it's used only once, when the
  // cluster is created.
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
