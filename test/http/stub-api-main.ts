// An API thread whose routes misbehave on request, for api-relay.test.ts.

import { createServer } from "node:http";
import { pipeline, Readable } from "node:stream";
import { parentPort } from "node:worker_threads";
import type { RelayedConnection } from "../../src/http/api-relay.ts";
import { PortStream } from "../../src/http/port-stream.ts";

let sentBytes = 0;
let connections = 0;

function* endless(): Generator<Buffer> {
  for (const chunk = Buffer.alloc(65_536); ; sentBytes += chunk.length) yield chunk;
}

const server = createServer((request, response) => {
  switch (request.url) {
    case "/v3/echo":
      response.flushHeaders();
      return void request.pipe(response);
    case "/v3/endless":
      return void pipeline(Readable.from(endless(), { objectMode: false }), response, () => {});
    case "/v3/reject":
      return void response.writeHead(413).end("too large");
    case "/v3/block":
      response.flushHeaders();
      return void setTimeout(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0));
    case "/v3/connections":
      return void response.end(String(connections));
    case "/v3/cut":
      return void response.write("start", () => response.socket!.destroySoon());
    case "/v3/exit":
      return process.exit(1);
    default:
      response.end(String(sentBytes));
  }
});

parentPort!.on("message", ({ port }: RelayedConnection) => {
  connections += 1;
  server.emit("connection", new PortStream(port));
});
