// Maps socket errors from Node to the fault codes of the ports.

import { errorText } from "../base/error-text.ts";
import type { FaultCode, Fault } from "../base/outcome.ts";
import { failure } from "../base/outcome.ts";

const codes: ReadonlyMap<string, FaultCode> = new Map([
  ["EADDRINUSE", "EADDRINUSE"],
  ["EADDRNOTAVAIL", "EADDRNOTAVAIL"],
  ["EAFNOSUPPORT", "EADDRNOTAVAIL"],
  ["EACCES", "EACCES"],
  ["EPERM", "EACCES"],
  ["EINVAL", "EINVAL"],
  ["ENOTSUP", "EINVAL"],
  ["EMFILE", "EMFILE"],
  ["ENFILE", "EMFILE"],
  ["ECONNREFUSED", "ECONNREFUSED"],
  ["ECONNRESET", "ECONNRESET"],
  ["ECONNABORTED", "ECONNRESET"],
  ["EPIPE", "EPIPE"],
  ["ETIMEDOUT", "timeout"],
  // DNS failures and unreachable networks.
  ["ENOTFOUND", "EADDRNOTAVAIL"],
  ["EAI_AGAIN", "EADDRNOTAVAIL"],
  ["EHOSTUNREACH", "ECONNREFUSED"],
  ["ENETUNREACH", "ECONNREFUSED"],
]);

export function socketFault(error: Error & { code?: string }): Fault {
  return failure(codes.get(error.code ?? "") ?? "ECONNRESET", errorText(error));
}
