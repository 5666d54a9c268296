// Maps Node.js system errors to fault codes.

import type { Fault, FaultCode } from "../../protocol/src/base/outcome.ts";
import { failure } from "../../protocol/src/base/outcome.ts";

const CODES: ReadonlyMap<string, FaultCode> = new Map([
  ["EIO", "EIO"],
  ["ENOSPC", "ENOSPC"],
  ["EDQUOT", "ENOSPC"],
  ["EFBIG", "ENOSPC"],
  ["ENOENT", "ENOENT"],
  ["EEXIST", "EEXIST"],
  ["EACCES", "EACCES"],
  ["EPERM", "EACCES"],
  ["EROFS", "EROFS"],
  ["EMFILE", "EMFILE"],
  ["ENFILE", "EMFILE"],
  ["EAGAIN", "EAGAIN"],
  ["EINTR", "EAGAIN"],
  ["ENOMEM", "EAGAIN"],
  ["ENOTEMPTY", "ENOTEMPTY"],
  ["EINVAL", "EINVAL"],
  ["EISDIR", "EINVAL"],
  ["ENOTDIR", "EINVAL"],
  ["ENAMETOOLONG", "EINVAL"],
]);

/** Rethrows anything that isn't a system error, since that's a bug. */
export function faultOf(error: unknown): Fault {
  const code = codeOf(error);
  if (code === undefined || !/^E[A-Z0-9]+$/.test(code)) throw error;
  // Treat an unknown system error as a disk failure.
  return failure(CODES.get(code) ?? "EIO", error instanceof Error ? error.message : code);
}

export function codeOf(error: unknown): string | undefined {
  if (!(error instanceof Error) || !("code" in error)) return undefined;
  return typeof error.code === "string" ? error.code : undefined;
}
