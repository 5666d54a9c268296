// Builds an example's stream operators.

import { GroupedStream, Stream, Table } from "../../src/index.ts";
import type { Build } from "./building.ts";
import { given, named, stored, texts } from "./building.ts";
import { functionNamed, reducerNamed, testNamed } from "./functions.ts";

type AnyStream = Stream<unknown, unknown>;

export function streamOf(part: unknown): AnyStream {
  if (part instanceof Stream) return part;
  if (part instanceof Table) return part.toStream();
  throw new TypeError("the example needs a stream here");
}

function groupOf(part: unknown): GroupedStream<unknown, unknown> {
  if (part instanceof GroupedStream) return part;
  throw new TypeError("the example needs a grouped stream here");
}

export const streamBuilds: Readonly<Record<string, Build>> = {
  stream: ({ builder, node }) => builder.stream(given(node, "topic"), texts),
  filter: ({ node, part }) => streamOf(part(node.from)).filter(testNamed(given(node, "test"))),
  mapValues: ({ node, part }) =>
    streamOf(part(node.from)).mapValues(functionNamed(given(node, "value")), texts),
  map: ({ node, part }) => {
    const [key, value] = [functionNamed(given(node, "key")), functionNamed(given(node, "value"))];
    return streamOf(part(node.from)).map((row) => ({ key: key(row), value: value(row) }), texts);
  },
  selectKey: ({ node, part }) =>
    streamOf(part(node.from)).selectKey(functionNamed(given(node, "key")), texts),
  flatMapValues: ({ node, part }) =>
    streamOf(part(node.from)).flatMapValues(({ value }) => String(value).split(" "), texts),
  merge: ({ node, part }) => streamOf(part(node.from)).merge(streamOf(part(node.with))),
  branch: ({ node, part, keep }) => {
    const tests = Object.fromEntries(
      (node.branches ?? []).map(({ id, test }) => [id, testNamed(test)]),
    );
    if (node.default !== undefined) tests[node.default] = () => true;
    const branches = streamOf(part(node.from)).split(tests, { name: `${node.id}-` });
    for (const [id, branch] of Object.entries(branches)) keep(id, branch);
  },
  repartition: ({ node, part }) =>
    streamOf(part(node.from)).repartition({ ...named(node), ...texts }),
  groupByKey: ({ node, part }) => streamOf(part(node.from)).groupByKey(named(node)),
  groupBy: ({ node, part }) =>
    streamOf(part(node.from)).groupBy(functionNamed(given(node, "key")), texts),
  count: ({ node, part }) => groupOf(part(node.from)).count(stored(node)),
  reduce: ({ node, part }) =>
    groupOf(part(node.from)).reduce(reducerNamed(node.add ?? "append"), stored(node)),
  to: ({ node, part }) => streamOf(part(node.from)).to(given(node, "topic")),
};
