// Measures how many records per second one HTTP client can write through a node's REST API. The
// client, the API and the node share this process, so its CPU time covers all three.
//
//   node bench/rest-produce.ts [RECORDS]

import assert from "node:assert/strict";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request } from "node:http";
import { text } from "node:stream/consumers";
import { Gofka } from "../src/library/index.ts";

const PER_REQUEST = 500;
const DATA = JSON.stringify({
  id: 4711,
  customer: "de-1234",
  total: 129.95,
  note: "x".repeat(100),
});
const FIELDS = `"key":{"type":"STRING","data":"de-1234"},"value":{"type":"JSON","data":${DATA}}`;

const records = Number(process.argv[2] ?? 200_000);
const node = await Gofka.start({ workers: 1, config: { "gofka.http.port": 0 } });
const V3_PATH = "/v3/clusters/gofka/topics/bench/records";

/** Returns the number of records that were written. */
async function post(path: string, type: string, body: string): Promise<number> {
  const upload = request(new URL(path, node.consoleUrl!), {
    method: "POST",
    headers: { "content-type": type },
  });
  const [response] = (await once(upload.end(body), "response")) as [IncomingMessage];
  return (await text(response)).match(/"offset":\d/g)?.length ?? 0;
}

async function measure(name: string, requests: number, send: () => Promise<number>): Promise<void> {
  const [startMs, startCpu] = [performance.now(), process.cpuUsage()];
  let written = 0;
  for (let at = 0; at < requests; at++) written += await send();
  const { user, system } = process.cpuUsage(startCpu);
  assert.ok(written > 0 && written % requests === 0, `${name}: records failed`);
  const rate = Math.round((written * 1_000) / (performance.now() - startMs));
  const cpu = ((user + system) / written).toFixed(1);
  console.log(`${name}: ${written} records, ${rate} records/s, ${cpu} µs of CPU per record`);
}

const listOf = (item: (at: number) => string): string =>
  Array.from({ length: PER_REQUEST }, (_, at) => item(at)).join(",");
const stream = `{${FIELDS}}\n`.repeat(records);
const batch = `{"entries":[${listOf((at) => `{"id":"${at}",${FIELDS}}`)}]}`;
const v2 = `{"records":[${listOf(() => `{"key":"de-1234","value":${DATA}}`)}]}`;
const json = "application/json";

await post(V3_PATH, json, `{${FIELDS}}`.repeat(5_000));
await measure("one stream", 1, () => post(V3_PATH, json, stream));
await measure(`batches of ${PER_REQUEST}`, Math.ceil(records / PER_REQUEST), () =>
  post(`${V3_PATH}:batch`, json, batch),
);
await measure(`v2, ${PER_REQUEST} per request`, Math.ceil(records / PER_REQUEST), () =>
  post("/topics/bench", "application/vnd.kafka.json.v2+json", v2),
);
await measure("one per request", 2_000, () => post(V3_PATH, json, `{${FIELDS}}`));
await node.stop();
