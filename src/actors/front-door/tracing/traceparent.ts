// Traces that records are of already: their producers say so in the header `traceparent` (W3C Trace Context). Batches are looked
// into before anybody has checked them, so nothing here relies on what they say.

import type { ProduceRequest } from "../../../../protocol/src/kafka/messages/00-produce.ts";
import { batchSizeAt, codecOf, recordsOf } from "../../../../protocol/src/kafka/record-batch.ts";
import type { SpanPlace } from "../../../runtime/spans.ts";

export type TraceParent = SpanPlace & { readonly isSampled: boolean };

const FORM = /^(?!ff)[0-9a-f]{2}-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})(?:$|-)/;
const BYTES_MAX = 256;
const BATCHES_MAX = 16;
const INFLATED_MAX = 1024 * 1024;

export function traceParentIn(text: string): TraceParent | undefined {
  const [, traceId = "", spanId = "", flags = ""] = FORM.exec(text) ?? [];
  if (!/[1-9a-f]/.test(traceId) || !/[1-9a-f]/.test(spanId)) return undefined;
  return { traceId, spanId, isSampled: (Number.parseInt(flags, 16) & 1) === 1 };
}

/** Of the first record of each batch. Compressed ones are opened when that is asked for. */
export function traceParentsOf(
  { topicData }: ProduceRequest,
  opensCompressed: boolean,
): readonly TraceParent[] {
  const found: TraceParent[] = [];
  let looked = 0;
  for (const { partitionData } of topicData) {
    for (const { records } of partitionData) {
      if (looked++ >= BATCHES_MAX) return found;
      if (records === null || batchSizeAt(records, 0) <= 0) continue;
      if (codecOf(records) !== 0 && !opensCompressed) continue;
      const parent = ofFirstRecord(records);
      if (parent !== undefined) found.push(parent);
    }
  }
  return found;
}

function ofFirstRecord(batch: Uint8Array): TraceParent | undefined {
  const first = recordsOf(batch, 0, INFLATED_MAX).next();
  if (first.done === true) return undefined;
  const value = first.value.headers.find(({ key }) => key === "traceparent")?.value ?? null;
  if (value === null || value.length > BYTES_MAX) return undefined;
  return traceParentIn(Buffer.from(value).toString("latin1"));
}
