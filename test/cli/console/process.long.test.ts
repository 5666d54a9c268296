// `gofka console` as a process: its warning, and its exit on a signal.

import assert from "node:assert/strict";
import { it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { openSocket, send } from "../../rest/raw-http.ts";
import { runGofka } from "../../support/node-process.ts";

it("warns about an open cluster, and exits with 0 while a request is in progress", async (t) => {
  await using node = await Gofka.start();
  const words = ["console", "-b", node.bootstrapServers, "--port", "0", "--host", "0.0.0.0"];
  const program = runGofka(t, [...words, "--read-only"]);
  const { origin } = new URL(await program.ready());
  await program.heard(/has no logins, so anyone who can reach this port can read all of its data/);
  const head = "POST /v3/session HTTP/1.1\r\nhost: localhost\r\ncontent-length: 9\r\n\r\n";
  const upload = openSocket(origin, head);
  t.after(() => upload.destroy());
  assert.equal((await send(`${origin}/v3/clusters`)).status, 200);
  program.signal("SIGTERM");
  assert.deepEqual(await program.ended(), { code: 0, signal: null });
});
