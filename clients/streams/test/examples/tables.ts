// Builds an example's table operators. Falls back to the stream operators if the input isn't a
// table.

import { GlobalTable, GroupedTable, Stream, Table } from "../../src/index.ts";
import type { Build } from "./building.ts";
import { given, stored, texts } from "./building.ts";
import type { ExampleNode } from "./example.ts";
import { functionNamed, joined, reducerNamed, testNamed } from "./functions.ts";
import { streamBuilds, streamOf } from "./streams.ts";

type AnyTable = Table<unknown, unknown>;

/** `versionedMs` is the length of the table's history. */
function kept(node: ExampleNode) {
  const { versionedMs } = node;
  return { ...stored(node), ...(versionedMs !== undefined && { history: versionedMs }) };
}

/** Uses `build` for a table, and the stream operator otherwise. */
function forTables(build: (table: AnyTable, node: ExampleNode) => unknown, op: string): Build {
  return (building) => {
    const from = building.part(building.node.from);
    return from instanceof Table ? build(from, building.node) : streamBuilds[op]?.(building);
  };
}

function forGroups(
  build: (group: GroupedTable<unknown, unknown>, node: ExampleNode) => unknown,
  op: string,
): Build {
  return (building) => {
    const from = building.part(building.node.from);
    return from instanceof GroupedTable ? build(from, building.node) : streamBuilds[op]?.(building);
  };
}

/** Joins a table with a table, or a stream with a table or global table. */
function joining(op: "join" | "leftJoin" | "outerJoin"): Build {
  return (building) => {
    const { node, part } = building;
    const [from, other] = [part(node.from), part(node.with)];
    const value = texts.value;
    if (from instanceof Table && other instanceof Table) {
      if (node.foreignKey !== undefined) {
        const foreignKey = functionNamed(node.foreignKey);
        return op === "leftJoin"
          ? from.leftJoinByForeignKey(other, foreignKey, joined, { value })
          : from.joinByForeignKey(other, foreignKey, joined, { value });
      }
      return from[op](other, joined, { value });
    }
    if (!(from instanceof Stream) || op === "outerJoin") return streamBuilds[op]?.(building);
    const isLeft = op === "leftJoin";
    if (other instanceof Table) {
      const { graceMs } = node;
      const options = { value, ...(graceMs !== undefined && { grace: graceMs }) };
      return isLeft ? from.leftJoin(other, joined, options) : from.join(other, joined, options);
    }
    if (!(other instanceof GlobalTable)) return streamBuilds[op]?.(building);
    const options = { value, lookUp: functionNamed(given(node, "key")) };
    return isLeft ? from.leftJoin(other, joined, options) : from.join(other, joined, options);
  };
}

export const tableBuilds: Readonly<Record<string, Build>> = {
  join: joining("join"),
  leftJoin: joining("leftJoin"),
  outerJoin: joining("outerJoin"),
  table: ({ builder, node }) => builder.table(given(node, "topic"), { ...texts, ...kept(node) }),
  globalTable: ({ builder, node }) => builder.globalTable(given(node, "topic"), texts),
  toTable: ({ node, part }) => streamOf(part(node.from)).toTable(kept(node)),
  toStream: ({ node, part }) => streamOf(part(node.from)),
  filter: forTables((table, node) => table.filter(testNamed(given(node, "test"))), "filter"),
  mapValues: forTables((table, node) => {
    return table.mapValues(functionNamed(given(node, "value")), { value: texts.value });
  }, "mapValues"),
  groupBy: forTables((table, node) => {
    const [key, value] = [functionNamed(given(node, "key")), functionNamed(node.value ?? "value")];
    return table.groupBy((row) => ({ key: key(row), value: value(row) }), texts);
  }, "groupBy"),
  count: forGroups((group, node) => group.count(stored(node)), "count"),
  reduce: forGroups((group, node) => {
    const updates = { add: reducerNamed(node.add ?? "append"), remove: reducerNamed(node.remove!) };
    return group.reduce(updates, stored(node));
  }, "reduce"),
};
