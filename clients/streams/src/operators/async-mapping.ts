// Operators whose functions take their time: requests to other services, queries of databases. Each result goes on with
// the timestamp and the headers of its record.

import { withNumberTexts } from "../json-numbers.ts";
import type { OperatorContext, Processor, StreamRecord } from "../processor.ts";
import type { ProcessorNode } from "../topology/nodes.ts";

export type AsyncOptions = {
  /** So many calls at once in a task. 16 when left out. */
  readonly concurrency?: number;
  /** Whose calls run one after the other: those of equal keys, of a partition, or nobody's. `key` when left out. */
  readonly order?: "key" | "partition" | "none";
  /** A call that takes longer has failed. 60,000 when left out. */
  readonly timeoutMs?: number;
};

/** `isEnd`: nothing goes on. */
export function asyncMapping(
  to: (record: StreamRecord) => unknown,
  { concurrency = 16, order = "key", timeoutMs = 60_000 }: AsyncOptions,
  isEnd: boolean,
): Pick<ProcessorNode, "callTimeoutMs"> & { readonly create: () => Processor } {
  if (!(Number.isInteger(concurrency) && concurrency > 0)) {
    throw new RangeError(`concurrency has to be a whole number from 1 on, not ${concurrency}`);
  }
  const create = (): Processor => {
    let context: OperatorContext;
    return {
      init(given) {
        // Operators of the DSL are given all that there is.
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
