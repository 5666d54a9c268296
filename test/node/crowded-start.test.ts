// Hundreds of clients that connect the moment a node starts listening.

import { strict as assert } from "node:assert";
import { connect } from "node:net";
import { join } from "node:path";
import { describe, it } from "node:test";
import { freePorts } from "../support/node-cluster.ts";
import { runGofka } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";

const CLIENTS = 300;
/** ApiVersions version 0, without a client id. */
const question = Buffer.from([0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0xff, 0xff]);

type End = "answered" | "refused" | "dropped";

/** Makes one connection attempt. */
function ask(port: number): Promise<End> {
  return new Promise((resolve) => {
    let end: End = "refused";
    const socket = connect(port, "127.0.0.1", () => {
      end = "dropped";
      socket.write(question);
    });
    socket.once("data", () => {
      end = "answered";
      socket.end();
    });
    socket.on("error", () => {});
    socket.once("close", () => resolve(end));
  });
}

describe("hundreds of clients waiting for a node", () => {
  for (const workers of [0, 2]) {
    it(`are served from the first connection, with ${workers} worker threads`, async (t) => {
      const [port] = (await freePorts(1)) as [number];
      const directory = join(scratchDirectory(t), "data");
      const node = runGofka(t, [
        ...["start", "--port", String(port), "--workers", String(workers), "--data-dir", directory],
      ]);
      const ends = await Promise.all(
        Array.from({ length: CLIENTS }, async () => {
          for (;;) {
            const end = await ask(port);
            if (end !== "refused" || node.hasEnded) return end;
            await new Promise((resolve) => setTimeout(resolve, 50));
          }
        }),
      );
      assert.deepEqual(new Set(ends), new Set(["answered"]));
      await node.ready();
    });
  }
});
