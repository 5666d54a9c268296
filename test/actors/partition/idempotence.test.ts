import { strict as assert } from "node:assert";
import { test } from "node:test";
import { partition as partitionAddress } from "./stage.ts";
import { batchOf, NOW_MS, Stage } from "./stage.ts";

const OUT_OF_ORDER = 45;
const STALE_EPOCH = 47;
const SEQUENCE_MAX = 0x7fff_ffff;

type Sent = readonly [producerId: number, epoch: number, sequence: number, count: number];
/** The expected result is an offset, or a negated error code. */
type Step = readonly [sent: Sent, answer: number];

function send(stage: Stage, [producerId, producerEpoch, baseSequence, count]: Sent): number {
  const values = Array.from({ length: count }, (_, i) => `${baseSequence + i}`);
  const { errorCode, baseOffset } = stage.produce(
    batchOf(values, { producerId, producerEpoch, baseSequence }),
  ).value;
  return errorCode === 0 ? baseOffset : -errorCode;
}

const tables: readonly (readonly [why: string, steps: readonly Step[]])[] = [
  [
    "in order",
    [
      [[1, 0, 0, 2], 0],
      [[1, 0, 2, 1], 2],
      [[1, 0, 3, 1], 3],
    ],
  ],
  [
    "a retry of any of the last five batches returns its original offset",
    [
      [[1, 0, 0, 1], 0],
      [[1, 0, 1, 2], 1],
      [[1, 0, 3, 1], 3],
      [[1, 0, 4, 1], 4],
      [[1, 0, 5, 1], 5],
      [[1, 0, 0, 1], 0],
      [[1, 0, 1, 2], 1],
      [[1, 0, 5, 1], 5],
      [[1, 0, 6, 1], 6],
      [[1, 0, 0, 1], -OUT_OF_ORDER],
      [[1, 0, 1, 2], 1],
    ],
  ],
  [
    "rejects a gap, a step back, or a different length",
    [
      [[1, 0, 0, 1], 0],
      [[1, 0, 2, 1], -OUT_OF_ORDER],
      [[1, 0, 1, 1], 1],
      [[1, 0, 0, 2], -OUT_OF_ORDER],
      [[1, 0, 2, 1], 2],
    ],
  ],
  [
    "a new epoch starts at 0, and fences the old one",
    [
      [[1, 0, 0, 1], 0],
      [[1, 1, 1, 1], -OUT_OF_ORDER],
      [[1, 1, 0, 1], 1],
      [[1, 0, 1, 1], -STALE_EPOCH],
      [[1, 0, 0, 1], -STALE_EPOCH],
      [[1, 1, 1, 1], 2],
    ],
  ],
  [
    "an unknown producer may start at any sequence",
    [
      [[9, 4, 77, 1], 0],
      [[9, 4, 78, 1], 1],
      [[9, 4, 77, 1], 0],
    ],
  ],
  [
    "0 follows 2^31 - 1, also inside a batch",
    [
      [[1, 0, SEQUENCE_MAX - 1, 4], 0],
      [[1, 0, 2, 1], 4],
      [[1, 0, SEQUENCE_MAX - 1, 4], 0],
      [[2, 0, SEQUENCE_MAX, 1], 5],
      [[2, 0, 0, 1], 6],
    ],
  ],
  [
    "producers are independent",
    [
      [[1, 0, 0, 1], 0],
      [[2, 0, 0, 1], 1],
      [[1, 0, 1, 1], 2],
      [[2, 0, 0, 1], 1],
    ],
  ],
];

for (const [why, steps] of tables) {
  test(`sequences: ${why}`, () => {
    const stage = new Stage();
    steps.forEach(([sent, answer], i) => {
      assert.equal(send(stage, sent), answer, `step ${i}: ${sent.join(" ")}`);
    });
  });
}

test("remembers producer sequences after a restart and after a crash", () => {
  const stage = new Stage();
  for (let i = 0; i < 6; i++) send(stage, [1, 0, i, 1]);
  const crashed = stage.restart();
  assert.equal(send(crashed, [1, 0, 5, 1]), 5);
  assert.equal(send(crashed, [1, 0, 7, 1]), -OUT_OF_ORDER);
  assert.equal(send(crashed, [1, 0, 6, 1]), 6);
  crashed.harness.ask(partitionAddress, "close", {});
  const closed = crashed.restart({ cleanStart: true, recoveryPoint: 7 });
  assert.equal(send(closed, [1, 0, 6, 1]), 6);
  assert.equal(send(closed, [1, 0, 7, 1]), 7);
});

test("acknowledges a duplicate only once the original is synced", () => {
  const stage = new Stage();
  stage.harness.disk.hold("datasync");
  const options = { producerId: 1, producerEpoch: 0, baseSequence: 0 };
  const first = stage.produce(batchOf(["a"], options));
  const again = stage.produce(batchOf(["a"], options));
  assert.equal(first.answered || again.answered, false);
  stage.harness.disk.open();
  assert.equal(first.value.baseOffset, 0);
  assert.equal(again.value.baseOffset, 0);
  assert.equal(stage.fetch(0).highWatermark, 1);
});

test("checks five in-flight batches in arrival order", () => {
  const stage = new Stage();
  stage.harness.disk.hold("write");
  const asked = [0, 1, 2, 4, 3].map((baseSequence) =>
    stage.produce(batchOf(["x"], { producerId: 1, producerEpoch: 0, baseSequence })),
  );
  stage.harness.disk.open();
  assert.deepEqual(
    asked.map(({ value }) => (value.errorCode === 0 ? value.baseOffset : -value.errorCode)),
    [0, 1, 2, -OUT_OF_ORDER, 3],
  );
});

test("returns the first append time for a duplicate in a LogAppendTime topic", () => {
  const stage = new Stage({ config: { "message.timestamp.type": "LogAppendTime" } });
  const options = { producerId: 1, producerEpoch: 0, baseSequence: 0 };
  stage.produce(batchOf(["a"], options));
  stage.harness.advance(10_000);
  assert.equal(stage.produce(batchOf(["a"], options)).value.logAppendTimeMs, NOW_MS);
});

test("returns the original batch's timestamp for a duplicate in a CreateTime topic", () => {
  const stage = new Stage();
  const options = { producerId: 1, producerEpoch: 0, baseSequence: 0 };
  const first = stage.produce(batchOf(["a"], options)).value;
  const again = stage.produce(batchOf(["a"], options)).value;
  const { producers } = stage.harness.ask(partitionAddress, "describeProducers", {}).value;
  assert.equal(first.logAppendTimeMs, -1);
  assert.equal(again.logAppendTimeMs, producers[0]!.lastTimestampMs);
});

test("returns the log start offset with an error, except for a corrupt batch", () => {
  const stage = new Stage();
  stage.produce(batchOf(["a"], { producerId: 1, producerEpoch: 0, baseSequence: 0 }));
  const gap = batchOf(["a"], { producerId: 1, producerEpoch: 0, baseSequence: 9 });
  assert.equal(stage.produce(gap).value.logStartOffset, 0);
  const broken = batchOf(["a"]);
  broken[broken.length - 1]! ^= 1;
  assert.equal(stage.produce(broken).value.logStartOffset, -1);
});

test("expires idle producers and keeps active ones", () => {
  const stage = new Stage();
  send(stage, [1, 0, 0, 1]);
  send(stage, [2, 0, 0, 1]);
  for (let hour = 0; hour < 30; hour++) {
    stage.harness.advance(3_600_000);
    send(stage, [2, 0, hour + 1, 1]);
  }
  const { producers } = stage.harness.ask(partitionAddress, "describeProducers", {}).value;
  assert.deepEqual(
    producers.map(({ producerId, producerEpoch, lastSequence }) => [
      producerId,
      producerEpoch,
      lastSequence,
    ]),
    [[2, 0, 30]],
  );
  // An expired producer may start at any sequence.
  assert.equal(send(stage, [1, 0, 55, 1]), 32);
});
