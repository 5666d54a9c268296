// Builds the error for a failed connection attempt, with a hint about what to check.

import { bootstrapAddress } from "../../../../protocol/src/base/bootstrap-address.ts";
import type { Fault } from "../../../../protocol/src/base/outcome.ts";
import type { SocketAddress } from "../../../../protocol/src/ports.ts";
import { ClientError } from "../client-error.ts";
import type { ClientSettings } from "./client-settings.ts";

/** OpenSSL's messages for a response that isn't TLS. */
const NO_TLS = /wrong version number|packet length too long/i;

/** True if retrying can't help: the server speaks another protocol, or authentication failed. */
export function isPermanent(fault: Fault | undefined): boolean {
  if (fault === undefined) return false;
  return fault.fault === "corrupt" || fault.fault === "refused" || NO_TLS.test(fault.detail);
}

export function connectFailure(
  bootstrap: readonly SocketAddress[],
  fault: Fault | undefined,
  { tls, login, connectWithinMs }: Pick<ClientSettings, "tls" | "login" | "connectWithinMs">,
): ClientError {
  const names = bootstrap.map(bootstrapAddress).join(", ");
  const detail = fault?.detail.replace(/ \(at byte 0\)$/, "") ?? "no answer";
  const sentence = (): string => {
    switch (fault?.fault) {
      case "ECONNREFUSED":
        return `nothing is listening at ${names} (${detail}): start the broker or check the address`;
      case "EADDRNOTAVAIL":
        return `host not found for ${names} (${detail}): check the address`;
      case "corrupt":
      case "refused":
        return `${names}: ${detail}`;
      case "ECONNRESET":
        if (NO_TLS.test(detail)) {
          return `${names} doesn't use TLS: remove the ssl option or connect to a TLS port`;
        }
        if (tls !== undefined) return `${names}: TLS failed: ${detail}`;
        return (
          `${names} closed the connection immediately: it may require TLS (ssl: true)` +
          `${login === undefined ? " or authentication (sasl)" : ""}, or it may not be a Kafka broker`
        );
      default:
        return `${names} didn't respond within ${connectWithinMs} ms (${detail}): check that it's a Kafka broker and reachable from here`;
    }
  };
  return new ClientError("refused", fault?.fault ?? "timeout", sentence());
}
