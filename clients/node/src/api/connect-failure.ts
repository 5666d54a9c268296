// Why no broker could be reached, in a sentence that says where to look.

import { bootstrapAddress } from "../../../../protocol/src/base/bootstrap-address.ts";
import type { Fault } from "../../../../protocol/src/base/outcome.ts";
import type { SocketAddress } from "../../../../protocol/src/ports.ts";
import { ClientError } from "../client-error.ts";
import type { ClientSettings } from "./client-settings.ts";

/** As OpenSSL says it of an answer that is none of TLS. */
const NO_TLS = /wrong version number|packet length too long/i;

/** Nothing that passes: another protocol is spoken there, or the login is wrong. */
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
