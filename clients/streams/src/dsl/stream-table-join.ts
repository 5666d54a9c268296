// Joins of streams with tables: each record of the stream finds what the table has at that moment.

import type { Duration } from "../duration.ts";
import { millisecondsOf } from "../duration.ts";
import { StreamTableJoin } from "../operators/stream-table-join.ts";
import { viewOfStore } from "../operators/table-view.ts";
import type { StreamRecord } from "../record.ts";
import type { SerdeOf } from "../serdes.ts";
import { serdeOf } from "../serdes.ts";
import { recordBuffer } from "../state/record-buffer.ts";
import { checkOptions } from "../check-options.ts";
import type { GlobalTable } from "./global-table.ts";
import { repartitioned } from "./repartition.ts";
import type { Flow, Named } from "./surroundings.ts";
import { knownSerde } from "./surroundings.ts";
import type { Table } from "./table.ts";

/** `name`: also that of the topic by way of which records come to their rows, if their keys were changed. */
export type StreamTableJoinOptions<V> = Named & {
  readonly value?: SerdeOf<V>;
  /**
   * For a table with a history: records wait for so long, in the stream's time, for updates of the table that come late.
   */
  readonly grace?: Duration;
};

export type GlobalJoinOptions<K, V, KT, VOut> = StreamTableJoinOptions<VOut> & {
  /** By which key the row is looked up; `null`: by none. */
  readonly lookUp: (record: StreamRecord<K, V>) => KT | null;
};

type Join<K, V, VT, VOut> = (value: V, row: VT | null, key: K) => VOut;

export function joinedWithTable<K, V, VT, VOut>(
  given: Flow<K, V>,
  table: Table<K, VT>,
  join: Join<K, V, VT, VOut>,
  options: StreamTableJoinOptions<VOut> & { readonly isLeft: boolean },
): Flow<K, VOut> {
  const { isLeft, ...others } = options;
  checkOptions("a join with a table", others, ["grace"]);
  const { name: givenName, value } = others;
  const topic = givenName ?? given.step.name;
  const flow = given.isMarked ? repartitioned(given, { name: topic }) : given;
  const { plan, step: before, key, sources } = flow;
  const name = plan.names.operator(isLeft ? "KSTREAM-LEFTJOIN-" : "KSTREAM-JOIN-", givenName);
  const view = table.rows.view();
  const waiting = waitingFor(flow, table, name, options.grace);
  const joining = {
    table: view,
    keyOf: (record: StreamRecord<K, V>) => record.key,
    join,
    isLeft,
    ...(waiting && { waiting }),
  };
  const step = plan.add({
    name,
    parents: [before],
    usesNullKeys: isLeft,
    write(topology) {
      if (waiting !== undefined) topology.addStore(waiting.buffer);
      topology.addProcessor(name, {
        parents: [before.name],
        create: () => new StreamTableJoin(joining),
        stores: waiting === undefined ? view.stores : [...view.stores, waiting.buffer.name],
      });
    },
  });
  plan.copartition(sources, table.flow.sources);
  const all = [...new Set([...sources, ...table.flow.sources])];
  return { plan, step, key, value: serdeOf(value), isMarked: false, sources: all };
}

function waitingFor<K, V, VT>(
  flow: Flow<K, V>,
  table: Table<K, VT>,
  name: string,
  grace: Duration | undefined,
) {
  if (grace === undefined) return undefined;
  const graceMs = millisecondsOf(grace, `the grace of ${name}`);
  const { historyMs } = table.rows;
  if (historyMs === undefined || historyMs < graceMs) {
    const has = historyMs === undefined ? "no history" : `a history of ${historyMs} ms`;
    throw new RangeError(
      `${name} waits ${graceMs} ms for a table that has ${has}: give the table { history: "1h" }, or more`,
    );
  }
  const key = knownSerde(flow.key, "key", name);
  const value = knownSerde(flow.value, "value", name);
  return { graceMs, buffer: recordBuffer(`${name}-Buffer`, { key, value }) };
}

export function joinedWithGlobalTable<K, V, KT, VT, VOut>(
  flow: Flow<K, V>,
  { store }: GlobalTable<KT, VT>,
  join: Join<K, V, VT, VOut>,
  options: GlobalJoinOptions<K, V, KT, VOut> & { readonly isLeft: boolean },
): Flow<K, VOut> {
  const { plan, step: before } = flow;
  const { isLeft, ...others } = options;
  checkOptions("a join with a global table", others, ["lookUp"]);
  const { lookUp: keyOf, value } = others;
  const name = plan.names.operator("KSTREAM-LEFTJOIN-", options.name);
  const create = () => new StreamTableJoin({ table: viewOfStore(store), keyOf, join, isLeft });
  const step = plan.add({
    name,
    parents: [before],
    usesNullKeys: isLeft,
    write: (topology) => topology.addProcessor(name, { parents: [before.name], create }),
  });
  return { ...flow, step, value: serdeOf(value) };
}
