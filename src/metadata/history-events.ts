// Derives history events from committed records, by applying them one at a time and comparing the
// image before and after. A topic's partitions that change the same way in one batch become a
// single event.

import { brokerDefinitionOf } from "../config/known-keys.ts";
import type {
  Happening,
  HistoryEvent,
  PartitionsChanged,
  SettingChanged,
} from "../../protocol/src/kafka/history-event.ts";
import { rangesOf } from "../../protocol/src/kafka/history-event.ts";
import type { MetadataRecord } from "../../protocol/src/kafka/records/metadata-record.ts";
import type { MetadataDelta, MetadataImage, PartitionRegistration } from "./image.ts";
import { ResourceType } from "./image.ts";

type RecordOf<K extends MetadataRecord["kind"]> = Extract<MetadataRecord, { kind: K }>["value"];
type PartitionDiff = Pick<PartitionsChanged, "leader" | "inSync" | "replicas">;
/** `of` is the index of the record in the delta. */
type Change = { readonly of: number } & (
  | { readonly topic: string; readonly index: number; readonly diff: PartitionDiff }
  | { readonly happening: Happening }
);

const kinds: ReadonlySet<MetadataRecord["kind"]> = new Set([
  "PartitionRecord",
  "PartitionChangeRecord",
  "RemoveTopicRecord",
  "ConfigRecord",
  "RegisterBrokerRecord",
  "UnregisterBrokerRecord",
  "BrokerRegistrationChangeRecord",
  "FenceBrokerRecord",
  "UnfenceBrokerRecord",
]);

/** Whether the records produce history events, and so need a reason attached. */
export function producesHistory(records: readonly MetadataRecord[]): boolean {
  return records.some(({ kind }) => kinds.has(kind));
}

/** For records written without a reason. Their time is unknown. */
const unexplained = { writtenAtMs: 0, because: "", askedBy: "" };

/**
 * Applies a delta of whole batches to the image, and returns the resulting events. `offsets` are
 * the records' offsets in the metadata log, and each event gets the offset of the record that
 * completes it. `beforeEach` is called before each record is applied.
 */
export function advanceWithHistory(
  image: MetadataImage,
  { records, lastOffset }: MetadataDelta,
  offsets: readonly number[],
  beforeEach: (record: MetadataRecord) => void = () => {},
): HistoryEvent[] {
  const events: HistoryEvent[] = [];
  let changes: Change[] = [];
  const emit = (which: readonly Change[], why: typeof unexplained, at: number): void => {
    const { writtenAtMs, because, askedBy } = why;
    for (const happening of grouped(which)) {
      events.push({
        ...happening,
        atMs: writtenAtMs,
        offset: offsets[at] ?? lastOffset,
        ...(because !== "" && { because }),
        ...(askedBy !== "" && { by: askedBy }),
      });
    }
  };
  records.forEach((record, at) => {
    beforeEach(record);
    if (record.kind === "NoOpRecord" && record.value.explains > 0) {
      const from = at - record.value.explains;
      const before = changes.filter(({ of }) => of < from);
      emit(before, unexplained, from - 1);
      emit(changes.slice(before.length), record.value, at);
      changes = [];
    } else if (kinds.has(record.kind)) note(image, record, at, changes);
    else image.apply(record);
  });
  emit(changes, unexplained, records.length - 1);
  image.advance({ records: [], lastOffset });
  return events;
}

function note(image: MetadataImage, record: MetadataRecord, of: number, changes: Change[]): void {
  switch (record.kind) {
    case "PartitionRecord":
    case "PartitionChangeRecord": {
      const { topicId, partitionId: index } = record.value;
      const before = image.topicById(topicId)?.partitions[index];
      image.apply(record);
      const topic = image.topicById(topicId)!;
      const diff = diffOf(before, topic.partitions[index]);
      if (diff !== undefined) changes.push({ of, topic: topic.name, index, diff });
      return;
    }
    case "RemoveTopicRecord": {
      const { name: topic, partitions } = image.topicById(record.value.topicId)!;
      const before = [...partitions];
      image.apply(record);
      before.forEach((partition, index) => {
        const diff = diffOf(partition, undefined);
        if (diff !== undefined) changes.push({ of, topic, index, diff });
      });
      return;
    }
    case "ConfigRecord": {
      const { resourceType, resourceName, name } = record.value;
      const before = image.configsOf(resourceType, resourceName)[name] ?? null;
      image.apply(record);
      const after = record.value.value;
      if (before !== after && resourceType !== ResourceType.TOPIC_TARGET) {
        changes.push({ of, happening: settingChanged(record.value, [before, after]) });
      }
      return;
    }
    default: {
      const node = nodeOf(record);
      const wasFenced = node === undefined ? undefined : image.brokers().get(node)?.fenced;
      image.apply(record);
      if (node === undefined) return;
      const isFenced = image.brokers().get(node)?.fenced;
      const isNew = record.kind === "RegisterBrokerRecord";
      if (isFenced === wasFenced && !isNew) return;
      const away = isNew ? "starting" : "away";
      const is = isFenced === undefined ? "removed" : isFenced ? away : "serving";
      changes.push({ of, happening: { what: "node", node, is } });
    }
  }
}

/** Returns undefined if the leader, ISR and replicas are all unchanged. */
function diffOf(
  before: PartitionRegistration | undefined,
  after: PartitionRegistration | undefined,
): PartitionDiff | undefined {
  const diff: PartitionDiff = {
    leader: [before?.leader ?? null, after?.leader ?? null],
    inSync: [before?.isr ?? [], after?.isr ?? []],
    replicas: [before?.replicas ?? [], after?.replicas ?? []],
  };
  const isSame =
    diff.leader[0] === diff.leader[1] &&
    isEqual(diff.inSync[0], diff.inSync[1]) &&
    isEqual(diff.replicas[0], diff.replicas[1]);
  return isSame ? undefined : diff;
}

function isEqual(one: readonly number[], other: readonly number[]): boolean {
  return one.length === other.length && one.every((id, at) => id === other[at]);
}

const resources: Readonly<Record<number, SettingChanged["of"]>> = {
  [ResourceType.TOPIC]: "topic",
  [ResourceType.BROKER]: "broker",
  [ResourceType.GROUP]: "group",
};

function settingChanged(
  { resourceType, resourceName, name: key }: RecordOf<"ConfigRecord">,
  value: SettingChanged["value"],
): SettingChanged {
  const of = resources[resourceType] ?? "other";
  // An unknown key may be a plugin's secret.
  const definition = brokerDefinitionOf(key);
  const isSecret = of === "broker" && (definition === undefined || definition.type === "password");
  const shown = (text: string | null): string | null =>
    isSecret && text !== null ? "[hidden]" : text;
  return {
    what: "setting",
    of,
    name: resourceName,
    key,
    value: [shown(value[0]), shown(value[1])],
  };
}

function nodeOf({ kind, value }: MetadataRecord): number | undefined {
  switch (kind) {
    case "RegisterBrokerRecord":
    case "UnregisterBrokerRecord":
    case "BrokerRegistrationChangeRecord":
      return value.brokerId;
    case "FenceBrokerRecord":
    case "UnfenceBrokerRecord":
      return value.id;
    default:
      return undefined;
  }
}

/** Merges identical changes to a topic's partitions. Other events are unchanged. */
function grouped(changes: readonly Change[]): readonly Happening[] {
  const happenings: Happening[] = [];
  const diffs = new Map<string, { topic: string; diff: PartitionDiff; indexes: number[] }>();
  for (const each of changes) {
    if ("happening" in each) {
      happenings.push(each.happening);
      continue;
    }
    const { topic, index, diff } = each;
    const key = changes.length === 1 ? "" : JSON.stringify([topic, diff]);
    const known = diffs.get(key);
    if (known === undefined) diffs.set(key, { topic, diff, indexes: [index] });
    else known.indexes.push(index);
  }
  for (const { topic, diff, indexes } of diffs.values()) {
    const partitions = rangesOf(indexes.toSorted((a, b) => a - b));
    happenings.push({ what: "partitions", topic, partitions, ...diff });
  }
  return happenings;
}
