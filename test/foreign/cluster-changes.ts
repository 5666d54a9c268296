// Removes each of three nodes from the voters and adds it back, then restarts each one. Meanwhile
// franz-go produces to all nodes, and topics are created through all of them. Every acknowledged
// record and topic must exist exactly once.
//
//   node test/foreign/cluster-changes.ts [--rounds 3] [--against gofka]

import assert from "node:assert/strict";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import type { Verified } from "../../bench/load.ts";
import { load } from "../../bench/load.ts";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import {
  AddRaftVoterRequest,
  AddRaftVoterResponse,
} from "../../protocol/src/kafka/messages/80-add-raft-voter.ts";
import {
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
} from "../../protocol/src/kafka/messages/81-remove-raft-voter.ts";
import { Administrators, NodeClient } from "./cluster/administrators.ts";
import { NODES, ThreeNodes } from "./cluster/three-nodes.ts";
import { Checks, scratch, whichBroker } from "./harness.ts";
import { until } from "./cluster/until.ts";

const { values: given } = parseArgs({
  strict: false,
  options: { rounds: { type: "string", default: "3" } },
});
const rounds = Number(given.rounds);
const WITHIN_MS = 60_000;
const SECONDS_PER_ROUND = 45;
const topic = "load";

const removeApi = { request: RemoveRaftVoterRequest, response: RemoveRaftVoterResponse };
const addApi = { request: AddRaftVoterRequest, response: AddRaftVoterResponse };

const checks = new Checks();
const cluster = await ThreeNodes.start(whichBroker());
const clients = cluster.ports.map((port) => new NodeClient(port));

/** After a lost response, the retry returns the `already` error, which also means success. */
function isDone(errorCode: number | undefined, already: ErrorCode): true | undefined {
  return errorCode === ErrorCode.NONE || errorCode === already ? true : undefined;
}

/** Removes a voter and adds it back, sending both requests to a different node. */
async function changeVoters(at: number): Promise<void> {
  const voterId = at + 1;
  const voterDirectoryId = cluster.directoryId(at);
  const through = clients[(at + 1) % NODES]!;
  const body = { clusterId: null, voterId, voterDirectoryId };
  await until(`node ${voterId} is no longer a voter`, WITHIN_MS, async () => {
    const answer = await through.ask(removeApi, body);
    return isDone(answer?.errorCode, ErrorCode.VOTER_NOT_FOUND);
  });
  await sleep(500);
  const endpoint = { name: "CONTROLLER", host: "127.0.0.1", port: cluster.controllerPorts[at]! };
  const wish = { ...body, timeoutMs: 10_000, listeners: [endpoint], ackWhenCommitted: true };
  await until(`node ${voterId} is a voter again`, WITHIN_MS, async () => {
    const answer = await through.ask(addApi, wish);
    return isDone(answer?.errorCode, ErrorCode.DUPLICATE_VOTER);
  });
}

async function restart(at: number): Promise<void> {
  assert.equal(await cluster.stop(at), 0);
  await cluster.start(at);
  for (const [other, client] of clients.entries()) {
    await until(`node ${other + 1} lists all brokers`, WITHIN_MS, async () =>
      (await client.metadata())?.brokers === NODES ? true : undefined,
    );
  }
}

async function round(number: number): Promise<string> {
  const { bootstrap } = cluster.node(number % NODES);
  const producing = load<Verified>("fill", bootstrap, {
    topic,
    ackedLog,
    seed: number + 1,
    recordBytes: 200,
    rate: 5_000,
    duration: `${SECONDS_PER_ROUND}s`,
    timeout: "120s",
  });
  const startedMs = performance.now();
  for (let at = 0; at < NODES; at++) await changeVoters(at);
  const changedMs = performance.now();
  for (let at = 0; at < NODES; at++) await restart(at);
  const restartedMs = performance.now();
  const { acked, failed } = await producing;
  assert.equal(failed, 0, "the producer reported failures");
  const took = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
  return `${acked} acked; voters changed in ${took(changedMs - startedMs)}, restarted in ${took(restartedMs - changedMs)}`;
}

const ackedLog = join(scratch, "acked.log");
const administrators = new Administrators(cluster.ports);
try {
  await load("create", cluster.node(0).bootstrap, { topic, partitions: 12 });
  const work = administrators.work();
  for (let number = 0; number < rounds; number++) {
    await checks.check(`round ${number + 1}: voter changes and restarts under load`, () =>
      round(number),
    );
  }
  administrators.end();
  await work;
  await checks.check("every acked record is stored exactly once", async () => {
    const { bootstrap } = cluster.node(0);
    await load("await", bootstrap, { topic });
    const { acked, read, missing, duplicates, damaged } = await load<Verified>(
      "verify-log",
      bootstrap,
      { topic, ackedLog },
    );
    assert.deepEqual([missing, duplicates, damaged], [0, 0, 0]);
    return `${acked} acked, ${read} read`;
  });
  await checks.check("every acknowledged topic exists", async () => {
    const { topics } = await until("the node returns metadata", WITHIN_MS, () =>
      clients[0]!.metadata(),
    );
    administrators.verify(topics);
    return `${administrators.acknowledged} acknowledged, ${administrators.unknown} unacknowledged`;
  });
} finally {
  administrators.end();
  for (const client of clients) client.close();
  await cluster.stopAll();
}
checks.finish();
process.exit();
