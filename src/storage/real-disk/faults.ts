// Converts system errors to faults that name the file, with advice if the disk is full.

import { faultOf } from "../../base/errno.ts";
import type { Fault } from "../../../protocol/src/base/outcome.ts";
import { failure } from "../../../protocol/src/base/outcome.ts";

const REMEDY = "delete topics or records, shorten retention.ms, or enlarge the disk";

export function diskFault(error: unknown, path: string): Fault {
  const { fault, detail } = faultOf(error);
  const what = detail.includes(path) ? detail : `${path}: ${detail}`;
  return failure(fault, fault === "ENOSPC" ? `${what}; ${REMEDY}` : what);
}

/** A failed sync is reported only once, so even a transient error becomes EIO and isn't retried. */
export function syncFault(error: unknown, path: string): Fault {
  const { fault, detail } = diskFault(error, path);
  const looksTransient = fault === "ENOSPC" || fault === "EMFILE" || fault === "EAGAIN";
  return failure(looksTransient ? "EIO" : fault, detail);
}
