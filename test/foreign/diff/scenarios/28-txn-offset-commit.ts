// TxnOffsetCommit: group offsets before and after the transaction ends, and which producers and
// members may commit them.

import type { ApiScenarios, Body, Scenario, Step } from "../scenario.ts";
import { kept } from "../scenario.ts";
import { describeGroup, generation, leaving, stable, suiteOf } from "./groups/steps.ts";

const topics = { a: { partitions: 3 } };
const id = "~t";
const ALONE = "AAAAAAAAAAAAAAAAAAAAAQ";
const producer: Body = { producerId: kept("id"), producerEpoch: kept("epoch") };
const other: Body = { producerId: kept("id", 1), producerEpoch: kept("epoch") };
const older: Body = { producerId: kept("id"), producerEpoch: kept("epoch", -1) };
const newer: Body = { producerId: kept("id"), producerEpoch: kept("epoch", 1) };
const keep = { id: "producerId", epoch: "producerEpoch" };

const init: Step = {
  api: "InitProducerId",
  body: { transactionalId: id, transactionTimeoutMs: 600_000 },
  keep,
};
/** Required before version 5, and harmless in version 5. */
const add: Step = {
  api: "AddOffsetsToTxn",
  body: { transactionalId: id, groupId: "~g", ...producer },
};
const end = (committed: boolean): Step => ({
  ...{ api: "EndTxn", version: 4, settles: true },
  body: { transactionalId: id, ...producer, committed },
});

type Place = readonly [partitionIndex: number, committedOffset: number, metadata?: string | null];

const at = (name: string, ...places: readonly Place[]): Body => ({
  topics: [
    {
      name,
      partitions: places.map(([partitionIndex, committedOffset, committedMetadata = ""]) => ({
        ...{ partitionIndex, committedOffset, committedMetadata },
      })),
    },
  ],
});
const commit = (body: Body, who: Body = producer): Step => ({
  api: "TxnOffsetCommit",
  body: { transactionalId: id, groupId: "~g", ...who, ...body },
});
const plain = (partitionIndex: number, committedOffset: number): Step => ({
  api: "OffsetCommit",
  version: 8,
  body: { groupId: "~g", ...at("~a", [partitionIndex, committedOffset]) },
});
const look = (requireStable: boolean): Step => ({
  ...{ api: "OffsetFetch", version: 9 },
  body: {
    groups: [{ groupId: "~g", topics: [{ name: "~a", partitionIndexes: [0, 1, 2] }] }],
    requireStable,
  },
});
const lookAtAll: Step = {
  ...{ api: "OffsetFetch", version: 9 },
  body: { groups: [{ groupId: "~g", topics: null }], requireStable: true },
};
const looks = [look(false), look(true), lookAtAll];

const scenarios: readonly Scenario[] = [
  ...[true, false].map((committed): Scenario => ({
    name: committed ? "committed" : "aborted",
    topics,
    steps: [
      plain(0, 1),
      init,
      add,
      commit(at("~a", [0, 5], [1, 6, null])),
      commit(at("~a", [0, 7, "m"])),
      ...looks,
      describeGroup,
      end(committed),
      ...looks,
    ],
  })),
  {
    name: "mixed with plain commits",
    topics,
    steps: [
      init,
      add,
      commit(at("~a", [0, 5], [1, 5])),
      plain(0, 3),
      ...looks,
      end(true),
      ...looks,
    ],
  },
  {
    name: "wrong producer id or epoch",
    topics,
    steps: [
      commit(at("~a", [0, 5]), { producerId: 1_000_000, producerEpoch: 0 }),
      init,
      add,
      ...[other, older, newer].map((who) => commit(at("~a", [0, 5]), who)),
      commit({ ...at("~a", [0, 5]), transactionalId: "~never" }),
      look(true),
    ],
  },
  {
    name: "without AddOffsetsToTxn",
    topics,
    steps: [init, commit(at("~a", [0, 5])), look(true), end(true), look(true)],
  },
  {
    name: "unknown topics and partitions",
    topics,
    steps: [
      init,
      add,
      commit(at("~a", [0, 1], [3, 1], [-1, 1])),
      commit(at("~none", [0, 1])),
      commit(at("", [0, 1])),
      commit(at("~a", [1, 1, "m".repeat(4_097)], [2, 1])),
      commit(at("~a")),
      commit({ topics: [] }),
      commit({ ...at("~a", [0, 1]), groupId: "" }),
      ...looks,
    ],
  },
  {
    name: "members",
    versions: [3, 5],
    topics,
    steps: [
      init,
      add,
      commit({ ...at("~a", [0, 1]), generationId: 0, memberId: "nobody" }),
      ...stable(),
      ...[0, 1, -1].map((plus) =>
        commit({ ...at("~a", [0, 1]), generationId: generation(plus), memberId: kept("a") }),
      ),
      commit({ ...at("~a", [0, 2]), generationId: generation(), memberId: "nobody" }),
      commit({ ...at("~a", [0, 2]), generationId: generation(), memberId: "" }),
      commit({ ...at("~a", [0, 2]), generationId: -1, memberId: kept("a") }),
      commit({ ...at("~a", [0, 2]), groupInstanceId: "nobody" }),
      commit(at("~a", [0, 3])),
      leaving("a"),
      commit({ ...at("~a", [0, 4]), generationId: generation(), memberId: kept("a") }),
      end(true),
      ...looks,
    ],
  },
  {
    name: "members of a consumer group",
    versions: [3, 5],
    topics,
    steps: [
      init,
      add,
      {
        api: "ConsumerGroupHeartbeat",
        body: {
          ...{ groupId: "~g", memberId: ALONE, memberEpoch: 0, rebalanceTimeoutMs: 5_000 },
          ...{ subscribedTopicNames: ["~a"], topicPartitions: [] },
        },
        keep: { generation: "memberEpoch" },
      },
      ...[0, 1, -1].map((plus) =>
        commit({ ...at("~a", [0, 1]), generationId: generation(plus), memberId: ALONE }),
      ),
      commit({ ...at("~a", [0, 2]), generationId: generation(), memberId: "nobody" }),
      commit({ ...at("~a", [0, 2]), generationId: -1, memberId: ALONE }),
      commit({ ...at("~a", [0, 2]), groupInstanceId: "nobody" }),
      commit(at("~a", [0, 3])),
      ...looks,
    ],
  },
  {
    name: "deleted before the transaction ends",
    topics,
    steps: [
      plain(2, 1),
      init,
      add,
      commit(at("~a", [0, 5], [1, 5])),
      {
        api: "OffsetDelete",
        body: { groupId: "~g", topics: [{ name: "~a", partitions: [{ partitionIndex: 0 }] }] },
      },
      ...looks,
      { api: "DeleteGroups", body: { groupsNames: ["~g"] } },
      ...looks,
      end(true),
      ...looks,
    ],
  },
];

export const txnOffsetCommitScenarios: ApiScenarios = suiteOf("TxnOffsetCommit", scenarios);
