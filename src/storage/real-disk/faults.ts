// What the system says of an operation, as a fault that names the file and, where the disk is full, what to do.

import { faultOf } from "../../base/errno.ts";
import type { Fault } from "../../../protocol/src/base/outcome.ts";
import { failure } from "../../../protocol/src/base/outcome.ts";

const REMEDY = "delete topics or records, shorten retention.ms, or enlarge the disk";

export function diskFault(error: unknown, path: string): Fault {
  const { fault, detail } = faultOf(error);
  const what = detail.includes(path) ? detail : `${path}: ${detail}`;
  return failure(fault, fault === "ENOSPC" ? `${what}; ${REMEDY}` : what);
}

/** The system tells once that bytes could not be written, whatever the reason: asking again is no use. */
export function syncFault(error: unknown, path: string): Fault {
  const { fault, detail } = diskFault(error, path);
  const sounds = fault === "ENOSPC" || fault === "EMFILE" || fault === "EAGAIN";
  return failure(sounds ? "EIO" : fault, detail);
}
