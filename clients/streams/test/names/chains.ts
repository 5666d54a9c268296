// Chains of operators whose names are compared with those of Kafka Streams. Each step turns a stream into a stream, and
// Names.java builds the same steps. A count ends each chain: its store shows how many numbers the steps have taken.

import type * as Library from "../../src/index.ts";

type AnyStream = Library.Stream<unknown, unknown>;
type Options = { readonly name?: string; readonly store?: string; readonly isMaterialized?: true };

export type Step = Options & { readonly op: string };
export type Chain = { readonly isOptimized: boolean; readonly steps: readonly Step[] };

type Build = (stream: AnyStream, options: Options) => AnyStream;
type Builds = Readonly<Record<string, Build>>;

const same = <T>(value: T): T => value;
const constant = (): string => "";
const always = (): boolean => true;
const passing = { create: () => ({ process() {} }) };

/** `library` is the current `gofka/streams` or a released version. */
function buildsOf(library: typeof Library, builder: Library.StreamsBuilder) {
  const value: Library.Serde<unknown> = library.text;
  const texts = { key: value, value };
  const table = (topic = "rows", options: Options = {}) =>
    builder.table(topic, { ...texts, ...options });
  const parts = { library, builder, texts, table };
  return {
    named: { ...statelessBuilds(parts), ...lookUpBuilds(parts) },
    stored: streamJoinBuilds(parts),
    materialized: { ...aggregationBuilds(parts), ...tableBuilds(parts) },
  };
}

type Parts = {
  readonly library: typeof Library;
  readonly builder: Library.StreamsBuilder;
  readonly texts: { readonly key: Library.Serde<unknown>; readonly value: Library.Serde<unknown> };
  readonly table: (topic?: string, options?: Options) => Library.Table<unknown, unknown>;
};

function statelessBuilds({ builder, texts }: Parts): Builds {
  const { key, value } = texts;
  const beside =
    (end: (stream: AnyStream, options: Options) => void): Build =>
    (stream, options) => {
      end(stream, options);
      return stream;
    };
  return {
    filter: (stream, options) => stream.filter(always, options),
    filterNot: (stream, options) => stream.filterNot(always, options),
    map: (stream, options) => stream.map(same, { ...texts, ...options }),
    mapValues: (stream, options) => stream.mapValues(constant, { value, ...options }),
    selectKey: (stream, options) => stream.selectKey(constant, { key, ...options }),
    flatMap: (stream, options) => stream.flatMap(() => [], { ...texts, ...options }),
    flatMapValues: (stream, options) => stream.flatMapValues(() => [], { value, ...options }),
    peek: (stream, options) => stream.peek(constant, options),
    forEach: beside((stream, options) => stream.forEach(constant, options)),
    to: beside((stream, options) => stream.to("out", options)),
    split: (stream, options) => stream.split({ a: always, b: always }, options).a,
    merge: (stream, options) => stream.merge(builder.stream("more", texts), options),
    source: (stream, options) => stream.merge(builder.stream("more", { ...texts, ...options })),
    process: (stream, options) => stream.process(passing, { ...texts, ...options }),
    processValues: (stream, options) => stream.processValues(passing, { value, ...options }),
    repartition: (stream, options) => stream.repartition(options),
    groupByKey: (stream, options) => stream.groupByKey(options).reduce(same).toStream(),
    groupBy: (stream, options) =>
      stream
        .groupBy(constant, { key, ...options })
        .reduce(same)
        .toStream(),
    groupByTwice: (stream, options) => {
      const group = stream.groupBy(constant, { key, ...options });
      group.count();
      return group.reduce(same).toStream();
    },
    toStream: (stream, options) => stream.toTable().toStream(options),
    suppress: (stream, options) =>
      stream
        .toTable()
        .suppress({ until: 1, ...options })
        .toStream(),
    tableGroupBy: (stream, options) =>
      stream
        .toTable()
        .groupBy(same, { ...texts, ...options })
        .reduce({ add: same, remove: same })
        .toStream(),
  };
}

function lookUpBuilds({ builder, texts, table }: Parts): Builds {
  const { value } = texts;
  const kinds = ["join", "leftJoin"] as const;
  const builds = kinds.flatMap((kind): [string, Build][] => {
    // Both methods have the same overloads.
    const op = kind as "join";
    const history = () => builder.table("rows", { ...texts, store: "past", history: 10 });
    const global = () => builder.globalTable("rows", texts);
    return [
      [`${op}Table`, (stream, options) => stream[op](table(), same, { value, ...options })],
      [
        `${op}TableWithGrace`,
        (stream, options) => stream[op](history(), same, { value, grace: 1, ...options }),
      ],
      [
        `${op}GlobalTable`,
        (stream, options) => stream[op](global(), same, { value, lookUp: constant, ...options }),
      ],
    ];
  });
  return Object.fromEntries(builds);
}

function streamJoinBuilds({ builder, texts }: Parts): Builds {
  const window = { within: 1, value: texts.value };
  const other = () => builder.stream("more", texts).selectKey(constant, { key: texts.key });
  return {
    join: (stream, options) => stream.join(other(), same, { ...window, ...options }),
    leftJoin: (stream, options) => stream.leftJoin(other(), same, { ...window, ...options }),
    outerJoin: (stream, options) => stream.outerJoin(other(), same, { ...window, ...options }),
  };
}

function aggregationBuilds({ library, builder, texts }: Parts): Builds {
  const { value } = texts;
  const sessions = library.session(1);
  const windows = { tumbling: library.tumbling(1), sliding: library.sliding(1) };
  const cogroup = (stream: AnyStream) =>
    stream.groupByKey().cogroup(same).cogroup(builder.stream("more", texts).groupByKey(), same);
  type ToTable = (stream: AnyStream, options: Options) => { toStream(): unknown };
  const tables: Record<string, ToTable> = {
    count: (stream, options) => stream.groupByKey().count(options),
    reduce: (stream, options) => stream.groupByKey().reduce(same, options),
    aggregate: (stream, options) =>
      stream.groupByKey().aggregate<unknown>(constant, same, { value, ...options }),
    cogroup: (stream, options) => cogroup(stream).aggregate(constant, { value, ...options }),
    sessionCount: (stream, options) => stream.groupByKey().windowedBy(sessions).count(options),
    sessionReduce: (stream, options) =>
      stream.groupByKey().windowedBy(sessions).reduce(same, options),
    sessionAggregate: (stream, options) =>
      stream
        .groupByKey()
        .windowedBy(sessions)
        .aggregate<unknown>(constant, same, same, { value, ...options }),
    sessionCogroup: (stream, options) =>
      cogroup(stream)
        .windowedBy(sessions)
        .aggregate(constant, same, { value, ...options }),
  };
  for (const [kind, each] of Object.entries(windows)) {
    const cut = (stream: AnyStream) => stream.groupByKey().windowedBy(each);
    tables[`${kind}Count`] = (stream, options) => cut(stream).count(options);
    tables[`${kind}Reduce`] = (stream, options) => cut(stream).reduce(same, options);
    tables[`${kind}Aggregate`] = (stream, options) =>
      cut(stream).aggregate<unknown>(constant, same, { value, ...options });
    tables[`${kind}Cogroup`] = (stream, options) =>
      cogroup(stream)
        .windowedBy(each)
        .aggregate(constant, { value, ...options });
  }
  return asStreams(tables);
}

function tableBuilds({ builder, texts, table }: Parts): Builds {
  const { value } = texts;
  const transformer = { create: () => ({ transform: constant }) };
  const updates = { add: same, remove: same };
  type Rows = Library.Table<unknown, unknown>;
  const group = (rows: Rows) => rows.groupBy(same, texts);
  const of = (make: (rows: Rows, options: Options & { value: typeof value }) => Rows) => {
    // The join forces the table to have a store.
    return (stream: AnyStream, options: Options) =>
      make(stream.toTable(), { value, ...options }).join(table("last"), same, { value });
  };
  return {
    ...asStreams({
      toTable: (stream, options) => stream.toTable(options).join(table(), same, { value }),
      table: (stream, options) => stream.toTable().join(table("rows", options), same, { value }),
      tableFilter: of((rows, options) => rows.filter(always, options)),
      tableFilterNot: of((rows, options) => rows.filterNot(always, options)),
      tableMapValues: of((rows, options) => rows.mapValues(constant, options)),
      tableTransformValues: of((rows, options) => rows.transformValues(transformer, options)),
      tableJoin: of((rows, options) => rows.join(table(), same, options)),
      tableLeftJoin: of((rows, options) => rows.leftJoin(table(), same, options)),
      tableOuterJoin: of((rows, options) => rows.outerJoin(table(), same, options)),
      foreignKeyJoin: of((rows, options) =>
        rows.joinByForeignKey(table(), constant, same, options),
      ),
      foreignKeyLeftJoin: of((rows, options) =>
        rows.leftJoinByForeignKey(table(), constant, same, options),
      ),
      tableCount: (stream, options) => group(stream.toTable()).count(options),
      tableReduce: (stream, options) => group(stream.toTable()).reduce(updates, options),
      tableAggregate: (stream, options) =>
        group(stream.toTable()).aggregate<unknown>(
          { initial: constant, ...updates },
          { value, ...options },
        ),
    }),
    globalTable: (stream, options) =>
      stream.join(builder.globalTable("rows", { ...texts, ...options }), same, {
        value,
        lookUp: constant,
      }),
  };
}

function asStreams(
  tables: Readonly<
    Record<string, (stream: AnyStream, options: Options) => { toStream(): unknown }>
  >,
): Builds {
  const builds = Object.entries(tables).map(([op, make]): [string, Build] => [
    op,
    (stream, options) => make(stream, options).toStream() as AnyStream,
  ]);
  return Object.fromEntries(builds);
}

/** Every operator, named and unnamed, after a source and after a key change, optimized and not. */
export function chainsOf(library: typeof Library): Chain[] {
  const { named, stored, materialized } = buildsOf(library, new library.StreamsBuilder());
  const withName = [{}, { name: "given" }];
  const withStore = [...withName, { store: "kept" }, { name: "given", store: "kept" }];
  const variants = (builds: Builds, options: readonly Options[]): Step[] =>
    Object.keys(builds).flatMap((op) => options.map((each) => ({ op, ...each })));
  const steps = [
    ...variants(named, withName),
    ...variants(stored, withStore),
    ...variants(materialized, [...withStore, { isMaterialized: true }]),
  ];
  return [false, true].flatMap((isOptimized) =>
    steps.flatMap((step) => [
      { isOptimized, steps: [step] },
      { isOptimized, steps: [{ op: "selectKey" }, step] },
    ]),
  );
}

export function topologyOf(library: typeof Library, chain: Chain): Library.Topology {
  const builder = new library.StreamsBuilder({ isOptimized: chain.isOptimized });
  const { named, stored, materialized } = buildsOf(library, builder);
  const builds = { ...named, ...stored, ...materialized };
  const key: Library.Serde<unknown> = library.text;
  let stream = builder.stream("in", { key, value: key });
  for (const { op, ...options } of chain.steps) stream = builds[op]!(stream, options);
  stream.map(same, { key, value: key }).groupByKey().count();
  return builder.build();
}

/** Names of the changelog and repartition topics, without the application id. */
export function topicsOf({ stores, sourceChangelogs, repartitionTopics }: Library.Topology) {
  const changelogs = [...stores.values()]
    .filter(({ name, changelog }) => changelog !== undefined && !sourceChangelogs.has(name))
    .map(({ name }) => `${name}-changelog`);
  return [...changelogs, ...repartitionTopics.keys()].sort();
}

/** Names of operators and stores. */
export function namesOf({ nodes, stores }: Library.Topology): string[] {
  return [...nodes.keys(), ...stores.keys()].sort();
}
