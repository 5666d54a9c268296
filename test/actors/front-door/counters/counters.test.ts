// Request counters, and their totals across workers.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type {
  ServedFrame,
  ServedRequest,
} from "../../../../src/actors/front-door/counters/counters.ts";
import { Counters } from "../../../../src/actors/front-door/counters/counters.ts";
import { OTHERS } from "../../../../src/actors/front-door/counters/count-table.ts";
import { addUp } from "../../../../src/actors/front-door/counters/reading.ts";
import { handlers } from "../../../../src/actors/front-door/handlers/index.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { ANONYMOUS } from "../../../../src/security/principal.ts";

const PRODUCE = 0;

function serve(counters: Counters, given: Partial<ServedRequest & ServedFrame> = {}): void {
  const request = {
    apiVersion: 12,
    clientId: "me",
    principal: ANONYMOUS,
    queueMs: 0,
    remoteMs: 0,
    throttleTimeMs: 0,
  };
  const frame = { frameBytes: 100, slot: { bytes: 10 }, arrivedMs: 0 };
  const connection = counters.ofConnection("PLAINTEXT");
  connection.served(PRODUCE, { ...request, ...given }, { ...frame, ...given }, 8);
}

function clientsOf(counters: Counters) {
  return addUp([counters.read()]).clients.map(({ clientId, bytesIn }) => [clientId, bytesIn]);
}

describe("counters", () => {
  it("add up by name across workers", () => {
    const workers = [new Counters(), new Counters(), new Counters()];
    for (const [n, worker] of workers.entries()) {
      worker.produced("all", 2, 200, ErrorCode.NONE);
      worker.produced(`topic ${n % 2}`, 1, 100, ErrorCode.NONE);
      serve(worker, { clientId: `client ${n % 2}` });
    }
    const { topics, users, clients, apis } = addUp(workers.map((worker) => worker.read()));
    const messages = [...topics].map(([topic, { messagesIn }]) => [topic, messagesIn]);
    assert.deepEqual(Object.fromEntries(messages), { all: 6, "topic 0": 2, "topic 1": 1 });
    const ofUser = { bytesIn: 300, bytesOut: 30, requestUs: 24_000 };
    assert.deepEqual([...users], [["User:ANONYMOUS", ofUser]]);
    assert.deepEqual(
      clients.map(({ user, clientId, bytesIn }) => ({ user, clientId, bytesIn })),
      [
        { user: "User:ANONYMOUS", clientId: "client 0", bytesIn: 200 },
        { user: "User:ANONYMOUS", clientId: "client 1", bytesIn: 100 },
      ],
    );
    assert.deepEqual(
      apis.map((api) => [api.listener, api.apiKey, api.requests(12), api.responseBytes]),
      [["PLAINTEXT", PRODUCE, 3, 30]],
    );
  });

  it("separate queue time, local time and remote time", () => {
    const counters = new Counters();
    serve(counters, { arrivedMs: 0, queueMs: 1, remoteMs: 4 });
    serve(counters, { arrivedMs: 6 });
    const { apis, users } = addUp([counters.read()]);
    const sums = (["queueUs", "localUs", "remoteUs", "totalUs"] as const).map((name) => {
      const { count, sum } = apis[0]!.time(name);
      return [name, count, sum];
    });
    assert.deepEqual(sums, [
      ["queueUs", 2, 1000],
      ["localUs", 2, 5000],
      ["remoteUs", 2, 4000],
      ["totalUs", 2, 10_000],
    ]);
    assert.equal(users.get("User:ANONYMOUS")!.requestUs, 5000);
  });

  it("accept unusual, null and oversized client ids", () => {
    const counters = new Counters();
    const odd = ["", null, '"\\\n', "User:ANONYMOUS", OTHERS];
    for (const clientId of odd) serve(counters, { clientId });
    serve(counters, { clientId: "x".repeat(30_000), frameBytes: 7 });
    assert.deepEqual(
      new Set(clientsOf(counters).map((row) => JSON.stringify(row))),
      new Set([...odd.map((id) => [id, 100]), [OTHERS, 7]].map((row) => JSON.stringify(row))),
    );
  });

  it("follow a connection that changes its client id", () => {
    const counters = new Counters();
    const connection = counters.ofConnection("PLAINTEXT");
    const frame = { frameBytes: 1, slot: { bytes: 0 }, arrivedMs: 0 };
    const request = {
      apiVersion: 0,
      principal: ANONYMOUS,
      queueMs: 0,
      remoteMs: 0,
      throttleTimeMs: 0,
    };
    for (const clientId of ["a", "b", "a", "x".repeat(300), null, "a"]) {
      connection.served(PRODUCE, { ...request, clientId }, frame, 0);
    }
    assert.deepEqual(clientsOf(counters), [
      [OTHERS, 1],
      ["a", 3],
      ["b", 1],
      [null, 1],
    ]);
  });

  it("have a cell for every supported version", () => {
    const latest = Math.max(...handlers.map(({ versions }) => versions[1]));
    const counters = new Counters();
    serve(counters, { apiVersion: latest });
    const [api] = addUp([counters.read()]).apis;
    assert.deepEqual([api!.requests(latest), api!.errors(-1)], [1, 0]);
  });

  it("treat only unexpected errors as failed requests", () => {
    const counters = new Counters();
    for (const code of Object.values(ErrorCode)) {
      counters.produced("orders", 1, 10, code);
      counters.fetched("orders", 0, code);
    }
    const codes = Object.keys(ErrorCode).length;
    const orders = addUp([counters.read()]).topics.get("orders")!;
    assert.deepEqual(orders, {
      messagesIn: 1,
      bytesIn: 10,
      bytesOut: 0,
      bytesRejected: 10,
      produceRequests: codes,
      failedProduceRequests: codes - 8,
      fetchRequests: codes,
      failedFetchRequests: codes - 9,
    });
  });
});
