// Validates the admin client's arguments before anything is sent. Otherwise a misspelled option
// would be ignored, and the call would change the cluster in an unintended way.

import { happenings } from "../../../../protocol/src/kafka/history-event.ts";
import type { Rule, Rules } from "../api/given-options.ts";
import {
  aFlag,
  anObject,
  anOffset,
  aText,
  checkEntry,
  checkGiven,
  entriesOf,
  leftOut,
  listOf,
  namesOf,
  needed,
  oneOf,
  orNull,
  slipFor,
} from "../api/given-options.ts";
import type { AclFilter } from "./acls.ts";
import { upgradeTypes } from "./cluster-state.ts";
import { ConfigResourceType } from "./configs.ts";
import { specialTimes } from "./offsets.ts";

const aWhole: Rule = { wanted: "a whole number", fits: Number.isInteger };
const name = needed(aText);
const whole = needed(aWhole);
const texts = namesOf(aText);
const wholes = listOf(aWhole);
const list = (rules: Rules): Rule => needed(entriesOf(rules));

const validating = { validateOnly: aFlag, dryRun: slipFor("validateOnly") };
const noTrial = leftOut("this method always makes the change");
const notValidating = { validateOnly: noTrial, dryRun: noTrial };
const inEachTopic = leftOut("set it on each topic");

const place = { topic: name, partition: whole };
const offsets = list({ partition: whole, offset: needed(anOffset) });
const configEntry = { name, value: needed(orNull(aText)) };
const voter = { nodeId: whole, directoryId: name };
const scramUser = { user: name, mechanism: needed(oneOf("SCRAM-SHA-256", "SCRAM-SHA-512")) };
const timeNames = oneOf(...Object.keys(specialTimes));
const aTime: Rule = {
  wanted: `milliseconds since 1970, or ${timeNames.wanted}`,
  fits: (value) => aWhole.fits(value) || timeNames.fits(value),
};

const newTopic = {
  topic: name,
  numPartitions: aWhole,
  replicationFactor: aWhole,
  replicaAssignment: entriesOf({ partition: whole, replicas: needed(wholes) }),
  configEntries: entriesOf(configEntry),
  partitions: slipFor("numPartitions"),
  partitionCount: slipFor("numPartitions"),
  replicas: slipFor("replicationFactor"),
  configs: slipFor("configEntries"),
};

const aclFilter = {
  resourceType: orNull(aWhole),
  resourceName: orNull(aText),
  resourcePatternType: orNull(aWhole),
  principal: orNull(aText),
  host: orNull(aText),
  operation: orNull(aWhole),
  permissionType: orNull(aWhole),
};
const aclEntry = {
  resourceType: whole,
  resourceName: name,
  resourcePatternType: whole,
  principal: name,
  host: name,
  operation: whole,
  permissionType: whole,
};

/** Rules by method. Positional arguments use their parameter names. */
const rules = {
  createTopics: {
    topics: list(newTopic),
    ...validating,
    numPartitions: inEachTopic,
    replicationFactor: inEachTopic,
    configEntries: inEachTopic,
  },
  deleteTopics: { topics: needed(texts), ...notValidating },
  createPartitions: {
    topicPartitions: list({ topic: name, count: whole, assignments: listOf(wholes) }),
    ...validating,
  },
  fetchTopicMetadata: { topics: texts },
  fetchTopicOffsets: { topic: name },
  fetchTopicOffsetsByTimestamp: { topic: name, timestamp: aTime },
  deleteTopicRecords: { topic: name, partitions: offsets, ...notValidating },
  describeGroups: { groupIds: needed(texts) },
  deleteGroups: { groupIds: needed(texts) },
  fetchOffsets: { groupId: name, topics: texts },
  setOffsets: { groupId: name, topic: name, partitions: offsets, ...notValidating },
  resetOffsets: {
    groupId: name,
    topic: name,
    earliest: aFlag,
    fromBeginning: slipFor("earliest"),
    partitions: leftOut("use setOffsets for single partitions"),
    ...notValidating,
  },
  describeConfigs: {
    resources: list({ type: whole, name, configNames: texts }),
    includeSynonyms: aFlag,
  },
  alterConfigs: {
    resources: list({ type: whole, name, configEntries: list(configEntry) }),
    ...validating,
  },
  createAcls: { acl: list(aclEntry), ...notValidating },
  describeAcls: aclFilter,
  deleteAcls: { filters: list({}), ...notValidating },
  alterPartitionReassignments: {
    topics: list({
      topic: name,
      partitionAssignment: list({ partition: whole, replicas: needed(orNull(wholes)) }),
    }),
    ...notValidating,
  },
  listPartitionReassignments: { topics: entriesOf({ topic: name, partitions: needed(wholes) }) },
  addVoter: { ...voter, listeners: list({ name, host: name, port: whole }) },
  removeVoter: voter,
  updateFeatures: {
    updates: list({ feature: name, level: whole, type: oneOf(...Object.keys(upgradeTypes)) }),
    ...validating,
  },
  withTimeout: {
    timeoutMs: needed({
      wanted: "a positive number",
      fits: (ms) => typeof ms === "number" && ms > 0,
    }),
  },
  pingBroker: { nodeId: whole },
  describeResourceConfigs: {
    resources: list({ type: needed(oneOf(...Object.keys(ConfigResourceType))), name, keys: texts }),
    includeSynonyms: aFlag,
    includeDocumentation: aFlag,
  },
  unregisterBroker: { nodeId: whole },
  describeLogDirs: { brokers: wholes, topics: texts },
  alterReplicaLogDirs: { nodeId: whole, moves: list({ ...place, path: name }) },
  listOffsets: { wanted: list({ ...place, at: needed(aTime) }), readCommitted: aFlag },
  electLeaders: { type: needed(oneOf("preferred", "unclean")), partitions: entriesOf(place) },
  describeHistory: {
    fromMs: aWhole,
    toMs: aWhole,
    topic: aText,
    group: aText,
    node: aWhole,
    limit: aWhole,
    curves: oneOf("hour", "day"),
    kinds: listOf(oneOf(...Object.keys(happenings))),
    total: aFlag,
    assignment: aFlag,
    clock: aFlag,
  },
  describeTopics: { topics: texts },
  fetchGroupOffsets: { groupIds: needed(texts) },
  describeGroupProgress: { groupIds: needed(texts) },
  setGroupOffsets: { groupId: name, offsets: list({ ...place, offset: needed(anOffset) }) },
  deleteOffsets: { groupId: name, partitions: list(place) },
  describeShareOffsets: { groupId: name },
  setShareOffsets: { groupId: name, offsets: list({ ...place, offset: needed(anOffset) }) },
  deleteShareOffsets: { groupId: name, topics: needed(texts) },
  listTransactions: {
    states: texts,
    producerIds: listOf(anOffset),
    longerThanMs: aWhole,
    longerThan: slipFor("longerThanMs"),
    idPattern: aText,
  },
  describeTransactions: { transactionalIds: needed(texts) },
  describeProducers: { partitions: list(place) },
  findHangingTransactions: { partitions: list(place) },
  abortTransaction: {
    ...place,
    producerId: needed(anOffset),
    producerEpoch: whole,
    coordinatorEpoch: whole,
  },
  describeScramUsers: { users: texts },
  alterScramUsers: {
    upsertions: entriesOf({ ...scramUser, password: name, iterations: aWhole }),
    deletions: entriesOf(scramUser),
    ...notValidating,
  },
  describeQuotas: { strict: aFlag },
  alterQuotas: {
    changes: list({ entity: needed(anObject), values: needed(anObject) }),
    ...validating,
  },
  createDelegationToken: { owner: aText, renewers: texts, lifetimeMs: aWhole },
  describeDelegationTokens: { owners: texts },
} satisfies Readonly<Record<string, Rules>>;

/** Throws a `TypeError` that names the method and the argument. */
export function checkArguments(method: keyof typeof rules, given: unknown): void {
  checkEntry(method, given, rules[method]);
}

/**
 * Rejects every unknown name, because ignoring one would make the filter delete more ACLs than
 * intended.
 */
export function checkDeleteFilters(filters: readonly AclFilter[]): void {
  const isComplete = (filter: AclFilter): boolean =>
    Object.keys(aclFilter).every((each) => each in filter);
  filters.forEach((filter, at) => {
    const check = isComplete(filter) ? checkEntry : checkGiven;
    check(`deleteAcls: filters[${at}]`, filter, aclFilter);
  });
}
