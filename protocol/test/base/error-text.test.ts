// The message of a refused connection to a host with several addresses.

import assert from "node:assert/strict";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { connect, createServer } from "node:net";
import { it } from "node:test";
import { errorText } from "../../src/base/error-text.ts";

it("reports the error for each address of a host", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  server.close();
  const addresses = [
    { address: "127.0.0.1", family: 4 },
    { address: "::1", family: 6 },
  ];
  const socket = connect({
    host: "localhost",
    port,
    autoSelectFamily: true,
    lookup: (_, __, found) => found(null, addresses),
  });
  const [error] = (await once(socket, "error")) as [Error];
  assert.equal(error.message, "");
  assert.match(errorText(error), /^connect ECONNREFUSED 127\.0\.0\.1:\d+, connect \w+ \[::1\]:\d+/);
  assert.equal(errorText(new Error("as it is")), "as it is");
  assert.equal(errorText("no error at all"), "no error at all");
});
