// The transactional producer on a simulated network, with lost, late and error responses.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClientError } from "../src/client-error.ts";
import type { DeliveryReport } from "../src/producer-batch.ts";
import { TransactionalProducer } from "../src/transactions/transactional-producer.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import * as b from "../../../protocol/src/kafka/record-batch.ts";
import type { Spoil } from "./fake-broker.ts";
import { coordinateTransactions } from "./fake-transactions.ts";
import { Stage } from "./stage.ts";

type TransactionResult = "committed" | { readonly kind: string; readonly code: string };

/**
 * Sets up a broker that coordinates one transactional id. At level 2, each transaction gets a new
 * epoch.
 */
function stageWith(level: number) {
  const stage = new Stage();
  const broker = stage.broker();
  broker.addTopic("t", 2);
  const ends = coordinateTransactions(broker, level);
  const cluster = stage.cluster(broker, { requestTimeoutMs: 500 });
  const producer = new TransactionalProducer(cluster, { transactionalId: "x" });

  const settled = <T>(run: (done: (value: T) => void) => void): T => {
    const values: T[] = [];
    run((value) => values.push(value));
    stage.until(() => values.length > 0, 300_000);
    return values[0]!;
  };
  const resultOf = (failure: ClientError | undefined): TransactionResult =>
    failure === undefined ? "committed" : { kind: failure.kind, code: failure.code };
  /** Runs a transaction with one record for each of these partitions. */
  const transact = (text: string, ...partitions: readonly number[]): TransactionResult => {
    const begun = settled<ClientError | undefined>((done) => producer.begin(done));
    if (begun !== undefined) return resultOf(begun);
    const deliveries: DeliveryReport[] = [];
    for (const partition of partitions) {
      const record = { value: new TextEncoder().encode(text), timestampMs: 5 };
      producer.send("t", partition, record, (delivery) => deliveries.push(delivery));
    }
    const ended = settled<ClientError | undefined>((done) => producer.end(true, done));
    assert.equal(deliveries.length, partitions.length);
    return resultOf(ended);
  };
  /** Injects these faults into the next requests of an API, one per request. */
  const spoil = (name: string, ...how: readonly Spoil[]): void => {
    const left = [...how];
    broker.spoil = (api) => (api.name === name ? left.shift() : undefined);
  };
  return { stage, broker, ends, transact, spoil, producer };
}

for (const level of [2, 1]) {
  const protocol = `transaction.version ${level}`;

  test(`${protocol}: commits exactly once despite lost requests and retriable errors`, () => {
    const busy = { errorCode: ErrorCode.CONCURRENT_TRANSACTIONS };
    const moved = { errorCode: ErrorCode.NOT_COORDINATOR };
    const names = ["Produce", "EndTxn", "InitProducerId", "FindCoordinator", "AddPartitionsToTxn"];
    for (const name of names) {
      for (const how of ["reset before", "reset after", "silence", busy, moved] as const) {
        // In the first protocol, the client can't determine the outcome in this case.
        if (name === "EndTxn" && level < 2 && how === "reset after") continue;
        if (name === "Produce" && how === moved) continue;
        const { broker, ends, transact, spoil } = stageWith(level);
        spoil(name, how, how);
        assert.deepEqual(transact("a", 0, 1), "committed", `${name} ${JSON.stringify(how)}`);
        assert.deepEqual(transact("b", 1), "committed");
        assert.deepEqual(ends, [true, true]);
        assert.deepEqual(broker.partition("t", 0).texts(), ["a"]);
        assert.deepEqual(broker.partition("t", 1).texts(), ["a", "b"]);
        const batches = broker.partition("t", 1).batches;
        assert.ok(batches.every((batch) => b.isTransactional(batch)));
        const epochs = batches.map((batch) => b.producerEpochOf(batch));
        assert.deepEqual(epochs, level >= 2 ? [0, 1] : [0, 0]);
      }
    }
  });

  test(`${protocol}: a rejected record aborts the transaction, and the next one succeeds`, () => {
    const { ends, transact, spoil } = stageWith(level);
    spoil("Produce", { errorCode: ErrorCode.INVALID_RECORD });
    assert.deepEqual(transact("a", 0), { kind: "refused", code: "INVALID_RECORD" });
    assert.deepEqual(transact("b", 0), "committed");
    assert.deepEqual(ends, [false, true]);
  });

  test(`${protocol}: an EndTxn without a response is unknown, and fencing is permanent`, () => {
    const { transact, spoil, producer } = stageWith(level);
    spoil("EndTxn", ...Array.from({ length: 1_000 }, () => "silence" as const));
    assert.deepEqual(transact("a", 0), { kind: "unknown", code: "REQUEST_TIMED_OUT" });
    spoil("EndTxn", { errorCode: ErrorCode.PRODUCER_FENCED });
    const fenced = { kind: "refused", code: "PRODUCER_FENCED" };
    assert.deepEqual([transact("b", 0), transact("c", 0)], [fenced, fenced]);
    assert.ok(producer.isFenced);
  });
}

test("gets a new epoch for the next transaction when transaction.version rises", () => {
  const { broker, transact, spoil } = stageWith(1);
  transact("a", 0);
  broker.features.set("transaction.version", 2);
  // The client learns feature levels when it connects.
  spoil("Produce", "reset before");
  transact("b", 0);
  transact("c", 0);
  // Markers of the previous transaction may still be in flight, and would end this one.
  const identities = broker.partition("t", 0).batches.map((batch) => {
    return `${b.producerIdOf(batch)} ${b.producerEpochOf(batch)}`;
  });
  assert.equal(identities.length, 3);
  assert.equal(identities[0], identities[1]);
  assert.notEqual(identities[1], identities[2]);
});

test("fails one transaction without retrying when the log loses acknowledged records", () => {
  const { broker, transact } = stageWith(1);
  assert.deepEqual([transact("a", 0), transact("b", 0)], ["committed", "committed"]);
  broker.partition("t", 0).truncateTo(1);
  const produced = () => broker.received.filter(({ name }) => name === "Produce").length;
  const before = produced();
  const code = "OUT_OF_ORDER_SEQUENCE_NUMBER";
  assert.deepEqual(transact("c", 0), { kind: "refused", code });
  assert.equal(produced(), before + 1);
});

test("doesn't abort when the leader forgets the producer because of retention", () => {
  const { broker, ends, transact } = stageWith(1);
  assert.deepEqual([transact("a", 0), transact("b", 0)], ["committed", "committed"]);
  broker.partition("t", 0).expire();
  assert.deepEqual([transact("c", 0), transact("d", 0)], ["committed", "committed"]);
  assert.deepEqual(ends, [true, true, true, true]);
  assert.deepEqual(broker.partition("t", 0).texts(), ["c", "d"]);
});

test("before Kafka 2.5, requests a new epoch only after a rejected batch", () => {
  const { stage, broker, transact, spoil, producer } = stageWith(1);
  broker.served.set(22, [0, 1]);
  const asked = () => broker.received.filter(({ name }) => name === "InitProducerId").length;
  transact("a", 0);
  let isOver = false;
  producer.begin(() => producer.end(false, () => (isOver = true)));
  stage.until(() => isOver);
  assert.deepEqual(transact("b", 0), "committed");
  // A new epoch would fence a newer producer with the same id.
  assert.equal(asked(), 1);
  spoil("Produce", { errorCode: ErrorCode.INVALID_RECORD });
  transact("c", 0);
  assert.deepEqual(transact("d", 0), "committed");
  assert.equal(asked(), 2);
});
