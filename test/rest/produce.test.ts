// Writing records over HTTP: v3's stream and batch, and v2.

import assert from "node:assert/strict";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { text as textOf } from "node:stream/consumers";
import { after, describe, test } from "node:test";
import type { ReceivedMessage } from "../../clients/node/src/index.ts";
import { Backlog } from "../../src/rest/routes/v3/produce/backlog.ts";
import { Pipeline } from "../../src/rest/routes/v3/produce/pipeline.ts";
import { Upload } from "../../src/rest/routes/v3/produce/upload.ts";
import { openCluster, serveApi, serveNode } from "./served-api.ts";

const api = await serveNode({ config: { "group.initial.rebalance.delay.ms": 0 } });
const admin = api.kafka.admin();
after(() => Promise.all([admin.disconnect(), api.close()]));

const json = { "content-type": "application/json" };
const recordsUrl = (topic: string) => `${api.clusterUrl}/topics/${topic}/records`;
const linesIn = (text: string) =>
  text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
const valued = (data: string, type = "JSON") => `{"value":{"type":"${type}","data":${data}}}`;
const endOf = async (topic: string) => (await admin.fetchTopicOffsets(topic))[0]!.high;

async function post(url: string, body: string | Uint8Array<ArrayBuffer>, headers = json) {
  const response = await fetch(url, { method: "POST", headers, body });
  return { status: response.status, lines: linesIn(await response.text()) };
}

function open(topic: string) {
  const upload = request(recordsUrl(topic), { method: "POST", headers: json });
  const response = once(upload, "response").then(([first]) => first as IncomingMessage);
  return { upload, response };
}

async function stored(topic: string): Promise<ReceivedMessage[]> {
  const [count, messages] = [await endOf(topic), [] as ReceivedMessage[]];
  await using consumer = api.kafka.consumer({ groupId: topic });
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await new Promise((resolve) => {
    void consumer.run({
      eachMessage: async ({ message }) => void (messages.push(message) === count && resolve(0)),
    });
  });
  return messages;
}

const valuesIn = async (topic: string) =>
  (await stored(topic)).map(({ value }) => value?.toString() ?? null);

describe("a stream of records", () => {
  test("writes the key, headers, partition and timestamp", async () => {
    await admin.createTopics({ topics: [{ topic: "full", numPartitions: 1 }] });
    const timestamp = "2021-02-05T19:14:42.000Z";
    const { body } = await api.call("POST", "/topics/full/records", {
      partition_id: 0,
      headers: [
        { name: "a", value: "MQ==" },
        { name: "a", value: "Mg==" },
        { name: "b", value: null },
      ],
      key: { type: "BINARY", data: "/wA=" },
      value: { type: "STRING", data: "é" },
      timestamp,
    });
    assert.deepEqual(body, {
      error_code: 200,
      cluster_id: body.cluster_id,
      topic_name: "full",
      partition_id: 0,
      offset: 0,
      timestamp,
      key: { type: "BINARY", size: 2 },
      value: { type: "STRING", size: 2 },
    });
    const [message] = await stored("full");
    assert.deepEqual(
      [message!.key, Number(message!.timestamp)],
      [Buffer.of(255, 0), Date.parse(timestamp)],
    );
    assert.deepEqual([String(message!.headers["a"]), message!.headers["b"]], ["1,2", null]);
  });

  test("keeps the text of numbers, the order of fields, and 10,000 levels", async () => {
    const deep = "[".repeat(10_000) + "]".repeat(10_000);
    const data = ['{ "b": 9007199254740993, "1": [1.10, "a \\" ,:}"] }', deep, "null"];
    await post(recordsUrl("exact"), data.map((each) => valued(each)).join("\n"));
    assert.deepEqual(await valuesIn("exact"), [
      '{"b":9007199254740993,"1":[1.10,"a \\" ,:}"]}',
      deep,
      null,
    ]);
  });

  test("gives each record its own error code, and stops at broken JSON", async () => {
    const cases: [string, number][] = [
      [valued("1"), 200],
      [valued('"!"', "BINARY"), 400],
      [valued('"\\ud800"', "STRING"), 400],
      ['{"valeu":1}', 400],
      ['{"value":{"data":1}}', 400],
      ['{"timestamp":"1969-01-01T00:00:00Z"}', 400],
      ["{nonsense}", 400],
      ['{"partition_id":5}', 40403],
      [valued(`"${"x".repeat(2_000_000)}"`), 413],
      [valued(`[${"0,".repeat(1_000_000)}0]`), 413],
      [valued("2"), 200],
      [`} ${valued("3")}`, 400],
    ];
    const { status, lines } = await post(recordsUrl("mixed"), cases.map(([text]) => text).join(""));
    assert.deepEqual(
      [status, lines.map((line) => line.error_code)],
      [200, cases.map(([, code]) => code)],
    );
    assert.deepEqual(await valuesIn("mixed"), ["1", "2"]);
  });

  test("writes to a topic that was deleted and created again", async () => {
    await post(recordsUrl("again"), valued("1"));
    await admin.deleteTopics({ topics: ["again"] });
    await admin.createTopics({ topics: [{ topic: "again" }] });
    assert.equal((await post(recordsUrl("again"), valued("2"))).lines[0].offset, 0);
  });

  test("rejects an empty body and invalid UTF-8", async () => {
    assert.equal((await post(recordsUrl("none"), " ")).status, 422);
    const { lines } = await post(
      recordsUrl("none"),
      Buffer.from(valued('"\xff"', "STRING"), "latin1"),
    );
    assert.match(lines[0].message, /^invalid JSON/);
  });

  test("answers while the upload is open, and drops its unfinished record", async () => {
    const { upload, response } = open("cut");
    upload.write(valued("1") + valued("22").slice(0, -3));
    const [line] = await once(
      createInterface(await response).on("error", () => {}),
      "line",
    );
    assert.equal(JSON.parse(line).offset, 0);
    upload.destroy();
    assert.equal((await post(recordsUrl("cut"), valued("3"))).lines[0].offset, 1);
  });

  test("returns all results to a client that reads only after its upload", async () => {
    const { upload, response } = open("late");
    const count = 30_000;
    upload.end(valued(`"${"x".repeat(200)}"`).repeat(count));
    await once(upload, "finish");
    const lines = linesIn(await textOf(await response));
    assert.equal(lines.length, count);
    assert.ok(lines.every(({ offset }, at) => offset === at));
  });

  test("rejects a 200 MiB object long before its end", async () => {
    const { upload, response } = open("huge");
    const piece = Buffer.alloc(1024 * 1024, "x");
    let sent = 0;
    function* pieces() {
      yield '{"value":{"type":"STRING","data":"';
      for (; sent < 200; sent++) yield piece;
    }
    Readable.from(pieces(), { objectMode: false }).pipe(upload);
    assert.equal((await response).statusCode, 413);
    assert.ok(sent < 100, `${sent} MiB`);
    upload.destroy();
  });
});

describe("unread results", () => {
  const [chunks, perChunk] = [20, 100];
  function start(patienceMs: number) {
    const raw = Readable.from(
      Array.from({ length: chunks }, () => Buffer.from("{}".repeat(perChunk))),
    );
    const backlog = new Backlog({ bytes: 1, patienceMs });
    const state = { submitted: 0 };
    const submit = async () => ({
      result: Promise.resolve({ at: state.submitted++, pad: "x".repeat(1_000) }),
    });
    const upload = new Upload({
      raw: raw as IncomingMessage,
      signal: new AbortController().signal,
    });
    const ended = new Pipeline(submit, backlog).run(upload).then(() => backlog.end());
    return {
      raw,
      state,
      ended,
      read: async () => linesIn(await textOf(Readable.from(backlog.chunks()))),
    };
  }

  test("all reach a client that reads, even if the backlog is full", async () => {
    assert.equal((await start(60_000).read()).length, chunks * perChunk);
  });

  test("end the stream if the client never reads, with a result for each written record", async () => {
    const { raw, state, ended, read } = start(1);
    await Promise.all([ended, once(raw, "end")]);
    const lines = await read();
    assert.ok(state.submitted < chunks * perChunk);
    assert.deepEqual([lines.length, lines.at(-1).error_code], [state.submitted + 1, 429]);
    assert.match(lines.at(-1).message, new RegExp(`after the first ${state.submitted} `));
  });
});

test("writes a batch, and reports successes and failures by id", async () => {
  const url = `${recordsUrl("batch")}:batch`;
  const entry = (id: string, record: string) => `{"id":"${id}",${record.slice(1)}`;
  const {
    status,
    lines: [body],
  } = await post(
    url,
    `{"entries":[${entry("a", valued("1", "BINARY"))},${entry("b", valued("1.10"))}]}`,
  );
  assert.deepEqual(
    [status, body.successes[0].id, body.failures[0].id, body.failures[0].error_code],
    [207, "b", "a", 400],
  );
  assert.equal((await post(url, '{"entries":[{"id":"a"},{"id":"a"}]}')).status, 400);
  assert.deepEqual(await valuesIn("batch"), ["1.10"]);
});

test("encodes with a registered schema", async (t) => {
  const registry = createServer(({ url }, response) => {
    response.statusCode = /^\/(?:subjects\/avro-value\/|schemas\/ids\/7)/.test(url!) ? 200 : 404;
    response.end(JSON.stringify({ id: 7, version: 3, schema: '"long"' }));
  }).listen(0, "127.0.0.1");
  await once(registry, "listening");
  const schemaRegistryUrl = `http://127.0.0.1:${(registry.address() as AddressInfo).port}`;
  const other = await serveApi(openCluster(api.node.bootstrapServers, { schemaRegistryUrl }));
  t.after(() => other.close().finally(() => registry.close().closeAllConnections()));
  const values = [
    { data: 1 },
    { data: "a" },
    { type: "PROTOBUF", data: 1 },
    { schema: '"long"', data: 1 },
    { schema_id: 7, data: 2 },
  ];
  const { lines } = await post(
    `${other.clusterUrl}/topics/avro/records`,
    values.map((value) => JSON.stringify({ value })).join(""),
  );
  assert.deepEqual(
    lines.map((line) => line.error_code),
    [200, 400, 400, 400, 200],
  );
  assert.deepEqual(lines[0].value, {
    type: "AVRO",
    size: 6,
    subject: "avro-value",
    schema_id: 7,
    schema_version: 3,
  });
  assert.deepEqual(await valuesIn("avro"), ["\0\0\0\0\x07\x02", "\0\0\0\0\x07\x04"]);
});

describe("v2", () => {
  const as = (format: string) => ({ "content-type": `application/vnd.kafka.${format}.v2+json` });

  test("writes JSON and binary records", async () => {
    const url = `${api.url}/topics/v2`;
    const { lines } = await post(
      url,
      '{"records":[{"key":"k","value":{"n": 1.10}},{"value":1,"partition":9}]}',
      as("json"),
    );
    assert.deepEqual(lines[0], {
      offsets: [
        { partition: 0, offset: 0, error_code: null, error: null },
        { partition: null, offset: null, error_code: 50002, error: lines[0].offsets[1].error },
      ],
      key_schema_id: null,
      value_schema_id: null,
    });
    await post(`${url}/partitions/0`, '{"records":[{"value":"aGk="}]}', as("binary"));
    assert.equal(
      (await post(url, '{"records":[{"value":"aGk="},{"value":"!"}]}', as("binary"))).status,
      422,
    );
    assert.equal((await post(url, '{"records":[{"value":1}]}', as("avro"))).status, 415);
    assert.deepEqual(await valuesIn("v2"), ['{"n":1.10}', "hi"]);
  });

  test("points consumers to the route that reads without one", async () => {
    const { status, lines } = await post(`${api.url}/consumers/group`, "{}");
    assert.equal(status, 404);
    assert.match(lines[0].message, /GET \/v3\/clusters\/.*\/records$/);
  });
});
