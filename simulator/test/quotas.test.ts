// Clients share a quota on a simulated node with one to four workers. Throughput must match the
// limit, regardless of request sizes and reconnects.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Allowances } from "../../src/actors/front-door/quotas/allowances.ts";
import { Prng } from "../../src/base/prng.ts";
import { Admin } from "../../clients/node/src/admin.ts";
import { Cluster } from "../../clients/node/src/cluster.ts";
import { Fetcher } from "../../clients/node/src/fetcher.ts";
import { Producer } from "../../clients/node/src/producer.ts";
import { resolveBrokerSettings } from "../../src/config/broker-config.ts";
import {
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
} from "../../protocol/src/kafka/messages/49-alter-client-quotas.ts";
import { SimulatedNode, simulatedAddress } from "../../test/support/simulated-node.ts";

const LIMIT = 100_000;
const BURST_MS = 2_000;
const MEASURED_MS = 30_000;
const quotasApi = { request: AlterClientQuotasRequest, response: AlterClientQuotasResponse };

/** Continuously checks the throughput against the limit. */
class RateChecker {
  readonly #nowMs: () => number;
  readonly #beganMs: number;
  /** Each connection may complete one request before it's throttled. */
  slackBytes = 0;
  bytes = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
    this.#beganMs = nowMs();
  }

  passed(bytes: number): void {
    this.bytes += bytes;
    const allowed = (LIMIT * (this.#nowMs() - this.#beganMs + BURST_MS)) / 1000;
    assert.ok(
      this.bytes <= 1.01 * allowed + this.slackBytes,
      `${this.bytes} bytes after ${this.#nowMs() - this.#beganMs} ms`,
    );
  }
}

class QuotaWorld {
  readonly sim: SimulatedNode;
  readonly prng: Prng;
  readonly clients: number;
  readonly workers: number;
  readonly rate: RateChecker;

  constructor(seed: number, quota: string) {
    const resolved = resolveBrokerSettings({
      listeners: "PLAINTEXT://node:9092",
      "log.dirs": "/data",
      "quota.window.num": "3",
    });
    assert.ok("settings" in resolved);
    this.prng = new Prng(seed, "quotas");
    this.clients = this.prng.between(4, 9);
    this.workers = this.prng.between(1, 4);
    this.sim = new SimulatedNode(seed, resolved.settings, this.workers);
    const cluster = this.connect();
    let isSet = false;
    const entity = [{ entityType: "user", entityName: null }];
    const ops = [{ key: quota, value: LIMIT, remove: false }];
    cluster.callAny(quotasApi, { entries: [{ entity, ops }], validateOnly: false }, (outcome) => {
      isSet = outcome.ok && outcome.value.entries[0]?.errorCode === 0;
    });
    this.sim.until("the quota is set", () => isSet);
    let isCreated = false;
    new Admin(cluster).createTopics([{ name: "t", partitions: this.clients }], ({ ok }) => {
      isCreated = ok;
    });
    this.sim.until("the topic is created", () => isCreated);
    cluster.close();
    this.rate = new RateChecker(() => this.sim.scheduler.nowMs());
  }

  connect(): Cluster {
    const options = { bootstrap: [simulatedAddress], clientId: `client ${this.prng.below(9)}` };
    return new Cluster(this.sim.ports, options);
  }

  /** Returns throughput as a fraction of the limit, after the burst allowance is used up. */
  measure(): number {
    this.sim.scheduler.runFor(2 * BURST_MS);
    const before = this.rate.bytes;
    this.sim.scheduler.runFor(MEASURED_MS);
    return (1000 * (this.rate.bytes - before)) / (MEASURED_MS * LIMIT);
  }

  /** Produces continuously, and sometimes reconnects as a new client. */
  produce(index: number): void {
    const cluster = this.connect();
    const producer = new Producer(cluster, { idempotent: false, inFlightMax: 1 });
    const bytesMax = this.prng.pick([2_000, 20_000]);
    this.rate.slackBytes += 2 * bytesMax;
    const send = (): void => {
      const value = new Uint8Array(this.prng.between(100, bytesMax));
      producer.send("t", index, { value, timestampMs: 1 }, ({ kind }) => {
        if (kind === "ok") this.rate.passed(value.length);
        if (!this.prng.chance(0.02)) return send();
        cluster.close();
        this.produce(index);
      });
    };
    send();
  }

  /** Fetches the same records repeatedly. */
  read(index: number): void {
    const partitionMaxBytes = this.prng.pick([5_000, 30_000]);
    this.rate.slackBytes += 2 * partitionMaxBytes;
    const fetcher = new Fetcher(this.connect(), { partitionMaxBytes }, ({ records }) => {
      this.rate.passed(records.length);
      return 0;
    });
    fetcher.assign("t", index, 0);
  }

  /** Writes records to read later, before the quota applies. */
  fill(): void {
    const producer = new Producer(this.connect(), {});
    let missing = 30 * this.clients;
    for (let at = missing; at > 0; at--) {
      const record = { value: new Uint8Array(1_000), timestampMs: 1 };
      producer.send("t", at % this.clients, record, () => (missing -= 1));
    }
    this.sim.until("there is something to read", () => missing === 0);
  }
}

function produced(seed: number): number {
  const world = new QuotaWorld(seed, "producer_byte_rate");
  for (let index = 0; index < world.clients; index++) world.produce(index);
  return world.measure();
}

function read(seed: number): number {
  const world = new QuotaWorld(seed, "consumer_byte_rate");
  world.fill();
  for (let index = 0; index < world.clients; index++) world.read(index);
  return world.measure();
}

describe("simulated clients with a quota", () => {
  for (const [name, run] of Object.entries({ produced, read })) {
    it(`have ${name} within 5% of their quota, on any number of workers`, () => {
      for (let seed = 1; seed <= 4; seed++) {
        const share = run(seed);
        assert.ok(Math.abs(share - 1) < 0.05, `seed ${seed}: ${share}`);
      }
    });
  }

  it("continue after the node is killed and forgets their usage", () => {
    const world = new QuotaWorld(5, "producer_byte_rate");
    for (let index = 0; index < world.clients; index++) world.produce(index);
    world.sim.scheduler.runFor(5_000);
    world.sim.killAndStart();
    // The restart gives them a new burst allowance.
    world.rate.slackBytes += (LIMIT * BURST_MS) / 1000;
    const share = world.measure();
    assert.ok(Math.abs(share - 1) < 0.05, `${share}`);
  });

  it("exceed it if workers don't share their usage", (t) => {
    t.mock.method(Allowances.prototype, "usedElsewhere", () => {});
    assert.throws(() => {
      for (let seed = 1; seed <= 3; seed++) assert.ok(produced(seed) < 1.05);
    });
  });
});
