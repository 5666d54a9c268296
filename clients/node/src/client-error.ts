// What the promises of the client reject with.

import type { Fault } from "../../../protocol/src/base/outcome.ts";
import { describeError, ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";

export class ClientError extends Error {
  override readonly name = "ClientError";
  /** `refused`: it did not happen. `unknown`: it may have. */
  readonly kind: "refused" | "unknown";
  /** Kafka's name of the error, or the fault that came between. */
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
    // A question that was sent and not answered may have been carried out (connection.ts).
    const isOpen = fault === "timeout" || fault === "ECONNRESET";
    return new ClientError(isOpen ? "unknown" : "refused", fault, detail);
  }
}
