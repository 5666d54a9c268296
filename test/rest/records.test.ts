// The routes that read records, and the client's reader below them.

import assert from "node:assert/strict";
import { after, describe, it } from "node:test";
import type { Message } from "../../clients/node/src/index.ts";
import { TopicLog } from "../../src/records/scan/topic-log.ts";
import { withSchemaId } from "../../src/records/schemas/wire-format.ts";
import type { ShownRecord } from "../../src/rest/routes/records/shown-record.ts";
import { gofkaAt } from "../cli/verbs/stage.ts";
import { mockRegistry } from "./mock-registry.ts";
import { scratchDirectory } from "../support/scratch.ts";
import { serveNode } from "./served-api.ts";

const registry = await mockRegistry();
const config = { "message.max.bytes": 30_000_000 };
const api = await serveNode({ workers: 1, config }, { schemaRegistryUrl: registry.url });
const gofka = gofkaAt(api.node.bootstrapServers);
const admin = api.kafka.admin();
const producer = api.kafka.producer({ linger: 0 });
after(async () => {
  await Promise.all([admin.disconnect(), producer.disconnect()]);
  registry.close();
  await api.close();
});

type Query = Readonly<Record<string, string | number>>;

const pathOf = (topic: string, route: string, query: Query = {}): string =>
  `/topics/${topic}/${route}?${new URLSearchParams(query as Record<string, string>).toString()}`;
const get = (...path: Parameters<typeof pathOf>) => api.call("GET", pathOf(...path));
const download = (...path: Parameters<typeof pathOf>) => fetch(api.clusterUrl + pathOf(...path));
const texts = (data: readonly ShownRecord[]) => data.map(({ value }) => value?.text);
const numbers = (data: readonly ShownRecord[]) => texts(data).map((text) => JSON.parse(text!).n);
const upTo = (count: number): number[] => Array.from({ length: count }, (_, n) => n);
const send = (topic: string, messages: readonly Message[]) => producer.send({ topic, messages });

async function create(topic: string, numPartitions: number, messages: readonly Message[] = []) {
  await admin.createTopics({ topics: [{ topic, numPartitions }] });
  if (messages.length > 0) await send(topic, messages);
}

/** Yields a stream's events. Leaving the loop, or calling `return`, disconnects. */
async function* events(...path: Parameters<typeof pathOf>) {
  const response = await download(...path);
  assert.equal(response.status, 200);
  let rest = "";
  for await (const text of response.body!.pipeThrough(new TextDecoderStream())) {
    const parts = (rest + text).split("\n\n");
    rest = parts.pop()!;
    for (const part of parts) yield JSON.parse(part.slice("data: ".length));
  }
}

async function restOf<Event>(stream: AsyncIterable<Event>): Promise<Event[]> {
  const all: Event[] = [];
  for await (const event of stream) all.push(event);
  return all;
}

async function allPages(topic: string, query: Query): Promise<ShownRecord[]> {
  const data: ShownRecord[] = [];
  for (let more = {}; ;) {
    const { body } = await get(topic, "records", { ...query, ...more });
    data.push(...body.data);
    if (body.progress.cursor === null) return data;
    more = { cursor: body.progress.cursor };
  }
}

const START_MS = Date.now() - 60_000;
/** Record `n` has the time `START_MS + n`. The partitions have very different sizes. */
const orders = upTo(3_000).map((n) => ({
  partition: n % 100 === 0 ? 0 : n < 2_000 ? 1 : 2,
  timestamp: START_MS + n,
  key: `${n % 2 === 0 ? "de" : "fr"}-${n}`,
  value: JSON.stringify({ n, padding: "x".repeat(100) }),
}));
await create("orders", 4, orders);

describe("a page of records", () => {
  it("is merged by time, and its cursor continues in either direction", async () => {
    assert.deepEqual(numbers(await allPages("orders", { limit: 700 })), upTo(3_000));
    const newest = await allPages("orders", { limit: 700, order: "newest" });
    assert.deepEqual(numbers(newest), upTo(3_000).reverse());
    const filter = 'key startsWith "de-" and key endsWith "50"';
    const expected = upTo(30).map((n) => 2_950 - n * 100);
    assert.deepEqual(
      numbers(await allPages("orders", { limit: 7, order: "newest", filter })),
      expected,
    );
  });

  it("returns each record once, although sizes and times vary", async () => {
    const messages = upTo(600).map((n) => ({
      partition: n % 3,
      timestamp: START_MS + ((n * 7_919) % 500),
      key: `${n}`,
      value: "x".repeat(n % 3 === 0 && n > 100 && n < 150 ? 700_000 : 10),
    }));
    await create("mixed", 3, messages.slice(0, 300));
    await send("mixed", messages.slice(300));
    for (const order of ["oldest", "newest"]) {
      const data = await allPages("mixed", { order, limit: 250 });
      const expected = order === "oldest" ? upTo(200) : upTo(200).reverse();
      for (const partition of [0, 1, 2]) {
        const own = data.filter(({ partition_id }) => partition_id === partition);
        assert.deepEqual(
          own.map(({ offset }) => offset),
          expected,
        );
      }
    }
  });

  it("starts and ends at a time or an offset, in chosen partitions", async () => {
    const period = { from_ms: START_MS + 1_998, until_ms: START_MS + 2_002 };
    assert.deepEqual(numbers(await allPages("orders", period)), [1_998, 1_999, 2_000, 2_001]);
    const offsets = { partition: 0, from_offset: 2, until_offset: 4, order: "newest" };
    assert.deepEqual(numbers(await allPages("orders", offsets)), [300, 200]);
    assert.deepEqual(await allPages("orders", { from_ms: START_MS + 9_999 }), []);
    assert.deepEqual(await allPages("orders", { from_offset: 2 ** 52 }), []);
  });

  it("keeps to from_offset when a shorter partition grows between two pages", async () => {
    const toPartition = (partition: number, count: number) =>
      upTo(count).map((n) => ({ partition, value: `${partition}:${n}` }));
    await create("uneven", 2, toPartition(0, 4));
    const query = { from_offset: 2, limit: 1 };
    const { cursor } = (await get("uneven", "records", query)).body.progress;
    await send("uneven", toPartition(1, 3));
    assert.deepEqual(texts(await allPages("uneven", { ...query, cursor })), ["0:3", "1:2"]);
  });

  it("has the last N records despite transaction markers and aborted records", async () => {
    await create("paid", 1);
    await using writer = api.kafka.producer({ transactionalId: "paid", linger: 0 });
    for (const [at, count] of [1, 1, 1, 300, 1].entries()) {
      const transaction = await writer.transaction();
      await transaction.send({
        topic: "paid",
        messages: upTo(count).map(() => ({ value: `${at}` })),
      });
      await (at < 3 ? transaction.commit() : transaction.abort());
    }
    const last = async (isolation: string) =>
      texts((await get("paid", "records", { order: "newest", limit: 3, isolation })).body.data);
    assert.deepEqual(await last("read_committed"), ["2", "1", "0"]);
    assert.deepEqual(await last("read_uncommitted"), ["4", "3", "3"]);
    assert.match((await get("paid", "partitions/0/records/1")).body.message, /transaction marker/);
  });

  it("says when retention has deleted offsets", async () => {
    await create(
      "aged",
      1,
      upTo(5).map((n) => ({ value: `${n}` })),
    );
    const { cursor } = (await get("aged", "records", { limit: 1 })).body.progress;
    await admin.deleteTopicRecords({ topic: "aged", partitions: [{ partition: 0, offset: 3 }] });
    const { data, progress } = (await get("aged", "records", { cursor })).body;
    assert.deepEqual(texts(data), ["3", "4"]);
    assert.match(progress.notices[0], /starts at offset 3/);
    const tail = events("aged", "records:tail", { cursor });
    const { value: event } = await tail.next();
    assert.deepEqual([texts(event.data), event.notices], [["3", "4"], progress.notices]);
    await tail.return();
    assert.match((await get("aged", "partitions/0/records/1")).body.message, /now starts at 3/);
    assert.match((await get("aged", "partitions/0/records/9")).body.message, /ends before it/);
    await admin.deleteTopics({ topics: ["aged"] });
    await create("aged", 1, [{ value: "new" }]);
    assert.equal((await get("aged", "records", { cursor })).status, 409);
    assert.deepEqual(texts(await allPages("aged", {})), ["new"]);
  });

  it("rejects bad parameters before any stream starts", async () => {
    for (const route of ["records", "records:search", "records:tail", "records:export"]) {
      assert.equal((await get("none", route)).status, 404);
      assert.equal((await get("orders", route, { partition: 4 })).status, 404);
      assert.equal((await get("orders", route, { cursor: "b~~1" })).status, 400);
      assert.match((await get("orders", route, { filter: "n > 1" })).body.message, /value\.n/);
    }
    const { body } = await api.call("GET", "/filters:check?filter=key%20%3E");
    assert.equal(body.error.position, 5);
  });
});

describe("unusual records", () => {
  const deep = `${"[".repeat(10_000)}${"]".repeat(10_000)}`;
  const invalid = Buffer.from([0xff, 0xfe, 0x61]);
  const messages: readonly Message[] = [
    { key: null, value: null, headers: { a: ["1", "2"], b: null, c: invalid } },
    { key: invalid, value: '{"id":9007199254740993,"price":1.10}' },
    { key: "=1+1", value: '@say "hi",\n<b>' },
    { key: "-5", value: deep },
  ];

  it("are shown as text, with their format", async () => {
    await create("odd", 1, messages);
    const data = await allPages("odd", {});
    assert.deepEqual(
      data.map(({ key, value }) => `${key?.format} ${value?.format} ${value?.is_truncated}`),
      ["undefined undefined undefined", "hex json false", "text text false", "text json true"],
    );
    assert.equal(data[1]!.value!.text, messages[1]!.value);
    const headers = data[0]!.headers.map(({ name, value }) => `${name}=${value?.text}`);
    assert.deepEqual(headers, ["a=1", "a=2", "b=undefined", "c=fffe61"]);
    assert.equal((await get("odd", "partitions/0/records/3")).body.value.text, deep);
    const forced = await allPages("odd", { key_format: "base64", value_format: "json" });
    assert.deepEqual(
      [forced[1]!.key!.text, forced[2]!.value!.problem],
      ["//5h", "isn't valid JSON"],
    );
    assert.equal((await get("odd", "partitions/0/records/0/value")).status, 404);
  });

  it("survive an export that gofka produce reads back", async () => {
    const lines = await (await download("odd", "records:export")).text();
    await create("copy", 1);
    assert.equal((await gofka("produce copy --format json", { stdin: lines })).code, 0);
    const copied = await (await download("copy", "records:export")).text();
    assert.equal(copied.replaceAll('"topic":"copy"', '"topic":"odd"'), lines);
    assert.equal(lines.split("\n").length, 5);
  });

  it("can't run as formulas in a CSV export", async () => {
    const response = await download("odd", "records:export", { format: "csv", from_offset: 2 });
    assert.equal(response.headers.get("content-disposition"), 'attachment; filename="odd.csv"');
    const rows = (await response.text()).split("\r\n").map((row) => row.replace(/,[^,]+Z/, ""));
    assert.deepEqual(rows.slice(1), [
      `0,2,"'=1+1","'@say ""hi"",\n<b>",`,
      `0,3,"-5","${deep}",`,
      "",
    ]);
  });

  it("of 20 MiB are previewed with their true size, and downloaded whole", async () => {
    const value = Buffer.alloc(20 * 1024 * 1024, "é");
    await create("big", 1, [{ value: "first" }, { value }, { value: "last" }]);
    const data = await allPages("big", { order: "newest" });
    assert.deepEqual(texts(data), ["last", "é".repeat(1_000), "first"]);
    assert.equal(data[1]!.value!.size, value.length);
    const whole = await download("big", "partitions/0/records/1/value");
    assert.ok(value.equals(await whole.bytes()));
    const { progress } = (await get("big", "records", { filter: 'value matches "^l.st"' })).body;
    assert.equal(progress.matched, 1);
    assert.match(progress.notices[0], /offset 1 of partition 0 is too large/);
    assert.equal(
      (await get("big", "records:export", { filter: 'value matches "x+y"', from_offset: 1 }))
        .status,
      503,
    );
  });
});

describe("a search", () => {
  it("reports progress, and continues from its cursor", async () => {
    const query = { filter: "value.n in [5, 2500, 2999]", limit: 2 };
    const first = await restOf(events("orders", "records:search", query));
    assert.deepEqual([first[0].progress.scanned, first[0].progress.total], [0, 3_000]);
    assert.deepEqual(numbers(first.flatMap(({ data }) => data)), [5, 2_500]);
    const { cursor, scanned } = first.at(-1).progress;
    const rest = await restOf(events("orders", "records:search", { ...query, cursor }));
    assert.deepEqual(numbers(rest.flatMap(({ data }) => data)), [2_999]);
    const { progress, is_last } = rest.at(-1);
    assert.deepEqual([scanned + progress.scanned, progress.cursor, is_last], [3_000, null, true]);
  });

  it("is one of a bounded number, and stops when its client disconnects", async () => {
    // Each search waits for this schema.
    await create("slow", 1, [{ value: withSchemaId(777, Buffer.from("x")) }]);
    const gate = Promise.withResolvers<void>();
    registry.state.gate = gate.promise;
    const searches = upTo(16).map(() => events("slow", "records:search"));
    await Promise.all(searches.map((search) => search.next()));
    assert.equal((await get("orders", "records")).status, 429);
    await Promise.all(searches.map((search) => search.return()));
    while ((await get("orders", "records")).status !== 200);
    gate.resolve();
  });
});

describe("records with a schema", () => {
  const id = registry.add("n", {
    type: "record",
    name: "N",
    fields: [{ name: "n", type: "long" }],
  });
  const keyId = registry.add("key", '"string"');
  const key = withSchemaId(keyId, Buffer.from("\x02k"));
  const messages = [[2], [4], [0x80]].map((n) => ({
    key,
    value: withSchemaId(id, Buffer.from(n)),
  }));

  it("are decoded for display and for filters", async () => {
    await create("avro", 1, messages);
    const data = await allPages("avro", { filter: 'key == "k" and value.n != 1' });
    assert.deepEqual(
      data.map(({ value }) => [value!.format, value!.text, value!.schema_id, value!.problem]),
      [
        ["avro", '{"n":2}', id, null],
        ["hex", "000000000180", null, "doesn't fit schema 1: it's cut short"],
      ],
    );
  });

  it("are decoded with the registry of a profile", async (t) => {
    const set = { XDG_CONFIG_HOME: scratchDirectory(t) };
    const brokers = api.node.bootstrapServers;
    await gofka(`profile create p -b ${brokers} --schema-registry ${registry.url}`, { set });
    assert.equal(
      (await gofka("consume avro --until end --profile p", { set })).out.split("\n")[1],
      '{"n":2}',
    );
  });

  it("are decoded and filtered by gofka consume", async () => {
    const consume = `consume avro --until end --schema-registry ${registry.url}`;
    const { out, err } = await gofka(`${consume} --filter 'value.n > 1' --format '%k %s'`);
    assert.equal(out, 'k {"n":2}');
    assert.match(err, /^can't decode the value of avro-0 at offset 2: doesn't fit schema 1/);
    const plain = await gofka(
      `consume orders --until end --filter 'value.n < 3' --where n=2 --format %k`,
    );
    assert.equal(plain.out, "de-2");
    const wrong = await gofka("consume orders --filter 'n > 1'");
    assert.deepEqual([wrong.code, /character 1: unknown field/.test(wrong.err)], [2, true]);
  });
});

describe("a live tail", { concurrency: true }, () => {
  it("starts with the last records, skips a burst, and resumes from its cursor", async () => {
    await create("live", 1, [{ value: "a" }, { value: "b" }]);
    const tail = events("live", "records:tail", { last: 1, limit: 2 });
    assert.deepEqual(texts((await tail.next()).value.data), ["b"]);
    await send("live", [{ value: "c" }]);
    const { data, skipped, cursor } = (await tail.next()).value;
    assert.deepEqual([texts(data), skipped], [["c"], 0]);
    await tail.return();
    await send(
      "live",
      upTo(50).map((n) => ({ value: `${n}` })),
    );
    const resumed = events("live", "records:tail", { cursor, limit: 2 });
    const burst = (await resumed.next()).value;
    assert.deepEqual([texts(burst.data), burst.skipped], [["48", "49"], 48]);
    await admin.deleteTopics({ topics: ["live"] });
    const [last, ...more] = await restOf(resumed);
    assert.deepEqual([last.error.error_code, more], [40403, []]);
  });

  it("picks up new partitions", async () => {
    await create("growing", 1);
    const tail = events("growing", "records:tail", { filter: "wanted" });
    assert.deepEqual((await tail.next()).value.data, []);
    await admin.createPartitions({ topicPartitions: [{ topic: "growing", count: 2 }] });
    await send(
      "growing",
      ["other", "wanted"].map((value) => ({ partition: 1, value })),
    );
    for await (const { data } of tail) {
      if (data.length === 0) continue;
      assert.deepEqual(texts(data), ["wanted"]);
      return;
    }
    assert.fail("the tail ended");
  });
});

describe("the client's reader", () => {
  it("returns a batch or an error for each range", async () => {
    await using reader = api.kafka.reader();
    const ranges = [
      { partition: 0, offset: 3, until: 5 },
      { partition: 3, offset: 0 },
      { partition: 1, offset: 99_999 },
    ];
    const batches = await reader.read({ topic: "orders", ranges });
    assert.deepEqual(
      batches.map(({ records, nextOffset, endOffset, error }) => {
        return [Array.from(records, ({ offset }) => offset), nextOffset, endOffset, error?.code];
      }),
      [
        [[3, 4], 5, 30, undefined],
        [[], 0, 0, undefined],
        [[], 99_999, -1, "OFFSET_OUT_OF_RANGE"],
      ],
    );
  });

  it("rejects invalid arguments, a missing topic and an aborted read", async () => {
    await using reader = api.kafka.reader();
    const [topic, range] = ["orders", { partition: 0, offset: 0 }];
    await assert.rejects(reader.read({ topic, ranges: [{ ...range, offset: -1 }] }), TypeError);
    await assert.rejects(reader.read({ topic, ranges: [range, range] }), /same partition twice/);
    await assert.rejects(reader.read({ topic: "none", ranges: [range] }), /UNKNOWN_TOPIC/);
    const stop = new AbortController();
    const reading = reader.read({ topic, ranges: [range], signal: stop.signal });
    stop.abort();
    await assert.rejects(reading, { name: "AbortError" });
  });
});

it("fails an export whose topic is deleted and created again meanwhile", async (t) => {
  await create("reborn", 1, [{ value: "old" }]);
  const { mock } = t.mock.method(TopicLog.prototype, "ends", async function (this: TopicLog) {
    mock.restore();
    const ends = await this.ends();
    await admin.deleteTopics({ topics: ["reborn"] });
    await create("reborn", 1, [{ value: "new" }]);
    return ends;
  });
  assert.equal((await download("reborn", "records:export")).status, 409);
});
