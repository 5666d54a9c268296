// Normalizes responses so that they can be compared. Ids, ports, paths, broker timestamps and error
// messages become placeholders. Unordered lists become maps, and record batches are decoded.

import {
  attributesOf,
  baseOffsetOf,
  baseSequenceOf,
  baseTimestampOf,
  batchSizeAt,
  codecOf,
  isCrcRight,
  lastOffsetDeltaOf,
  leaderEpochOf,
  maxTimestampOf,
  producerEpochOf,
  producerIdOf,
  recordCountOf,
  recordsOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import { zeroId } from "./scenario.ts";

export type Facts = {
  readonly api: string;
  readonly port: number;
  readonly dataDirectory: string;
  readonly clusterId: string;
  readonly nameById: ReadonlyMap<string, string>;
  /** Only names with this prefix are compared. "" compares all. */
  readonly onlyTopics: string;
  /** Prefixes of names to ignore. */
  readonly repeated: readonly string[];
  readonly nowMs: number;
  /** Placeholders for the member ids that the scenario has seen, in order of appearance. */
  readonly members: Map<string, string>;
};

type Rule = (value: unknown, facts: Facts) => unknown;

const hour = 3_600_000;

const time: Rule = (value, { nowMs }) =>
  Math.abs(Number(value) - nowMs) < hour ? "(now)" : Number(value);
const words: Rule = (value) => (value === null || value === "" ? value : "(words)");
const isSet = (name: string): Rule => {
  return (value) => (Number(value) > 0 ? name : value);
};
const known = (fact: (facts: Facts) => string | number, name: string): Rule => {
  return (value, facts) => (value === fact(facts) ? name : value);
};

/** Producer ids below this come from the broker. Scenarios make up larger ones. */
const GIVEN_PRODUCER_IDS_END = 7_000;
const producerId: Rule = (value) =>
  Number(value) > 0 && Number(value) < GIVEN_PRODUCER_IDS_END ? "(producer id)" : value;

/** The random part of a member id: a UUID after the client id, or the whole id. */
const random = /[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}|^[\w-]{22}$/;

const memberId: Rule = (value, { members }) => {
  const text = String(value);
  const [part] = random.exec(text) ?? [];
  if (part === undefined) return value;
  const name = members.get(part) ?? `(member ${members.size + 1})`;
  members.set(part, name);
  return text.replace(part, name);
};

/** A quota entity, whose components are unordered. */
const entity: Rule = (value) =>
  (value as readonly { entityType: string; entityName: string | null }[])
    .map(({ entityType, entityName }) => `${entityType}=${entityName}`)
    .sort()
    .join(" ");

/** Rounds a token's timestamps to hours, because the brokers get the request at different times. */
const hours: Rule = (value, { nowMs }) =>
  Number(value) > hour ? `(in ${Math.round((Number(value) - nowMs) / hour)} hours)` : value;
const isFull = (name: string): Rule => {
  return (value) => ((value as { length: number }).length > 0 ? name : "");
};
/** Nonces and salts are random. */
const authBytes: Rule = (value) =>
  new TextDecoder()
    .decode(value as Uint8Array)
    .replace(/^r=abc[^,]+,s=[^,]+/, "r=(nonce),s=(salt)");

const rules: Readonly<Record<string, Rule>> = {
  authBytes,
  hmac: isFull("(code)"),
  tokenId: isFull("(token)"),
  issueTimestampMs: hours,
  expiryTimestampMs: hours,
  maxTimestampMs: hours,
  issueTimestamp: hours,
  expiryTimestamp: hours,
  maxTimestamp: (value, facts) =>
    facts.api === "DescribeDelegationToken" ? hours(value, facts) : value,
  memberId,
  leader: memberId,
  errorMessage: words,
  batchIndexErrorMessage: words,
  documentation: (value) => (value === null || value === "" ? value : "(words)"),
  port: known(({ port }) => port, "(port)"),
  clusterId: known(({ clusterId }) => clusterId, "(cluster)"),
  logDir: known(({ dataDirectory }) => dataDirectory, "(directory)"),
  totalBytes: isSet("(bytes)"),
  usableBytes: isSet("(bytes)"),
  sessionId: isSet("(session)"),
  finalizedFeaturesEpoch: isSet("(epoch)"),
  producerId,
  throttleTimeMs: isSet("(pause)"),
  topicId: (value, { api, nameById }) => {
    if (value === zeroId) return "(no id)";
    // With validateOnly, the topic gets an id that's never used again.
    if (api === "CreateTopics") return "(id)";
    const name = nameById.get(String(value));
    return name === undefined ? value : `(id of ${name})`;
  },
  value: (value, { api, dataDirectory }) =>
    api === "DescribeConfigs" && typeof value === "string"
      ? value.replace(dataDirectory, "(directory)").replaceAll(/127\.0\.0\.1:\d+/g, "(address)")
      : value,
  replicaDirectoryId: (value) => (value === zeroId ? "(no id)" : "(id)"),
  logEndOffset: isSet("(offset)"),
  highWatermark: (value, { api }) =>
    api === "DescribeQuorum" && Number(value) > 0 ? "(offset)" : value,
  lastFetchTimestamp: time,
  lastCaughtUpTimestamp: time,
  partitions: (value, { api }) =>
    api === "DescribeTransactions"
      ? (value as number[]).toSorted((a, b) => a - b).join(" ")
      : value,
  timestamp: time,
  transactionStartTimeMs: time,
  logAppendTimeMs: time,
  lastTimestamp: time,
  entity,
  records: (value, facts) => (value instanceof Uint8Array ? batchesOf(value, facts) : value),
};

const aclKey = ["principal", "host", "operation", "permissionType"];

/** Unordered lists, with the fields that identify an element. */
const sets: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  Produce: { responses: ["name", "topicId"], partitionResponses: ["index"] },
  ApiVersions: {
    apiKeys: ["apiKey"],
    supportedFeatures: ["name"],
    finalizedFeatures: ["name"],
  },
  Metadata: { topics: ["name", "topicId"], partitions: ["partitionIndex"], brokers: ["nodeId"] },
  CreateTopics: { topics: ["name"], configs: ["name"] },
  DeleteTopics: { responses: ["name", "topicId"] },
  ListOffsets: { topics: ["name"], partitions: ["partitionIndex"] },
  CreatePartitions: { results: ["name"] },
  DeleteRecords: { topics: ["name"], partitions: ["partitionIndex"] },
  DescribeProducers: { activeProducers: ["producerId"] },
  ElectLeaders: { replicaElectionResults: ["topic"], partitionResult: ["partitionId"] },
  DescribeConfigs: { results: ["resourceType", "resourceName"], configs: ["name"] },
  AlterConfigs: { responses: ["resourceType", "resourceName"] },
  IncrementalAlterConfigs: { responses: ["resourceType", "resourceName"] },
  ListConfigResources: { configResources: ["resourceType", "resourceName"] },
  OffsetCommit: { topics: ["name", "topicId"], partitions: ["partitionIndex"] },
  OffsetFetch: {
    groups: ["groupId"],
    topics: ["name", "topicId"],
    partitions: ["partitionIndex"],
  },
  OffsetDelete: { topics: ["name"], partitions: ["partitionIndex"] },
  JoinGroup: { members: ["memberId"] },
  DescribeGroups: { groups: ["groupId"], members: ["memberId"] },
  ConsumerGroupDescribe: {
    groups: ["groupId"],
    members: ["memberId"],
    topicPartitions: ["topicName"],
  },
  ConsumerGroupHeartbeat: { topicPartitions: ["topicId"] },
  ListGroups: { groups: ["groupId"] },
  DeleteGroups: { results: ["groupId"] },
  DescribeAcls: { resources: ["resourceType", "patternType"], acls: aclKey },
  DeleteAcls: { matchingAcls: ["resourceType", "patternType", ...aclKey] },
  AddPartitionsToTxn: {
    resultsByTopicV3AndBelow: ["name"],
    topicResults: ["name"],
    resultsByPartition: ["partitionIndex"],
  },
  WriteTxnMarkers: { topics: ["name"], partitions: ["partitionIndex"] },
  DescribeDelegationToken: { tokens: ["principalName", "expiryTimestamp", "maxTimestamp"] },
  DescribeUserScramCredentials: { results: ["user"], credentialInfos: ["mechanism"] },
  AlterUserScramCredentials: { results: ["user"] },
  DescribeTransactions: { topics: ["topic"] },
  ListTransactions: { transactionStates: ["transactionalId"] },
  DescribeClientQuotas: { entries: ["entity"], values: ["key"] },
  AlterClientQuotas: { entries: ["entity"] },
  DescribeLogDirs: { topics: ["name"], partitions: ["partitionIndex"] },
};

/** An unordered list, keyed by the fields that identify an element. */
export class Members {
  readonly byKey: ReadonlyMap<string, unknown>;
  constructor(byKey: ReadonlyMap<string, unknown>) {
    this.byKey = byKey;
  }
}

export function normalised(value: unknown, facts: Facts, field = ""): unknown {
  const rule = rules[field];
  if (rule !== undefined) {
    const replaced = rule(value, facts);
    if (replaced !== value) return replaced;
  }
  if (Array.isArray(value)) return list(value, facts, field);
  if (value instanceof Uint8Array) return Buffer.from(value).toString("hex");
  if (typeof value === "bigint") {
    const number = Number(value);
    return Number.isSafeInteger(number) ? number : `${value}`;
  }
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).map(([name, each]) => [
    name,
    normalised(each, facts, name),
  ]);
  return Object.fromEntries(entries);
}

function isLookedAt(name: string, { onlyTopics, repeated }: Facts): boolean {
  return name.startsWith(onlyTopics) && !repeated.some((stem) => name.startsWith(stem));
}

function list(values: readonly unknown[], facts: Facts, field: string): unknown {
  if (facts.api === "Fetch" && field === "responses") return fetched(values as FetchTopics, facts);
  const keys = sets[facts.api]?.[field];
  if (keys === undefined) return values.map((each) => normalised(each, facts));
  const members = new Map<string, unknown>();
  for (const value of values) {
    const fields = value as Readonly<Record<string, unknown>>;
    const name =
      field === "topics"
        ? fields.name
        : field === "groups"
          ? fields.groupId
          : field === "transactionStates"
            ? fields.transactionalId
            : null;
    if (typeof name === "string" && !isLookedAt(name, facts)) continue;
    const kept = normalised(value, facts) as Readonly<Record<string, unknown>>;
    const key = keys.map((each) => String(kept[each])).join(" ");
    let unique = key;
    for (let number = 2; members.has(unique); number++) unique = `${key} (${number})`;
    members.set(unique, kept);
  }
  return new Members(members);
}

type FetchTopics = readonly {
  topic: string;
  topicId: string;
  partitions: readonly { partitionIndex: number }[];
}[];

/** Flattens the response, because Kafka lists failed partitions last and repeats their topic. */
function fetched(topics: FetchTopics, facts: Facts): Members {
  const members = new Map<string, unknown>();
  for (const { topic, topicId, partitions } of topics) {
    const id = String(normalised(topicId, facts, "topicId"));
    for (const partition of partitions) {
      const key = `${topic} ${id} ${partition.partitionIndex}`;
      const unique = members.has(key) ? `${key} (${members.size})` : key;
      members.set(unique, normalised(partition, facts));
    }
  }
  return new Members(members);
}

/** Decodes the batches, because compressed bytes can differ for the same records. */
function batchesOf(bytes: Uint8Array, facts: Facts): unknown {
  const batches: unknown[] = [];
  for (let at = 0; at < bytes.length;) {
    const size = batchSizeAt(bytes, at);
    if (size <= 0) {
      batches.push("(a part of a batch)");
      break;
    }
    batches.push(batchOf(bytes, at, facts));
    at += size;
  }
  return batches;
}

function batchOf(bytes: Uint8Array, at: number, facts: Facts): unknown {
  return {
    baseOffset: baseOffsetOf(bytes, at),
    leaderEpoch: leaderEpochOf(bytes, at),
    crc: isCrcRight(bytes, at) ? "right" : "wrong",
    attributes: attributesOf(bytes, at),
    codec: codecOf(bytes, at),
    lastOffsetDelta: lastOffsetDeltaOf(bytes, at),
    baseTimestamp: time(baseTimestampOf(bytes, at), facts),
    maxTimestamp: time(maxTimestampOf(bytes, at), facts),
    producerId: producerId(producerIdOf(bytes, at), facts),
    producerEpoch: producerEpochOf(bytes, at),
    baseSequence: baseSequenceOf(bytes, at),
    count: recordCountOf(bytes, at),
    records: Array.from(recordsOf(bytes, at), (record) =>
      normalised({ ...record, timestamp: time(record.timestamp, facts) }, facts),
    ),
  };
}
