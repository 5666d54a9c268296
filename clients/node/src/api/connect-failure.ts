// Builds the error for a failed connection attempt, with a hint about what to check.

import { bootstrapAddress } from "../../../../protocol/src/base/bootstrap-address.ts";
import type { Fault } from "../../../../protocol/src/base/outcome.ts";
import type { SocketAddress } from "../../../../protocol/src/ports.ts";
import { ClientError } from "../client-error.ts";
import type { ClientSettings } from "./client-settings.ts";

/** OpenSSL's messages for a response that isn't TLS. */
const NO_TLS = /wrong version number|packet length too long/i;

/** True if retrying can't help: the server speaks another protocol, or authentication failed. */
export function isHopeless(fault: Fault | undefined): boolean {
  if (fault === undefined) return false;
  return fault.fault === "corrupt" || fault.fault === "refused" || NO_TLS.test(fault.detail);
}

export function whyNotConnected(
  bootstrap: readonly SocketAddress[],
  fault: Fault | undefined,
  { tls, login, connectWithinMs }: Pick<ClientSettings, "tls" | "login" | "connectWithinMs">,
): ClientError {
  const names = bootstrap.map(bootstrapAddress).join(", ");
  const detail = fault?.detail.replace(/ \(at byte 0\)$/, "") ?? "no answer";
  const sentence = (): string => {
    switch (fault?.fault) {
      case "ECONNREFUSED":
        return `nothing listens at ${names} (${detail}): start the broker, or correct brokers`;
      case "EADDRNOTAVAIL":
        return `there is no such host as in ${names} (${detail}): correct brokers`;
      case "corrupt":
      case "refused":
        return `${names}: ${detail}`;
      case "ECONNRESET":
        if (NO_TLS.test(detail)) {
          return `${names} speaks no TLS: leave out ssl, or name the port that has it`;
        }
        if (tls !== undefined) return `${names}: TLS has failed: ${detail}`;
        return (
          `${names} closes the connection at once: it may want TLS (ssl: true)` +
          `${login === undefined ? " or a login (sasl)" : ""}, or be no broker`
        );
      default:
        return `${names} does not answer within ${connectWithinMs} ms (${detail}): is it a broker, and can it be reached from here?`;
    }
  };
  return new ClientError("refused", fault?.fault ?? "timeout", sentence());
}
