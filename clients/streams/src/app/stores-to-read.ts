// Stores as those see them who ask from outside of the topology: they may look and not touch.

import type { Rows, StoreDefinition } from "../state/store-definition.ts";
import { StreamsError } from "../streams-error.ts";

export function openToRead<S>(definition: StoreDefinition<S>, rows: Rows, streamTimeMs: number): S {
  rows.settle?.();
  return definition.open({
    rows: readOnly(rows, definition.name),
    streamTimeMs: () => streamTimeMs,
  });
}

function readOnly(rows: Rows, store: string): Rows {
  const refuse = (): never => {
    throw new StreamsError(`${store} can be read here, and not written: that is for processors`);
  };
  return {
    get: (key) => rows.get(key),
    range: (range) => rows.range(range),
    put: refuse,
    // What is too old may be forgotten later.
    forget: () => {},
    get latestMs() {
      return rows.latestMs;
    },
  };
}
