// Internal connections in a simulated cluster. A client reaches all nodes through one of them, logs
// in on each, and loses no record while nodes, workers and links fail.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Admin } from "../../clients/node/src/admin.ts";
import { Cluster } from "../../clients/node/src/cluster.ts";
import { readFetched } from "../../clients/node/src/fetched-records.ts";
import { Fetcher } from "../../clients/node/src/fetcher.ts";
import { Producer } from "../../clients/node/src/producer.ts";
import { joined } from "../../protocol/src/base/bytes.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { success } from "../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import type { Clock, Connection, Dialer, SocketAddress } from "../../protocol/src/ports.ts";
import type { Operation, OperationResult } from "../../src/actors/internal-link/messages.ts";
import { CHUNK_BYTES_MAX } from "../../src/actors/internal-link/messages.ts";
import { SimCluster } from "../../test/support/sim-cluster.ts";
import { Life } from "../src/core/life.ts";
import { SimClock, SimWall } from "../src/twins/clock.ts";
import { SimRandom } from "../src/twins/random.ts";
import { CLIENT_PORT } from "../src/workload/cluster-clients.ts";
import { asAdmin } from "../src/worlds/cluster/security.ts";

const TOPIC = "relayed";
const PARTITIONS = 3;
const origin = { listener: "SASL_SSL", host: "10.1.2.3", certifiedName: null };
/** An ApiVersions v0 request, and a Metadata v0 request for all topics. */
const apiVersions = Uint8Array.of(0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0);
const metadata = Uint8Array.of(0, 0, 0, 14, 0, 3, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0);

/** A secured cluster whose internal connections start at node 1. */
class Stage {
  readonly cluster: SimCluster;
  readonly #clock: Clock;
  #lastId = 0;

  constructor(seed = 1) {
    // The low high-water mark keeps the streams between nodes full.
    const config = { nodes: 3, workers: 2, isSecured: true, bulkHighWaterBytes: 16_384 };
    this.cluster = new SimCluster(config, seed);
    const { scheduler } = this.cluster.world;
    const [life, wall] = [new Life(scheduler, "api"), new SimWall(1_700_000_000_000)];
    this.#clock = new SimClock(life, wall, scheduler.stream("api clock"), 0.1);
  }

  addressOf(nodeId: number): SocketAddress {
    return { host: this.cluster.node(nodeId).name, port: CLIENT_PORT };
  }

  /** Returns a function that runs an operation on a new connection, and waits for its result. */
  connection(): (operation: Operation, withinMs?: number) => OperationResult | undefined {
    const id = ++this.#lastId;
    return (operation, withinMs = 10_000) => {
      let result: OperationResult | undefined;
      this.cluster.node(1).operate(id, operation, (done) => (result = done));
      this.cluster.world.scheduler.runUntil(() => result !== undefined, withinMs);
      return result;
    };
  }

  client(): Cluster {
    const random = new SimRandom(this.cluster.world.scheduler.stream("api random"));
    const sockets: Dialer = { connect: (to, events) => this.#connect(to, events) };
    const options = { bootstrap: [this.addressOf(1)], login: asAdmin(random).login };
    return new Cluster({ sockets, clock: this.#clock, random }, options);
  }

  #connect(address: SocketAddress, events: Parameters<Dialer["connect"]>[1]): void {
    const id = ++this.#lastId;
    let isClosed = false;
    let unsent = new Uint8Array(0);
    let isWriting = false;
    const close = (outcome: Outcome<null> = success(null)): void => {
      if (isClosed) return;
      isClosed = true;
      this.cluster.node(1).operate(id, { do: "close" }, () => {});
      this.#clock.soon(() => events.closed(outcome));
    };
    const run = (operation: Operation, next: (bytes: Uint8Array | null) => void): void =>
      this.cluster.node(1).operate(id, operation, (result) => {
        if (!result.ok) close({ ...result, fault: "ECONNRESET" });
        else if (!isClosed) next(result.value);
      });
    const read = (bytes?: Uint8Array | null): void => {
      if (bytes) events.bytes(bytes);
      run({ do: "read" }, read);
    };
    const flush = (): void => {
      const bytes = unsent.slice(0, CHUNK_BYTES_MAX);
      unsent = unsent.subarray(bytes.length);
      isWriting = bytes.length > 0;
      if (isWriting) run({ do: "write", bytes }, flush);
    };
    const connection: Connection = {
      ...{ remote: address, local: address, pause: () => {}, resume: () => {} },
      ...{ bufferedBytes: () => 0, end: close, destroy: close },
      write(chunks) {
        unsent = joined([unsent, ...chunks]);
        if (!isWriting) flush();
      },
    };
    run({ do: "open", origin, address }, () => {
      events.opened(connection);
      read();
    });
  }
}

function valuesIn(stage: Stage, client: Cluster, count: number): readonly string[][] {
  const found: string[][] = Array.from({ length: PARTITIONS }, () => []);
  const fetcher = new Fetcher(client, { maxWaitMs: 100 }, (fetched) => {
    const { index, fetchOffset, errorCode, records } = fetched;
    if (errorCode !== ErrorCode.NONE) return fetchOffset;
    const { records: views, nextOffset } = readFetched(records, fetchOffset);
    for (const { value } of views) found[index]!.push(new TextDecoder().decode(value!));
    return nextOffset;
  });
  for (let index = 0; index < PARTITIONS; index++) fetcher.assign(TOPIC, index, 0);
  stage.cluster.until("all records are read", () => found.every(({ length }) => length >= count));
  return found;
}

describe("internal connections", () => {
  it("deliver each record once and in order while nodes, workers and links fail", () => {
    const stage = new Stage();
    const { cluster } = stage;
    const client = stage.client();
    let isCreated = false;
    const topic = { name: TOPIC, partitions: PARTITIONS, replicationFactor: 3 };
    new Admin(client).createTopics([topic], ({ ok }) => (isCreated = ok));
    cluster.until("the topic is created", () => isCreated);
    const producer = new Producer(client, { lingerMs: 1, attemptsMax: 1_000 });
    const faults = [
      () => {},
      () => cluster.node(1).killWorker(1, "escaped"),
      () => cluster.node(2).killWorker(0, "escaped"),
      () => cluster.cutOff(3, 5_000),
      () => cluster.node(2).kill(),
    ];
    const sent = faults.map((strike, round) => {
      // Larger than one read or write.
      const text = `${round}`.repeat(CHUNK_BYTES_MAX + 1_000);
      for (let index = 0; index < PARTITIONS; index++) {
        const record = { value: new TextEncoder().encode(text), timestampMs: 1_800_000_000_000 };
        producer.send(TOPIC, index, record, ({ kind }) => assert.equal(kind, "ok"));
      }
      cluster.pass(2);
      strike();
      cluster.until("everything is acknowledged", () => producer.pending() === 0);
      cluster.pass(15_000);
      return text;
    });
    for (const values of valuesIn(stage, client, sent.length)) {
      assert.ok(values.length === sent.length && values.every((each, at) => each === sent[at]));
    }
  });

  it("get no further without a login than a client of the listener", () => {
    const stage = new Stage();
    for (const nodeId of [1, 2]) {
      const operate = stage.connection();
      const claimed = { ...origin, certifiedName: "admin" };
      assert.ok(operate({ do: "open", origin: claimed, address: stage.addressOf(nodeId) })?.ok);
      operate({ do: "write", bytes: apiVersions.slice() });
      assert.ok(operate({ do: "read" })?.ok);
      operate({ do: "write", bytes: metadata.slice() });
      assert.equal(operate({ do: "read" })?.ok, false);
    }
  });

  it("stop accepting requests from a client that doesn't read the responses", () => {
    const stage = new Stage();
    const operate = stage.connection();
    operate({ do: "open", origin, address: stage.addressOf(2) });
    const bytes = joined(Array.from({ length: 1_000 }, () => apiVersions));
    let writes = 0;
    while (writes < 50 && operate({ do: "write", bytes: bytes.slice() }, 100)?.ok) writes += 1;
    assert.ok(writes > 0 && writes < 10, `${writes} writes were accepted`);
    assert.ok(operate({ do: "read" })?.ok);
  });

  it("say why they can't be opened", () => {
    const stage = new Stage();
    const problemOf = (address: SocketAddress, listener = origin.listener): string => {
      const result = stage.connection()({ do: "open", origin: { ...origin, listener }, address });
      return result?.ok === false ? result.detail : "";
    };
    assert.equal(problemOf({ host: "other", port: 1 }), "no node has the address other:1");
    assert.match(problemOf(stage.addressOf(2), "PLAINTEXT"), /^no node has the address/);
    stage.cluster.node(3).kill();
    stage.cluster.pass(100);
    assert.equal(problemOf(stage.addressOf(3)), "node 3 can't be reached");
  });
});
