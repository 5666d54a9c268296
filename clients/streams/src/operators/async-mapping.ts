// The processor behind `mapAsync` and `forEachAsync`. Each result keeps its record's timestamp and
// headers.

import { withNumberTexts } from "../json-numbers.ts";
import type { OperatorContext, Processor, StreamRecord } from "../processor.ts";
import type { ProcessorNode } from "../topology/nodes.ts";

export type AsyncOptions = {
  /** Most concurrent calls per task. Default: 16. */
  readonly concurrency?: number;
  /**
   * Which calls run one at a time: those with the same `key`, those from the same `partition`, or
   * `none`. Default: `key`.
   */
  readonly order?: "key" | "partition" | "none";
  /** Time in milliseconds after which a call fails. Default: 60,000. */
  readonly timeoutMs?: number;
};

/** With `isEnd`, results aren't forwarded. */
export function asyncMapping(
  to: (record: StreamRecord) => unknown,
  { concurrency = 16, order = "key", timeoutMs = 60_000 }: AsyncOptions,
  isEnd: boolean,
): Pick<ProcessorNode, "callTimeoutMs"> & { readonly create: () => Processor } {
  if (!(Number.isInteger(concurrency) && concurrency > 0)) {
    throw new RangeError(`concurrency must be a positive integer, not ${concurrency}`);
  }
  const create = (): Processor => {
    let context: OperatorContext;
    return {
      init(given) {
        // DSL operators always receive the full OperatorContext.
        context = given as OperatorContext;
      },
      process(record) {
        context.call({
          concurrency,
          timeoutMs,
          lane: laneOf(record, order, context),
          run: () => to(record),
          ended: (value = null) => {
            if (!isEnd) context.forward({ ...record, value: withNumberTexts(value, record.value) });
          },
        });
      },
    };
  };
  return { create, callTimeoutMs: timeoutMs };
}

function laneOf({ key }: StreamRecord, order: string, { place }: OperatorContext): unknown {
  if (order === "none" || (order === "key" && key === null)) return undefined;
  if (order === "partition") return `${place?.topic}-${place?.partition}`;
  return typeof key === "object" ? JSON.stringify(key) : key;
}
