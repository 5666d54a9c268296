// Operators that handle one record at a time. Their functions also receive null keys and values.

import { withNumberTexts } from "../json-numbers.ts";
import type { Processor, ProcessorContext, StreamRecord } from "../processor.ts";

type Forward = (record: StreamRecord, context: ProcessorContext) => void;

export function stateless(process: Forward): () => Processor {
  return () => {
    let given: ProcessorContext;
    return {
      init: (context) => {
        given = context;
      },
      process: (record) => process(record, given),
    };
  };
}

export function filtering(test: (record: StreamRecord) => boolean): () => Processor {
  return stateless((record, context) => {
    if (test(record)) context.forward(record);
  });
}

/** Catches functions that return a bare value, which would otherwise be lost silently. */
export function checkPair(pair: unknown): void {
  if (typeof pair === "object" && pair !== null && ("key" in pair || "value" in pair)) return;
  throw new TypeError(`the function must return { key, value }, not ${inspected(pair)}`);
}

function inspected(given: unknown): string {
  const text = JSON.stringify(given) ?? String(given);
  return text.length > 100 ? `${text.slice(0, 100)}...` : text;
}

/** A missing key or value becomes `null`. */
export function mapping(
  to: (record: StreamRecord) => { readonly key?: unknown; readonly value?: unknown },
): () => Processor {
  return stateless((record, context) => {
    const pair = to(record);
    const { key = null, value = null } = pair;
    if (key === null && value === null) checkPair(pair);
    withNumberTexts(value, record.value);
    context.forward({ key, value, timestamp: record.timestamp, headers: record.headers });
  });
}

export function mappingValues(to: (record: StreamRecord) => unknown): () => Processor {
  return stateless((record, context) => {
    const { key, timestamp, headers } = record;
    const value = withNumberTexts(to(record) ?? null, record.value);
    context.forward({ key, value, timestamp, headers });
  });
}

export function mappingKeys(to: (record: StreamRecord) => unknown): () => Processor {
  return stateless((record, context) => {
    const { value, timestamp, headers } = record;
    const key = to(record) ?? null;
    context.forward({ key, value, timestamp, headers });
  });
}

export function flatMappingValues(
  to: (record: StreamRecord) => Iterable<unknown>,
): () => Processor {
  return stateless((record, context) => {
    const { key, timestamp, headers } = record;
    for (const value of to(record)) {
      withNumberTexts(value, record.value);
      context.forward({ key, value: value ?? null, timestamp, headers });
    }
  });
}

export function flatMapping(
  to: (record: StreamRecord) => Iterable<{ readonly key?: unknown; readonly value?: unknown }>,
): () => Processor {
  return stateless((record, context) => {
    const { timestamp, headers } = record;
    for (const pair of to(record)) {
      const { key = null, value = null } = pair;
      if (key === null && value === null) checkPair(pair);
      withNumberTexts(value, record.value);
      context.forward({ key, value, timestamp, headers });
    }
  });
}

export function peeking(look: (record: StreamRecord) => void): () => Processor {
  return stateless((record, context) => {
    look(record);
    context.forward(record);
  });
}

/** Forwards each record to the first child whose test returns true. */
export function branching(
  branches: readonly { readonly name: string; readonly test: (record: StreamRecord) => boolean }[],
): () => Processor {
  return stateless((record, context) => {
    const branch = branches.find(({ test }) => test(record));
    if (branch !== undefined) context.forward(record, branch.name);
  });
}

export const passing = (): (() => Processor) =>
  stateless((record, context) => context.forward(record));
