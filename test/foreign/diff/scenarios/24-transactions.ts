// The transaction coordinator's APIs: initializing producers, adding partitions and ending
// transactions, including out of order and with the wrong producer id or epoch.

import type { ApiScenarios, Body, Scenario, Step } from "../scenario.ts";
import { kept } from "../scenario.ts";

const id = "~t";
const unknownProducer: Body = { producerId: 1_000_000, producerEpoch: 0 };
const producer: Body = { producerId: kept("id"), producerEpoch: kept("epoch") };
const other: Body = { producerId: kept("id", 1), producerEpoch: kept("epoch") };
const older: Body = { producerId: kept("id"), producerEpoch: kept("epoch", -1) };
const newer: Body = { producerId: kept("id"), producerEpoch: kept("epoch", 1) };

const keep = { id: "producerId", epoch: "producerEpoch" };
const asking = (more: Body = {}): Body => ({
  transactionalId: id,
  transactionTimeoutMs: 600_000,
  ...more,
});
const init: Step = { api: "InitProducerId", body: asking(), keep };

type Topics = Readonly<Record<string, readonly number[]>>;

/** Builds a body that works for every version. */
function adding(who: Body, topics: Topics = { "~a": [0] }, more: Body = {}): Step {
  const { producerId, producerEpoch } = who;
  const { transactionalId = id, ...rest } = more;
  const named = Object.entries(topics).map(([name, partitions]) => ({ name, partitions }));
  return {
    api: "AddPartitionsToTxn",
    body: {
      transactions: [{ transactionalId, producerId, producerEpoch, topics: named, ...rest }],
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: named,
    },
  };
}
const old = (step: Step): Step => ({ ...step, version: 3 });

function ending(who: Body, committed: boolean, more: Body = {}): Step {
  return { api: "EndTxn", body: { transactionalId: id, ...who, committed, ...more } };
}
const ended = (who: Body, committed: boolean): Step => ({ ...ending(who, committed), keep });
const describe: Step = { api: "DescribeTransactions", body: { transactionalIds: [id] } };
const topics = { a: { partitions: 3 } };

/** Runs the step with the scenario's own API and version. */
function own({ api: _, ...step }: Step): Step {
  return step;
}

const addPartitions: readonly Scenario[] = [
  {
    name: "one after another",
    topics,
    steps: [
      init,
      own(adding(producer)),
      own(adding(producer)),
      own(adding(producer, { "~a": [2, 1, 1] })),
      describe,
      own(adding(producer, {})),
    ],
  },
  {
    name: "wrong producer id or epoch",
    topics,
    steps: [
      own(adding(unknownProducer)),
      init,
      ...[other, older, newer, unknownProducer].map((who) => own(adding(who))),
      own(adding(producer, undefined, { transactionalId: "" })),
      own(adding(producer, undefined, { transactionalId: "~never" })),
      describe,
    ],
  },
  {
    name: "unknown topics and partitions",
    topics,
    steps: [
      init,
      own(adding(producer, { "~a": [0, 3] })),
      own(adding(producer, { "~a": [0], "~none": [0] })),
      own(adding(producer, { "~a": [-1] })),
      own(adding(producer, { "~a": [0], __consumer_offsets: [0] })),
      describe,
    ],
  },
  {
    name: "verifyOnly",
    versions: [4, 5],
    topics,
    steps: [
      own(adding(unknownProducer, undefined, { verifyOnly: true })),
      init,
      own(adding(producer, undefined, { verifyOnly: true })),
      own(adding(producer)),
      own(adding(producer, { "~a": [0, 1] }, { verifyOnly: true })),
      ...[other, older, newer].map((who) => own(adding(who, undefined, { verifyOnly: true }))),
      own(adding(producer, { "~a": [7] }, { verifyOnly: true })),
      describe,
    ],
  },
  {
    name: "after the transaction ends",
    topics,
    steps: [init, old(adding(producer)), ending(producer, true), own(adding(producer))],
  },
];

const addOffsets = (who: Body, more: Body = {}): Step => ({
  body: { transactionalId: id, groupId: "~g", ...who, ...more },
});

const addOffsetsToTxn: readonly Scenario[] = [
  {
    name: "valid and invalid requests",
    steps: [
      addOffsets(unknownProducer),
      init,
      addOffsets(producer),
      addOffsets(producer, { groupId: "" }),
      ...[other, older, newer].map((who) => addOffsets(who)),
      addOffsets(producer, { transactionalId: "" }),
      ended(producer, false),
      describe,
    ],
  },
];

const both = [true, false];
/** Before version 5, EndTxn doesn't bump the epoch. */
const first: readonly Scenario[] = [
  ...both.map((committed): Scenario => ({
    name: `transactions v1: ${committed ? "commit" : "abort"}`,
    versions: [0, 4],
    topics,
    steps: [
      own(ending(unknownProducer, committed)),
      init,
      ...both.map((each) => own(ending(producer, each))),
      old(adding(producer, { "~a": [0, 2] })),
      ...[other, older, newer].map((who) => own(ending(who, committed))),
      own(ending(producer, committed)),
      describe,
      ...both.map((each) => own(ending(producer, each))),
      old(adding(producer)),
      own(ending(producer, !committed)),
      describe,
    ],
  })),
];

const second: readonly Scenario[] = [
  ...both.map((committed): Scenario => ({
    name: `transactions v2: ${committed ? "commit" : "abort"}`,
    versions: [5, 5],
    topics,
    steps: [
      own(ending(unknownProducer, committed)),
      init,
      own(ending(producer, true)),
      { ...own(ending(producer, false)), keep },
      describe,
      old(adding(producer, { "~a": [0, 2] })),
      ...[other, older, newer].map((who) => own(ending(who, committed))),
      own(ending(producer, committed)),
      describe,
      // Retry, as if the response had been lost.
      ...both.map((each) => own(ending(producer, each))),
      own(ending(newer, true)),
      own(ending(newer, false)),
      describe,
    ],
  })),
  {
    name: "without a transactional id",
    steps: [own(ending(unknownProducer, true, { transactionalId: "" }))],
  },
];

const again = (who: Body): Step => ({ body: asking(who) });

export const transactionalInit: readonly Scenario[] = [
  {
    name: "transactional: repeated initialization",
    steps: [{ body: asking(), keep }, again({}), { body: asking(), keep }, describe],
  },
  {
    name: "transactional: with an existing id and epoch",
    versions: [3, 5],
    steps: [
      again(unknownProducer),
      { body: asking(), keep },
      again(other),
      again(newer),
      again(older),
      // The first request bumps the epoch. Its retry gets the same response.
      ...[producer, producer, newer, producer].map(again),
      describe,
    ],
  },
  {
    name: "transactional: during a transaction",
    topics,
    steps: [
      { body: asking(), keep },
      old(adding(producer)),
      { ...again({}), settles: true },
      describe,
      { body: asking(), keep },
      old(adding(older)),
      describe,
    ],
  },
  {
    name: "transactional: ids of any length",
    steps: ["x".repeat(10_240), "ä", " ", "a/b"].map((transactionalId) =>
      again({ transactionalId }),
    ),
  },
];

const list = (body: Body): Step => ({ body, ownTopicsOnly: true });

export const transactionScenarios: readonly ApiScenarios[] = [
  { api: "AddPartitionsToTxn", scenarios: addPartitions },
  { api: "AddOffsetsToTxn", scenarios: addOffsetsToTxn },
  { api: "EndTxn", scenarios: [...first, ...second] },
  {
    api: "DescribeTransactions",
    scenarios: [
      {
        name: "known, unknown and empty ids",
        topics,
        steps: [
          init,
          adding(producer, { "~a": [1] }),
          { body: { transactionalIds: [id, "~none", "", id] } },
          { body: { transactionalIds: [] } },
        ],
      },
    ],
  },
  {
    api: "ListTransactions",
    scenarios: [
      {
        name: "with filters",
        topics,
        steps: [
          init,
          list({}),
          list({ stateFilters: ["Empty"] }),
          list({ stateFilters: ["Ongoing", "nope"] }),
          adding(producer),
          list({ stateFilters: ["Ongoing"] }),
          list({ producerIdFilters: [kept("id")] }),
          list({ producerIdFilters: [kept("id", 100_000)] }),
        ],
      },
      {
        name: "by duration",
        versions: [1, 2],
        topics,
        steps: [
          init,
          adding(producer),
          ...[0, -1, 600_000].map((durationFilter) => list({ durationFilter })),
        ],
      },
      {
        name: "by id pattern",
        versions: [2, 2],
        topics,
        steps: [
          init,
          ...[".*-t", "t", ".*", "", "(?i).*-T", "("].map((transactionalIdPattern) =>
            list({ transactionalIdPattern }),
          ),
        ],
      },
    ],
  },
];
