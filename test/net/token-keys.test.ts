// A key server that's down for days must not flood the log.

import { strict as assert } from "node:assert";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { it } from "node:test";
import { TokenKeyFollower } from "../../src/net/token-keys.ts";

it("reports each distinct failure of the key server once", async (t) => {
  const statuses = [503, 503, 503, 500, 200, 500];
  const server = createServer((_, response) => {
    response.statusCode = statuses.shift() ?? 200;
    response.end(`keys ${statuses.length}`);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => server.close());
  const jwksUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const received: string[] = [];
  await new Promise<void>((resolve) => {
    const source = { jwksUrl, refreshMs: 1, retryMs: 1, retryMaxMs: 1 };
    const follower = new TokenKeyFollower(source, {
      failed: (reason) => void received.push(reason),
      read(text) {
        received.push(String(text));
        if (statuses.length > 0) return;
        follower.stop();
        resolve();
      },
    });
  });
  assert.deepEqual(received, [
    "HTTP status 503",
    "HTTP status 500",
    "keys 1",
    "HTTP status 500",
    "keys 0",
  ]);
});

it("aborts an endless response from the key server", async (t) => {
  const server = createServer((_, response) => {
    const more = (): void => void (response.destroyed || response.write(" ".repeat(65_536), more));
    more();
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => server.close());
  const jwksUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const why = await new Promise<string>((resolve, reject) => {
    const source = { jwksUrl, refreshMs: 60_000, retryMs: 60_000, retryMaxMs: 60_000 };
    const follower = new TokenKeyFollower(source, {
      failed(reason) {
        follower.stop();
        resolve(reason);
      },
      read: () => reject(new Error("it was taken for keys")),
    });
  });
  assert.equal(why, "the response is too large");
});
