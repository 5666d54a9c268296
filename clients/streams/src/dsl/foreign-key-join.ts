// Builds a foreign-key join, where each left row holds the key of a right row. Both tables keep
// their partitioning and exchange subscriptions and responses through two internal topics.

import { keepingNumberTexts } from "../json-numbers.ts";
import type { SubscriptionResponse } from "../operators/foreign-key-join.ts";
import {
  responseSerde,
  SubscriptionJoin,
  ForeignTableJoin,
  ResponseJoin,
  SubscriptionSender,
  SubscriptionReceiver,
  subscriptionSerde,
  subscriptionStore,
} from "../operators/foreign-key-join.ts";
import type { TableView } from "../operators/table.ts";
import type { Serde } from "../serdes.ts";
import { bytes, serdeOf } from "../serdes.ts";
import type { PartitionOf } from "../topology/nodes.ts";
import type { Topology } from "../topology/topology.ts";
import { checkOptions } from "../check-options.ts";
import type { Named, Names } from "./plan.ts";
import { knownSerde } from "./plan.ts";
import type { TableRow, Table, TableOptions } from "./table.ts";
import type { Joined } from "./table-join.ts";
import type { StoreOption } from "./table-rows.ts";
import { RowsOnDemand, tableStore } from "./table-rows.ts";

export type ForeignKeyJoining<K, V, KF, VF, VOut> = {
  readonly left: Table<K, V>;
  readonly right: Table<KF, VF>;
  readonly foreignKey: (row: TableRow<K, V>) => KF | null;
  /** Returns `null` for no joined row. */
  readonly join: (left: V | null, right: VF | null, key: K) => VOut | null;
  readonly isLeft: boolean;
  readonly options: TableOptions<VOut>;
};

export function joinedByForeignKey<K, V, KF, VF, VOut>(
  joining: ForeignKeyJoining<K, V, KF, VF, VOut>,
): Joined<K, VOut> {
  const { left, right, options } = joining;
  checkOptions("a join by foreign keys", options, ["store", "history"]);
  const { plan } = left.flow;
  const names = namesOf(plan.names, options);
  const serdes = {
    key: knownSerde(left.flow.key, "key", names.output),
    value: knownSerde(left.flow.value, "value", names.output),
    foreignKey: knownSerde(right.flow.key, "key", names.output),
    responses: responseSerde(knownSerde(right.flow.value, "value", names.output)),
  };
  left.rows.enableOldValues(true);
  // With old values, an upstream filter skips deletes of rows that never existed, which would
  // otherwise go to every subscriber.
  right.rows.enableOldValues(true);
  const views = { left: left.rows.view(), right: right.rows.view() };
  const parts = { ...joining, names, serdes, views };
  const make = () =>
    tableStore(names.outputStore, {
      key: serdes.key,
      value: knownSerde(options.value, "value", names.output),
      history: options.history,
    });
  const rows = new RowsOnDemand(make, options);
  const step = plan.add({
    name: names.output,
    parents: [left.flow.step, right.flow.step],
    write(topology) {
      writeSubscriptions(topology, parts);
      writeResponses(topology, parts);
      writeResolver(topology, parts);
      rows.write(topology, names.output, names.resolver);
    },
  });
  plan.copartition([names.registrationSource], right.flow.sources);
  plan.copartition([names.responseSource], left.flow.sources);
  const sources = [...left.flow.sources, names.responseSource];
  const flow = {
    plan,
    step,
    key: serdes.key,
    value: serdeOf(options.value),
    needsRepartition: false,
    sources,
  };
  return { flow, rows };
}

type Parts<K, V, KF, VF, VOut> = ForeignKeyJoining<K, V, KF, VF, VOut> & {
  readonly names: ReturnType<typeof namesOf>;
  readonly serdes: {
    readonly key: Serde<K>;
    readonly value: Serde<V>;
    readonly foreignKey: Serde<KF>;
    readonly responses: Serde<SubscriptionResponse<VF>>;
  };
  readonly views: { readonly left: TableView<K, V>; readonly right: TableView<KF, VF> };
};

function writeSubscriptions<K, V, KF, VF, VOut>(
  topology: Topology,
  { left, names, serdes, foreignKey, isLeft }: Parts<K, V, KF, VF, VOut>,
): void {
  const { key, value, foreignKey: foreignKeySerde } = serdes;
  const topic = names.registration;
  topology.addRepartitionTopic(topic);
  topology.addProcessor(names.subscriber, {
    parents: [left.flow.step.name],
    create: () => new SubscriptionSender({ key, value, foreignKeySerde, foreignKey, isLeft }),
  });
  const written = { key: foreignKeySerde, value: subscriptionSerde };
  topology.addSink(names.registrationSink, { parents: [names.subscriber], topic, ...written });
  topology.addSource(names.registrationSource, { topics: [topic], ...written });
}

function writeResponses<K, V, KF, VF, VOut>(
  topology: Topology,
  { right, names, serdes, views }: Parts<K, V, KF, VF, VOut>,
): void {
  const store = subscriptionStore(names.store);
  topology.addStore(store);
  topology.addProcessor(names.receiver, {
    parents: [names.registrationSource],
    create: () => new SubscriptionReceiver(store, serdes.foreignKey),
    stores: [store.name],
  });
  topology.addProcessor(names.first, {
    parents: [names.receiver],
    create: () => new SubscriptionJoin(views.right),
    stores: views.right.stores,
  });
  topology.addProcessor(names.later, {
    parents: [right.flow.step.name],
    create: () => new ForeignTableJoin(store, serdes.foreignKey),
    stores: [store.name],
  });
  const topic = names.response;
  topology.addRepartitionTopic(topic);
  topology.addSink(names.responseSink, {
    parents: [names.first, names.later],
    topic,
    key: bytes,
    value: serdes.responses,
    partitionOf: toSubscriber,
  });
}

function writeResolver<K, V, KF, VF, VOut>(
  topology: Topology,
  { names, serdes, views, join }: Parts<K, V, KF, VF, VOut>,
): void {
  const { key, value, responses } = serdes;
  topology.addSource(names.responseSource, { topics: [names.response], key, value: responses });
  topology.addProcessor(names.resolver, {
    parents: [names.responseSource],
    create: () => new ResponseJoin({ left: views.left, value, join: keepingNumberTexts(join) }),
    stores: views.left.stores,
  });
}

const toSubscriber: PartitionOf = ({ value }) => (value as SubscriptionResponse<unknown>).partition;

/** Generates names in the same order as Kafka Streams. */
function namesOf(names: Names, { name, store }: Named & StoreOption) {
  const next = (prefix: string, ending: string): string =>
    names.operator(`KTABLE-${prefix}`, name && `${name}-${ending}`);
  const prefix = "FK-JOIN-SUBSCRIPTION-";
  return {
    registration: `${next(`${prefix}REGISTRATION-`, "subscription-registration")}-topic`,
    subscriber: next(`${prefix}REGISTRATION-`, "subscription-registration-processor"),
    registrationSink: next("SINK-", "subscription-registration-sink"),
    registrationSource: next("SOURCE-", "subscription-registration-source"),
    store: next(`${prefix}STATE-STORE-`, "subscription-store"),
    receiver: next(`${prefix}PROCESSOR-`, "subscription-receive"),
    first: next(`${prefix}PROCESSOR-`, "subscription-join-foreign"),
    later: next(`${prefix}PROCESSOR-`, "foreign-join-subscription"),
    response: `${next(`${prefix}RESPONSE-`, "subscription-response")}-topic`,
    responseSink: next("SINK-", "subscription-response-sink"),
    responseSource: next("SOURCE-", "subscription-response-source"),
    resolver: next(`${prefix}RESPONSE-RESOLVER-PROCESSOR-`, "subscription-response-resolver"),
    output: next("FK-JOIN-OUTPUT-", "result"),
    outputStore: names.store("KTABLE-FK-JOIN-OUTPUT-", store),
  };
}
