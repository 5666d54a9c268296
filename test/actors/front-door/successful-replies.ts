// Successful replies from the partitions, coordinators, controller and broker behind a front door.

import { fetched, produced, topicId } from "./test-door.ts";
import type { TestDoor } from "./test-door.ts";

// Messages lose their types on the way to a puppet.
// eslint-disable-next-line typescript/no-explicit-any
type Args = any;

const errorCode = 0;
const fine = { errorCode, errorMessage: null };
const noBytes = new Uint8Array(0);

/** Replies of a node whose two groups and two topics are named `names`. */
function repliesOf(names: readonly string[]): Readonly<Record<string, (args: Args) => unknown>> {
  const assigned = names.map((name) => ({ topicId: topicId(name), partitions: [0] }));
  const consumer = { memberId: "m", instanceId: null, rackId: null, memberEpoch: 1 };
  const committed = { partitionIndex: 0, offset: 3n, leaderEpoch: 0, metadata: "", errorCode };
  const perTopic = ({ topics }: Args) => ({
    results: topics.map(({ name, topicId: id = topicId(name) }: Args) => ({
      ...{ name, topicId: id, partitionCount: 1, replicationFactor: 1 },
      ...fine,
    })),
  });
  const perPartition = ({ topics }: Args) => ({
    errorCodes: topics.flatMap(({ partitions }: Args) => partitions.map(() => errorCode)),
  });
  const perResource = ({ resources }: Args) => ({
    results: resources.map(({ resource }: Args) => ({ resource, ...fine })),
  });
  return {
    produce: () => produced(),
    fetch: () => fetched(),
    listOffset: () => ({ errorCode, timestamp: -1, offset: 3, leaderEpoch: 0 }),
    offsetForLeaderEpoch: () => ({ errorCode, leaderEpoch: 0, endOffset: 3 }),
    deleteRecords: () => ({ errorCode, lowWatermark: 1 }),
    describeProducers: () => ({ errorCode, producers: [] }),
    writeMarkers: ({ partitions }) => ({ errorCodes: partitions.map(() => errorCode) }),
    describeLog: () => ({ errorCode, logDirectory: "/data", sizeBytes: 1, offsetLag: 0 }),
    describeLogDirectories: () => ({
      directories: [{ path: "/data", failed: false, totalBytes: 9, freeBytes: 8 }],
    }),
    blockedDirectories: () => [],
    createTopics: perTopic,
    deleteTopics: perTopic,
    createPartitions: perTopic,
    replaceConfigs: perResource,
    changeConfigs: perResource,
    electLeaders: () => ({ results: [{ name: "a", partitions: [{ partitionId: 0, ...fine }] }] }),
    reassignPartitions: () => ({ results: [{ name: "a", partitions: [{ index: 0, ...fine }] }] }),
    describeQuorum: () => ({
      ...{ leaderId: 1, leaderSinceMs: 0, term: 1, highWatermark: 1 },
      ...{ voters: [], observers: [] },
    }),
    updateFeatures: () => fine,
    unregisterBroker: () => fine,
    changeVoters: () => ({ result: "done" }),
    allocateProducerIds: () => ({ errorCode, firstProducerId: 0, count: 1000 }),
    ...transactionRepliesOf(names),
    joinGroup: ({ memberId }) => ({
      ...{ errorCode, generationId: 1, protocolType: "consumer", protocolName: "range" },
      ...{ leader: "m", skipAssignment: false, memberId, members: [] },
    }),
    syncGroup: () => ({
      ...{ errorCode, protocolType: "consumer", protocolName: "range", assignment: noBytes },
    }),
    heartbeat: () => ({ errorCode }),
    leaveGroup: () => ({ members: [] }),
    describeGroup: () => ({
      ...{ state: "Empty", protocolType: "consumer", protocolName: "range", members: [] },
    }),
    listGroups: () => ({
      errorCode,
      groups: names.map((groupId) => ({
        ...{ groupId, state: "Empty", protocolType: "consumer", groupType: "classic" },
      })),
    }),
    alterScramUsers: ({ upsertions }) => ({
      results: upsertions.map(({ name: user }: Args) => ({ user, errorCode, errorMessage: null })),
    }),
    alterClientQuotas: ({ alterations }) => ({
      results: alterations.map(() => ({ errorCode, errorMessage: null })),
    }),
    createToken: () => ({ ...fine, tokenId: "t", issuedMs: 0, expiresMs: 1, endsMs: 1 }),
    deleteGroup: () => ({ errorCode }),
    consumerHeartbeat: () => ({
      ...{ errorCode, errorMessage: null, memberId: "m", memberEpoch: 1 },
      ...{ heartbeatIntervalMs: 1000, assignment: null },
    }),
    // The second group reads the second topic.
    describeConsumerGroup: ({ groupId }) => ({
      ...{ state: "Stable", groupEpoch: 1, assignmentEpoch: 1, assignorName: "uniform" },
      members: [
        {
          ...consumer,
          ...{ clientId: "c", clientHost: "/h", subscribedTopicNames: [], isClassic: false },
          ...{ subscribedTopicRegex: "", target: [], assigned: [assigned[names.indexOf(groupId)]] },
        },
      ],
    }),
    commitOffsets: perPartition,
    commitInTransaction: perPartition,
    deleteOffsets: perPartition,
    fetchOffsets: ({ topics }) => ({
      topics: (topics ?? names.map((name) => ({ name }))).map(({ name }: Args) => ({
        name,
        partitions: [committed],
      })),
    }),
  };
}

/** Replies for two transactional ids named `names`, each writing to both topics. */
function transactionRepliesOf(names: readonly string[]) {
  return {
    initProducerId: () => ({ errorCode, producerId: 1, producerEpoch: 0 }),
    addPartitions: ({ partitions }: Args) => ({ errorCodes: partitions.map(() => errorCode) }),
    endTransaction: () => ({ errorCode, producerId: 1, producerEpoch: 1 }),
    describeTransaction: () => ({
      errorCode,
      state: {
        ...{ status: "Ongoing", producerId: 1, producerEpoch: 0, timeoutMs: 1000, startedMs: 0 },
        topics: names.map((topic) => ({ topic, partitionIds: [0] })),
      },
    }),
    listTransactions: () => ({
      errorCode,
      transactions: names.map((transactionalId) => ({
        ...{ transactionalId, producerId: 1, status: "Ongoing" },
      })),
    }),
  };
}

/** Answers the front door's calls until there are none left, and returns them in order. */
export function replyToAll(door: TestDoor, names: readonly string[]): readonly unknown[] {
  const replies = repliesOf(names);
  const asked: unknown[] = [];
  for (;;) {
    const next = door.harness.heard.find(({ replyTo, answered }) => replyTo && !answered);
    if (next === undefined) return asked;
    const reply = replies[next.message];
    if (reply === undefined) throw new Error(`no reply is defined for ${next.message}`);
    asked.push([next.who, next.message, next.args]);
    door.answer(next.message, reply(next.args));
  }
}
