// Why a request was refused, as the client hears it. Texts are what Kafka's tools show.

import type { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";

export type Refusal = { readonly errorCode: ErrorCode; readonly errorMessage: string };

export function refusal(errorCode: ErrorCode, errorMessage: string): Refusal {
  return { errorCode, errorMessage };
}
