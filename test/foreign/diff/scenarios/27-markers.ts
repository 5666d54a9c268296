// Transactions at the partition: which batches are accepted, what read_committed consumers get, and
// how WriteTxnMarkers ends a transaction without its coordinator.

import { batch, three } from "../batches.ts";
import type { ApiScenarios, Body, Make, Scenario, Step } from "../scenario.ts";
import { kept } from "../scenario.ts";

const id = "~t";
const keep = { id: "producerId", epoch: "producerEpoch" };
const init: Step = {
  api: "InitProducerId",
  body: { transactionalId: id, transactionTimeoutMs: 600_000 },
  keep,
};

type Changes = {
  readonly id?: number;
  readonly epoch?: number;
  readonly transactional?: boolean;
  readonly control?: boolean;
};

/** A batch of three records from the producer, starting at `baseSequence`. */
const records =
  (baseSequence: number, { id: plus = 0, epoch = 0, ...rest }: Changes = {}): Make =>
  (value) =>
    batch(three, {
      producerId: value("id") + plus,
      producerEpoch: value("epoch") + epoch,
      baseSequence,
      transactional: true,
      ...rest,
    });

function send(made: readonly unknown[], transactionalId: string | null = id): Body {
  const partitionData = made.map((each, index) => ({ index, records: each }));
  const topicData = [{ name: "~a", topicId: "#~a", partitionData }];
  return { acks: -1, timeoutMs: 10_000, transactionalId, topicData };
}
const sent = (...made: readonly unknown[]): Step => ({ body: send(made) });

function add(partitions: readonly number[] = [0]): Step {
  const body = {
    v3AndBelowTransactionalId: id,
    v3AndBelowProducerId: kept("id"),
    v3AndBelowProducerEpoch: kept("epoch"),
    v3AndBelowTopics: [{ name: "~a", partitions }],
  };
  return { api: "AddPartitionsToTxn", version: 3, body };
}

function end(committed: boolean, version = 5): Step {
  const producer = { producerId: kept("id"), producerEpoch: kept("epoch") };
  const body = { transactionalId: id, ...producer, committed };
  // Before version 5, the producer keeps its id and epoch.
  return { api: "EndTxn", version, body, ...(version >= 5 && { keep }) };
}

const looks: readonly Step[] = [0, 1].map((isolationLevel) => ({
  api: "Fetch",
  body: {
    ...{ maxWaitMs: 0, minBytes: 0, isolationLevel },
    topics: [
      {
        ...{ topic: "~a", topicId: "#~a" },
        partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }],
      },
    ],
  },
}));
const producers: Step = {
  api: "DescribeProducers",
  body: { topics: [{ name: "~a", partitionIndexes: [0] }] },
};
const latest = (isolationLevel: number): Step => ({
  api: "ListOffsets",
  body: {
    ...{ replicaId: -1, timeoutMs: 5_000, isolationLevel },
    topics: [{ name: "~a", partitions: [{ partitionIndex: 0, timestamp: -1 }] }],
  },
});

const topics = { a: { partitions: 2 } };

/** These scenarios run as part of the Produce suite. */
export const inTransactions: readonly Scenario[] = [
  {
    name: "in a transaction",
    topics,
    steps: [
      ...[init, add(), sent(records(0)), sent(records(3)), sent(records(0)), sent(records(9))],
      sent(records(6, { transactional: false })),
      sent(records(6, { control: true })),
      ...[...looks, latest(0), latest(1), producers, end(true, 4), ...looks, producers],
      // The partition hasn't been added to the next transaction yet.
      sent(records(6)),
      ...[add(), sent(records(6)), end(false, 4), ...looks],
    ],
  },
  {
    name: "in a transaction that doesn't include the partition",
    versions: [3, 11],
    topics,
    steps: [init, sent(records(0)), add([1]), sent(records(0)), ...looks],
  },
  {
    name: "in transactions that add partitions implicitly",
    versions: [12, 13],
    topics,
    steps: [
      ...[init, sent(records(0)), sent(records(3)), end(true), sent(records(3)), sent(records(0))],
      ...[sent(records(3, { epoch: -1 })), end(false), ...looks, producers],
    ],
  },
  {
    name: "in a transaction, with the wrong producer id or epoch",
    topics,
    steps: [
      ...[init, add()],
      ...[{ epoch: 1 }, { epoch: -1 }, { id: 1 }].map((who) => sent(records(0, who))),
      { body: send([records(0)], "~other") },
      { body: send([records(0)], null) },
      { body: send([records(0)], "") },
      ...looks,
    ],
  },
  {
    name: "in transactions of two producers at once",
    topics,
    steps: [
      ...[init, add([0, 1]), sent(records(0), records(0, { id: 1 }))],
      sent(records(0), records(0, { epoch: 1 })),
      sent(records(0), batch()),
      { body: send([records(3), batch()], null) },
      ...looks,
    ],
  },
];

type Marker = {
  readonly id?: number;
  readonly epoch?: number;
  readonly coordinatorEpoch?: number;
  readonly partitions?: readonly number[];
  readonly topic?: string;
  readonly committed?: boolean;
};

function mark(...markers: readonly Marker[]): Step {
  return {
    body: {
      markers: markers.map((marker) => ({
        producerId: kept("id", marker.id),
        producerEpoch: kept("epoch", marker.epoch),
        transactionResult: marker.committed ?? false,
        topics: [{ name: marker.topic ?? "~a", partitionIndexes: marker.partitions ?? [0] }],
        coordinatorEpoch: marker.coordinatorEpoch ?? 5,
        transactionVersion: 2,
      })),
    },
  };
}

const produce = (made: Make): Step => ({ api: "Produce", version: 11, body: send([made]) });

export const writeTxnMarkersScenarios: ApiScenarios = {
  api: "WriteTxnMarkers",
  scenarios: [
    {
      name: "for an open transaction",
      topics,
      steps: [
        ...[
          init,
          init,
          add(),
          produce(records(0)),
          mark({ epoch: -1 }),
          mark({}),
          ...looks,
          producers,
        ],
        ...[mark({ epoch: 1 }), ...looks, producers, mark({ epoch: 1 })],
        ...[mark({ epoch: 1, coordinatorEpoch: 4 }), mark({ epoch: 2, coordinatorEpoch: 4 })],
        ...[mark({ epoch: 2, committed: true }), ...looks, producers],
      ],
    },
    {
      name: "for unknown topics and partitions",
      topics,
      steps: [
        init,
        mark({ partitions: [0, 7, 1] }, { id: 1 }),
        mark({ topic: "~none" }),
        mark({ partitions: [-1] }),
        mark(),
        mark({ partitions: [] }),
        ...looks,
        producers,
      ],
    },
  ],
};
