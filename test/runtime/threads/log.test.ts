import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { closeSync, constants, openSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, it } from "node:test";
import { freePort } from "../../../bench/broker.ts";
import { TestClient, until } from "../../support/kafka-client.ts";
import { runProgram } from "../../support/node-process.ts";
import { scratchDirectory } from "../../support/scratch.ts";

const program = fileURLToPath(new URL("./log-program.ts", import.meta.url));

function run(mode: string): { stdout: string; lines: string[] } {
  const { stdout, stderr, status } = spawnSync(process.execPath, [program, mode], {
    encoding: "utf8",
  });
  assert.equal(status, 0, stderr);
  return { stdout, lines: stderr.trimEnd().split("\n") };
}

describe("log", () => {
  it("writes JSON to stderr only, and loses no lines from a dying thread", () => {
    const { stdout, lines } = run("json");
    assert.equal(stdout, "");
    const events = lines.map((line) => JSON.parse(line) as Record<string, unknown>);
    for (const worker of [0, 1]) {
      const numbers = events.filter((event) => event["worker"] === worker).map(({ line }) => line);
      assert.deepEqual(
        numbers,
        Array.from({ length: 500 }, (_, line) => line),
      );
    }
    const ends = events.filter(({ msg }) => msg === "worker ended");
    assert.equal(ends.length, 2);
    const { time, ...rest } = ends[0]!;
    assert.ok(!Number.isNaN(Date.parse(String(time))));
    assert.deepEqual(Object.keys(rest).toSorted(), [
      "kind",
      "level",
      "msg",
      "worker",
      "workerIndex",
    ]);
    assert.equal(rest["level"], "warn");
  });

  it("writes readable text in pretty mode", () => {
    const { lines } = run("pretty");
    const infoLines = lines.filter((line) => /INFO.*line/.test(line));
    assert.equal(infoLines.length, 1000);
  });
});

/** Ways to open a descriptor that can't be written to. */
const unwritable: Readonly<Record<string, (directory: string) => number>> = {
  "a disk that is full": () => openSync("/dev/full", "w"),
  "a pipe whose reader has gone": (directory) => {
    const pipe = makePipe(directory);
    const reader = openSync(pipe, constants.O_RDONLY | constants.O_NONBLOCK);
    const writer = openSync(pipe, "w");
    closeSync(reader);
    return writer;
  },
  "a pipe that is full and does not wait": (directory) =>
    openSync(makePipe(directory), constants.O_RDWR | constants.O_NONBLOCK),
};

function makePipe(directory: string): string {
  const path = join(directory, "pipe");
  execFileSync("mkfifo", [path]);
  return path;
}

describe("an unwritable log", { skip: process.platform !== "linux" }, () => {
  for (const [what, open] of Object.entries(unwritable)) {
    for (const mode of ["json", "pretty"]) {
      it(`doesn't end the process: ${what}, ${mode}`, (t) => {
        const stderr = open(scratchDirectory(t));
        t.after(() => closeSync(stderr));
        const stdio = ["ignore", "pipe", stderr] as const;
        const { status } = spawnSync(process.execPath, [program, mode], { stdio: [...stdio] });
        assert.equal(status, 0);
      });
    }
  }

  it("keeps a node serving, even if stdout is unwritable too", async (t) => {
    const port = await freePort();
    const main = fileURLToPath(new URL("../../../src/main.ts", import.meta.url));
    const start = ["start", "--port", String(port), "--data-dir", scratchDirectory(t)];
    const silenced = 'exec "$0" "$@" >/dev/full 2>/dev/full';
    const words = ["-c", silenced, process.execPath, main, ...start];
    const node = runProgram(t, words, { command: "/bin/sh" });
    await until("it listens, or has ended", async () => node.hasEnded || (await listens(port)));
    using client = new TestClient(`127.0.0.1:${port}`);
    await client.createTopic("t");
    node.signal("SIGTERM");
    assert.deepEqual(await node.ended(), { code: 0, signal: null });
  });
});

function listens(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const connection = connect(port, "127.0.0.1", () => resolve(true));
    connection.once("error", () => resolve(false));
    connection.once("connect", () => connection.destroy());
  });
}
