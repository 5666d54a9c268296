import assert from "node:assert/strict";
import { createServer } from "node:net";
import type { AddressInfo } from "node:net";
import { describe, it } from "node:test";
import { formOf } from "../../../src/cli/frame/call.ts";
import { explainError } from "../../../src/cli/frame/errors.ts";
import type { Row } from "../../../src/cli/frame/output.ts";
import type { Fields } from "../../../src/cli/frame/verb.ts";
import { ClientError } from "../../../clients/node/src/client-error.ts";
import { Gofka } from "../../../src/library/index.ts";
import { gofka } from "./stage.ts";

const fields = {
  name: "a name",
  count: "a number",
  note: { description: "hardly ever there", isRare: true },
  more: { description: "for --format wide", isWide: true },
} as const satisfies Fields;
const row: Row = { name: "orders", count: 12, note: null, more: ["x", "y"] };

type How = Parameters<typeof formOf>[1];
const shown = (rows: readonly Row[], how: Partial<How>, of: Fields = fields): string =>
  formOf(rows, { fields: of, format: "text", isOne: false, columns: Infinity, ...how });

describe("output formats", () => {
  it("prints a table, extra columns in wide, and one field per line if too narrow", () => {
    assert.equal(shown([row], {}), "NAME    COUNT\norders     12\n");
    assert.equal(shown([row], { format: "wide" }), "NAME    COUNT  MORE\norders     12  x,y\n");
    assert.equal(
      shown([row, row], { columns: 12 }),
      "name   orders\ncount  12\n\nname   orders\ncount  12\n",
    );
  });

  it("prints all fields in JSON and YAML", () => {
    assert.deepEqual(JSON.parse(shown([row], { format: "json" })), [row]);
    assert.deepEqual(JSON.parse(shown([row], { format: "json", isOne: true })), row);
    const tricky = { name: "yes", count: -1, note: "a: b\n- c", more: [[1], { a: [] }] };
    assert.equal(
      shown([tricky], { format: "yaml" }),
      '- name: "yes"\n  count: -1\n  note: "a: b\\n- c"\n  more:\n    - - 1\n    - a: []\n',
    );
  });

  it("escapes formulas in CSV and prints a line per nested row", () => {
    const cells = { name: '=HYPERLINK("x")', count: -1, note: "-1", more: ["+a"] };
    assert.equal(
      shown([cells], { format: "csv" }),
      'name,count,note,more\r\n"\'=HYPERLINK(""x"")",-1,-1,\'+a\r\n',
    );
    const nested = {
      group: "its id",
      parts: { description: "its partitions", of: { at: "where" } },
    };
    const rows = [
      { group: "g", parts: [{ at: 1 }, { at: 2 }] },
      { group: "h", parts: [] },
    ];
    assert.equal(shown(rows, { format: "csv" }, nested), "group,parts.at\r\ng,1\r\ng,2\r\nh,\r\n");
  });

  it("escapes control characters in every format", () => {
    const evil = { ...row, name: "\u001b]0;x\u0007\u009b2J\u202e\r\nb" };
    for (const format of ["text", "wide", "json", "yaml", "csv"] as const) {
      const text = shown([evil], { format });
      assert.doesNotMatch(text.replace(/[\r\n]/g, ""), /[\p{Cc}\u202e]/u, format);
      assert.match(text, /\\u001b/, format);
    }
  });

  it("prints integers beyond 2^53 as strings", () => {
    const [read] = JSON.parse(shown([{ name: 2n ** 60n }], { format: "json" })) as [Row];
    assert.equal(read["name"], "1152921504606846976");
  });
});

describe("usage errors", () => {
  const cases: readonly (readonly [line: string, message: string])[] = [
    ["topcis list", 'unknown command "topcis"; did you mean gofka topics?'],
    ["topics lst", 'unknown command "gofka topics lst"; did you mean gofka topics list?'],
    ["cluster pasue", 'unknown command "gofka cluster pasue"; did you mean gofka cluster pause?'],
    ["topics list --foramt json", "unknown option --foramt; did you mean --format?"],
    ["topics list --format xml", '--format must be one of text, wide, json, yaml, csv; got "xml"'],
    ["topics create", "missing argument TOPIC...; usage: gofka topics create TOPIC..."],
    ["groups explain a b", 'unexpected argument "b"; gofka groups explain takes only GROUP'],
    ["topics create a --partitions 0", '--partitions must be an integer from 1 to 100000, got "0"'],
    ["topics create a --config b", '--config must be KEY=VALUE, got "b"'],
    [
      "topics list -b here",
      '--bootstrap-server: brokers: "here" is not host:port; write it like "here:9092"',
    ],
    [
      "groups reset g",
      "gofka groups reset requires exactly one of --to-earliest, --to-latest, --to-offset, --to-datetime, --by-duration, --shift-by, --to-current, --from-file",
    ],
    [
      "groups reset g --to-datetime noon",
      '--to-datetime must be a time like 2026-01-31T08:00:00Z, got "noon"',
    ],
  ];
  for (const [line, message] of cases) {
    it(`rejects: gofka ${line}`, async () => {
      assert.deepEqual(await gofka(line), { code: 2, out: "", err: `gofka: ${message}\n` });
    });
  }

  it("validates environment variables like options", async () => {
    const wrong = await gofka("topics list", { set: { GOFKA_FORMAT: "xml" } });
    assert.match(wrong.err, /^gofka: GOFKA_FORMAT must be one of text/);
    const late = await gofka("topics list", { set: { GOFKA_TIMEOUT: "soon" } });
    assert.match(late.err, /^gofka: GOFKA_TIMEOUT must be seconds/);
  });

  it("prints help pages", async () => {
    const { out } = await gofka("--help");
    const nouns = [...out.matchAll(/^ {2}([a-z-]+) {2,}/gm)].map(([, noun]) => noun!);
    assert.ok(nouns.includes("topics") && nouns.includes("start"));
    const { out: page } = await gofka("topics create --help");
    assert.match(page, /^Usage: gofka topics create TOPIC\.\.\. \[options\]\n/);
    assert.match(page, /--partitions N/);
  });
});

describe("connection errors", () => {
  /** Runs a local server that replies to each connection with `answer`. */
  async function serving(answer: string | undefined, use: (address: string) => Promise<void>) {
    const server = createServer((socket) => {
      socket.on("error", () => {});
      if (answer === undefined) socket.destroy();
      else socket.once("data", () => socket.end(answer));
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    try {
      await use(address);
    } finally {
      await new Promise((resolve) => server.close(resolve));
    }
  }

  it("appends a hint to a broker's message without its period", () => {
    const error = new ClientError("refused", "TOPIC_ALREADY_EXISTS", "Topic 'a' already exists.");
    assert.match(explainError(error).message, /already exists; run 'gofka topics describe/);
  });

  it("reports that nothing is listening", async () => {
    let closed = "";
    await serving("", async (address) => void (closed = address));
    const { code, err } = await gofka(`topics list -b ${closed}`);
    assert.equal(code, 4);
    assert.match(
      err,
      /^gofka: nothing is listening at .*; start|^gofka: nothing is listening at .*--bootstrap-server\n$/,
    );
  });

  it("recognizes an HTTP server and a TLS port", async () => {
    await serving("HTTP/1.1 400 Bad Request\r\n\r\n", async (address) => {
      const { code, err } = await gofka(`topics list -b ${address}`);
      assert.equal(code, 4);
      assert.match(err, /this is an HTTP server/);
    });
    await serving("\u0015\u0003\u0003\u0000\u0002\u0002\u0046", async (address) => {
      assert.match((await gofka(`topics list -b ${address}`)).err, /security\.protocol=SSL/);
    });
  });

  it("suggests gofka doctor if an advertised address is unreachable", async () => {
    const gone = await Gofka.start();
    await gone.stop();
    const config = { "advertised.listeners": `PLAINTEXT://${gone.bootstrapServers}` };
    await using node = await Gofka.start({ config });
    const { code, err } = await gofka(`groups list -b 127.0.0.1:${node.port}`);
    assert.equal(code, 1);
    assert.match(err, /groups is incomplete: .*ECONNREFUSED.*; run 'gofka doctor' to check/);
  });
});
