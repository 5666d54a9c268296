// The error type that the client's promises reject with.

import type { Fault } from "../../../protocol/src/base/outcome.ts";
import { describeError, ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";

/** A failed operation. Invalid arguments cause a `TypeError` instead. */
export class ClientError extends Error {
  override readonly name = "ClientError";
  /**
   * `refused`: the operation did not happen. `unknown`: it may have happened, for example after a
   * timeout.
   */
  readonly kind: "refused" | "unknown";
  /**
   * Kafka's error name, such as `TOPIC_AUTHORIZATION_FAILED`, or a client-side cause, such as
   * `timeout` or `ECONNREFUSED`.
   */
  readonly code: string;

  constructor(kind: "refused" | "unknown", code: string, about: string) {
    super(`${code}: ${about}`);
    this.kind = kind;
    this.code = code;
  }

  /** @internal */
  static ofFault({ fault, detail }: Fault): ClientError {
    const codes: Readonly<Record<string, number>> = ErrorCode;
    const errorCode = fault === "refused" ? codes[detail] : undefined;
    if (errorCode !== undefined) {
      return new ClientError("refused", detail, describeError(errorCode).meaning);
    }
    // A request that was sent but got no response may have been executed (see connection.ts).
    const isOpen = fault === "timeout" || fault === "ECONNRESET";
    return new ClientError(isOpen ? "unknown" : "refused", fault, detail);
  }
}
