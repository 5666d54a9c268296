// `gofka start --check` reports settings and problems without changing anything.

import { strict as assert } from "node:assert";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import { certificateFile } from "../support/certificates.ts";
import type { ProgramOptions } from "../support/node-process.ts";
import { runGofka } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";

type Checked = {
  readonly code: number | null;
  readonly out: string;
  readonly errors: string[];
};

async function check(
  t: TestContext,
  words: readonly string[],
  options: ProgramOptions = {},
): Promise<Checked> {
  const program = runGofka(t, ["start", ...words], options);
  const { code } = await program.ended();
  const errors = program.stderr.split("\n").filter((line) => line !== "");
  return { code, out: program.stdout, errors };
}

/** Returns a setting's line with its spaces collapsed. */
function rowOf(out: string, key: string): string | undefined {
  const lines = out.split("\n").map((line) => line.trim().replace(/ +/g, " "));
  return lines.find((line) => line.startsWith(`${key} `));
}

describe("gofka start --check", () => {
  it("shows each setting with its source, the listeners and the data directory", async (t) => {
    const scratch = scratchDirectory(t);
    const file = join(scratch, "server.properties");
    const data = join(scratch, "data");
    writeFileSync(
      file,
      "num.partitions=7\nconfig.providers=env\nssl.key.password=${env:PASSWORD}\n" +
        "log.dirs=${env:DATA_DIR}\nlisteners=PLAINTEXT://127.0.0.1:0\n" +
        "log.retention.hours=1\nzookeeper.connect=a:1\n",
    );
    const env = { PASSWORD: "hunter2", DATA_DIR: data, KAFKA_NODE_ID: "4" };
    const words = [file, "--check", "--env-settings", "--set", "broker.rack=a"];
    const { code, out, errors } = await check(t, words, { env });
    assert.deepEqual({ code, errors }, { code: 0, errors: [] }, out);
    assert.equal(rowOf(out, "num.partitions"), `num.partitions 7 ${file}: line 1`);
    assert.equal(rowOf(out, "node.id"), "node.id 4 KAFKA_NODE_ID");
    assert.equal(rowOf(out, "broker.rack"), "broker.rack a --set");
    assert.equal(rowOf(out, "log.dirs"), `log.dirs ${data} ${file}: line 4, \${env:DATA_DIR}`);
    assert.match(rowOf(out, "ssl.key.password")!, /^ssl\.key\.password \(hidden\) .*: line 3, /);
    assert.doesNotMatch(out, /hunter2/);
    assert.equal(rowOf(out, "num.io.threads"), undefined);
    assert.match(
      out,
      /^Listeners\n {2}PLAINTEXT 127\.0\.0\.1:0; advertised to clients as 127\.0\.0\.1:0$/m,
    );
    assert.ok(out.includes(`Data directories\n  ${data} (would be created)\n`));
    assert.match(out, /^Warnings\n.*line 7: zookeeper\.connect has no effect/m);
    assert.match(out, /^The node can start\.$/m);
    assert.deepEqual(readdirSync(scratch), ["server.properties"]);
  });

  it("includes defaults with --check=all", async (t) => {
    const words = ["--check=all", "--port", "0", "--set", "log.retention.hours=1"];
    const cwd = scratchDirectory(t);
    const { code, out } = await check(t, words, { cwd });
    assert.equal(code, 0, out);
    assert.equal(rowOf(out, "num.io.threads"), "num.io.threads 8 default");
    assert.equal(
      rowOf(out, "log.retention.ms"),
      "log.retention.ms 3600000 from log.retention.hours",
    );
    assert.equal(rowOf(out, "listeners"), "listeners PLAINTEXT://127.0.0.1:0 --port");
    assert.equal(rowOf(out, "log.dirs"), "log.dirs ./gofka-data default");
    assert.ok(!existsSync(join(cwd, "gofka-data")));
  });

  it("reports a busy port or directory without touching it", async (t) => {
    const scratch = scratchDirectory(t);
    const data = join(scratch, "data");
    const running = runGofka(t, ["start", "--port", "0", "--data-dir", data]);
    const port = (await running.ready()).split(":")[1]!;
    const words = ["--check", "--port", port, "--data-dir", data];
    const busy = await check(t, words);
    assert.equal(busy.code, 1);
    assert.deepEqual(busy.errors, [
      `gofka: the data directory ${data} is in use by process ${running.pid}`,
      `gofka: cannot listen on 127.0.0.1:${port}: it is in use; stop what listens there, or choose another port`,
    ]);
    running.signal("SIGTERM");
    assert.equal((await running.ended()).code, 0);

    const before = readdirSync(data);
    assert.equal((await check(t, words)).code, 0);
    const other = await check(t, [...words, "--set", "node.id=5"]);
    assert.equal(other.code, 1);
    assert.match(other.errors.join("\n"), /belongs to node 1, but this node is 5/);
    assert.deepEqual(readdirSync(data), before);
  });

  it("validates keys and certificates, including files saved as UTF-16", async (t) => {
    const scratch = scratchDirectory(t);
    const [store, trusted] = (["authority-node", "authority"] as const).map((name) => {
      const file = join(scratch, `${name}.pem`);
      writeFileSync(
        file,
        Buffer.from(`\uFEFF${readFileSync(certificateFile(name), "utf8")}`, "utf16le"),
      );
      return file;
    });
    const settings = {
      listeners: "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
      "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL",
      "ssl.keystore.type": "PEM",
      "ssl.keystore.location": store,
      "ssl.truststore.type": "PEM",
      "ssl.truststore.location": trusted,
    };
    const words = Object.entries(settings).flatMap(([key, value]) => ["--set", `${key}=${value}`]);
    const { code, errors } = await check(t, ["--check", ...words]);
    assert.deepEqual({ code, errors }, { code: 0, errors: [] });
    const missing = await check(t, [
      "--check",
      ...words,
      "--set",
      "ssl.keystore.location=/none.pem",
    ]);
    assert.equal(missing.code, 1);
    assert.match(
      missing.errors.join("\n"),
      /TLS of the controller's listener: ENOENT: .*none\.pem/,
    );
  });

  const wrong: readonly (readonly [string, readonly string[], RegExp])[] = [
    ["an unknown setting", ["--set", "num.partition=1"], /unknown configuration num\.partition/],
    [
      "an address of another machine",
      ["--set", "listeners=A://192.0.2.1:0", "--set", "listener.security.protocol.map=A:PLAINTEXT"],
      /192\.0\.2\.1:0: this machine does not have that address/,
    ],
    [
      "a directory below a file",
      ["--data-dir", join(import.meta.filename, "data")],
      /cannot use the data directory .*: ENOTDIR/,
    ],
    [
      "a directory with unrelated files",
      ["--data-dir", import.meta.dirname],
      /is not a Kafka data directory/,
    ],
  ];
  for (const [what, words, message] of wrong) {
    it(`rejects ${what}`, async (t) => {
      const { code, errors } = await check(t, ["--check", "--port", "0", ...words]);
      assert.equal(code, 1);
      assert.equal(errors.length, 1, errors.join("\n"));
      assert.match(errors[0]!, message);
    });
  }
});
