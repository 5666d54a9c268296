// Request and response headers as declarations, for tools that need every field and tag. Nodes and
// clients use the hand-written code in frame.ts.

import type { Infer } from "./schema.ts";
import { int16, int32, message, string } from "./schema.ts";

export const RequestHeader = message(
  { name: "RequestHeader", apiKey: -1, versions: [1, 2], flexibleFrom: 2 },
  {
    requestApiKey: int16,
    requestApiVersion: int16,
    correlationId: int32,
    // Never compact, because a node reads it before it knows whether it supports the header
    // version.
    clientId: string.nullable().inflexible().ignorable(),
  },
);
export type RequestHeader = Infer<typeof RequestHeader>;

export const ResponseHeader = message(
  { name: "ResponseHeader", apiKey: -1, versions: [0, 1], flexibleFrom: 1 },
  { correlationId: int32 },
);
export type ResponseHeader = Infer<typeof ResponseHeader>;
