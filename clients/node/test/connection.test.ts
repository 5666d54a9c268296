// A broker connection: version negotiation, response matching, timeouts, and the outcomes of lost
// requests.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ClientConnection } from "../src/connection.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../protocol/src/kafka/messages/03-metadata.ts";
import {
  ElectLeadersRequest,
  ElectLeadersResponse,
} from "../../../protocol/src/kafka/messages/43-elect-leaders.ts";
import { Stage } from "./stage.ts";

const metadata = { request: MetadataRequest, response: MetadataResponse };
const body = { topics: [] };
const options = { clientId: "c", requestTimeoutMs: 1000, responseBytesMax: 1_000_000 };

function connect(stage: Stage, address = stage.broker().address, changes = {}) {
  const closed: string[] = [];
  const connection = new ClientConnection(
    stage.ports,
    address,
    { ...options, ...changes },
    (fault) => closed.push(fault.fault),
  );
  const outcomes: string[] = [];
  const ask = () => {
    connection.request(metadata, body, (outcome: Outcome<unknown>) =>
      outcomes.push(outcome.ok ? "ok" : outcome.fault),
    );
  };
  return { connection, closed, outcomes, ask };
}

test("holds requests until negotiation ends, then uses the newest common version", () => {
  const stage = new Stage();
  const broker = stage.broker();
  broker.served.set(3, [0, 9]);
  const { connection, outcomes, ask } = connect(stage, broker.address);
  ask();
  ask();
  assert.equal(connection.versionOf(MetadataRequest), undefined);
  stage.until(() => outcomes.length === 2);
  assert.deepEqual(outcomes, ["ok", "ok"]);
  assert.deepEqual(
    broker.received.map(({ name, version }) => `${name} ${version}`),
    ["ApiVersions 4", "Metadata 9", "Metadata 9"],
  );
  connection.request(
    { request: ElectLeadersRequest, response: ElectLeadersResponse },
    { electionType: 0, topicPartitions: null, timeoutMs: 1 },
    (outcome) => outcomes.push(outcome.ok ? "ok" : outcome.fault),
  );
  assert.equal(outcomes.at(-1), "refused");
});

test("retries ApiVersions with an older version if the broker requires it", () => {
  for (const newest of [0, 2, 3]) {
    const stage = new Stage();
    const broker = stage.broker();
    broker.apiVersionsMax = newest;
    const { outcomes, ask } = connect(stage, broker.address);
    ask();
    stage.until(() => outcomes.length === 1);
    assert.deepEqual(
      broker.received.slice(0, 2).map(({ version }) => version),
      [4, newest],
    );
  }
});

test("closes the connection on a timeout, leaving that request and later ones unknown", () => {
  const stage = new Stage();
  const broker = stage.broker();
  let count = 0;
  broker.spoil = ({ name }) => (name === "Metadata" && ++count === 2 ? "silence" : undefined);
  const { closed, outcomes, ask } = connect(stage, broker.address);
  for (let i = 0; i < 3; i++) ask();
  stage.until(() => outcomes.length === 3);
  assert.deepEqual(outcomes, ["ok", "timeout", "timeout"]);
  assert.deepEqual(closed, ["timeout"]);
  ask();
  assert.equal(outcomes.at(-1), "stopped");
});

test("after a reset, reports sent requests as unknown and queued ones as not sent", () => {
  const stage = new Stage();
  const broker = stage.broker();
  broker.spoil = ({ name }) => (name === "Metadata" ? "reset before" : undefined);
  const { outcomes, ask } = connect(stage, broker.address, { inFlightMax: 2 });
  for (let i = 0; i < 4; i++) ask();
  stage.until(() => outcomes.length === 4);
  assert.deepEqual(outcomes, ["ECONNRESET", "ECONNRESET", "stopped", "stopped"]);
});

test("limits the requests in flight and completes them in order", () => {
  const stage = new Stage();
  const broker = stage.broker();
  const { outcomes, ask } = connect(stage, broker.address, { inFlightMax: 3 });
  for (let i = 0; i < 10; i++) ask();
  stage.until(() => broker.received.length === 2);
  stage.pass(0);
  assert.ok(broker.received.length <= 1 + 3);
  stage.until(() => outcomes.length === 10);
  assert.ok(outcomes.every((outcome) => outcome === "ok"));
});

test("reports every request as not sent if the broker refuses the connection or never responds", () => {
  const refused = new Stage();
  refused.broker();
  const first = connect(refused, { host: "broker1", port: 1 });
  first.ask();
  refused.until(() => first.outcomes.length === 1);
  assert.deepEqual([first.outcomes, first.closed], [["stopped"], ["ECONNREFUSED"]]);

  const silent = new Stage();
  const broker = silent.broker();
  broker.spoil = () => "silence";
  const second = connect(silent, broker.address);
  second.ask();
  silent.until(() => second.outcomes.length === 1, 1100);
  assert.deepEqual([second.outcomes, second.closed], [["stopped"], ["timeout"]]);
});

test("times out if the connection never opens", () => {
  const stage = new Stage();
  const { sockets } = stage.ports;
  const deaf = { ...stage.ports, sockets: { listen: sockets.listen, connect: () => {} } };
  const outcomes: string[] = [];
  const connection = new ClientConnection(deaf, { host: "x", port: 1 }, options, () => {});
  connection.request(metadata, body, (outcome) => outcomes.push(outcome.ok ? "ok" : outcome.fault));
  stage.until(() => outcomes.length === 1, 1100);
  assert.deepEqual(outcomes, ["stopped"]);
});

test("closes the connection on an oversized frame or a malformed response", () => {
  for (const bytes of [
    [0x7f, 0xff, 0xff, 0xff],
    [0xff, 0xff, 0xff, 0xff],
    [0, 0, 0, 5, 9, 9, 9, 9, 9],
    [0, 0, 0, 0],
  ]) {
    const stage = new Stage();
    const { sockets } = stage.ports;
    const babble = {
      ...stage.ports,
      sockets: {
        listen: sockets.listen,
        connect: ((to, events) => {
          events.opened({
            remote: to,
            local: to,
            bufferedBytes: () => 0,
            write: () =>
              stage.ports.clock.startTimer(1, () => events.bytes(Uint8Array.from(bytes))),
            pause: () => {},
            resume: () => {},
            end: () => {},
            destroy: () => {},
          });
        }) as typeof sockets.connect,
      },
    };
    const faults: string[] = [];
    const connection = new ClientConnection(babble, { host: "x", port: 1 }, options, (fault) =>
      faults.push(fault.fault),
    );
    connection.request(metadata, body, (outcome) => faults.push(outcome.ok ? "ok" : outcome.fault));
    stage.until(() => faults.length > 0, 100);
    assert.ok(faults.includes("corrupt"), JSON.stringify({ bytes, faults }));
  }
});

test("after close(), reports sent requests as unknown and queued ones as not sent", () => {
  const stage = new Stage();
  const broker = stage.broker();
  const { connection, outcomes, ask } = connect(stage, broker.address, { inFlightMax: 1 });
  ask();
  stage.until(() => outcomes.length === 1);
  broker.spoil = () => "silence";
  ask();
  ask();
  stage.pass(10);
  connection.close();
  assert.deepEqual(outcomes, ["ok", "ECONNRESET", "stopped"]);
});

test("sends nothing while throttled, and extends the timeouts of pending requests", () => {
  const stage = new Stage();
  const broker = stage.broker();
  let count = 0;
  broker.throttledMs = ({ name }) => (name === "Metadata" && ++count === 1 ? 3000 : 0);
  const { connection, closed, outcomes, ask } = connect(stage, broker.address, { inFlightMax: 2 });
  for (let i = 0; i < 3; i++) ask();
  stage.until(() => outcomes.length === 1);
  stage.pass(2900);
  assert.deepEqual([outcomes.length, broker.received.length], [1, 2]);
  assert.equal(connection.owesAnswerMs, 0);
  stage.pass(200);
  assert.deepEqual(outcomes, ["ok", "ok", "ok"]);
  assert.deepEqual(closed, []);
});

test("doesn't pause for a broker before Kafka 2.0, which delays the response itself", () => {
  const stage = new Stage();
  const broker = stage.broker();
  broker.served.set(0, [0, 5]);
  broker.throttledMs = ({ name }) => (name === "Metadata" ? 3000 : 0);
  const { outcomes, ask } = connect(stage, broker.address);
  for (let i = 0; i < 3; i++) {
    ask();
    stage.pass(50);
  }
  assert.deepEqual(outcomes, ["ok", "ok", "ok"]);
});

test("fails only the request that can't be encoded, even if it was queued", () => {
  const stage = new Stage();
  const broker = stage.broker();
  broker.served.set(3, [0, 7]);
  const { connection, closed, outcomes, ask } = connect(stage, broker.address);
  const details: string[] = [];
  const tell = (wrong: object): void =>
    connection.request(metadata, { ...body, ...wrong }, (outcome) => {
      details.push(outcome.ok ? "ok" : `${outcome.fault}: ${outcome.detail}`);
    });
  tell({ topics: [{ name: 5 }] });
  tell({ includeTopicAuthorizedOperations: true });
  ask();
  stage.until(() => outcomes.length === 1);
  assert.deepEqual([outcomes, closed], [["ok"], []]);
  assert.match(details[0]!, /^refused: MetadataRequest v7 topics\[0\]\.name: /);
  const field = "includeTopicAuthorizedOperations (MetadataRequest v7)";
  assert.equal(details[1], `refused: the broker broker1:9092 does not support ${field}`);
});
