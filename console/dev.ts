// `npm run console`: serves the console from its sources, and reloads the page when one changes.
// The address holds the page's state, so a reload keeps it.
//
//   npm run console -- [--bootstrap-server HOST:PORT] [--port 8090]

import { watch } from "node:fs";
import type { ServerResponse } from "node:http";
import { createServer } from "node:http";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { Kafka } from "../clients/node/src/index.ts";
import { Gofka } from "../src/library/index.ts";
import { createApi } from "../src/rest/app.ts";
import { openCluster } from "../test/rest/served-api.ts";
import { bundleConsole } from "./bundle.ts";
import { fillShop, shopSettings, takeOrders } from "./test/shop.ts";

const RELOAD_PATH = "/reload";
const prelude = `globalThis.reloads ??= Object.assign(new EventSource("${RELOAD_PATH}"), { onmessage: () => location.reload() });`;

/** Starts a node with the demo shop, which keeps getting orders. Returns its address. */
async function startShop(): Promise<string> {
  const { bootstrapServers } = await Gofka.start({ config: shopSettings });
  const kafka = new Kafka({ brokers: bootstrapServers });
  await fillShop(kafka);
  takeOrders(kafka);
  return bootstrapServers;
}

const { values } = parseArgs({
  options: { "bootstrap-server": { type: "string" }, port: { type: "string", default: "8090" } },
});
const cluster = openCluster(values["bootstrap-server"] ?? (await startShop()), { name: "dev" });
const pages = new Set<ServerResponse>();

async function buildApi() {
  const files = await bundleConsole({ prelude });
  return createApi({
    clusters: [cluster],
    onFailure: console.error,
    consoleFiles: async () => files,
  });
}

let api = await buildApi();

async function rebuild(): Promise<void> {
  const old = api;
  api = await buildApi();
  for (const page of pages) page.write("data: reload\n\n");
  await old.close();
}

let timer: NodeJS.Timeout | undefined;
watch(join(import.meta.dirname, "src"), { recursive: true }, () => {
  clearTimeout(timer);
  timer = setTimeout(
    () => void rebuild().catch(({ message }: Error) => console.error(message)),
    50,
  );
});

const server = createServer((request, response) => {
  // A foreign page could otherwise reach this server through a name that it controls.
  if (!/^(?:localhost|127\.0\.0\.1):\d+$/.test(request.headers.host ?? ""))
    response.writeHead(403).end();
  else if (request.url !== RELOAD_PATH) api.handle(request, response);
  else {
    response.writeHead(200, { "content-type": "text/event-stream" }).flushHeaders();
    pages.add(response.once("close", () => pages.delete(response)));
  }
});
server.listen(Number(values.port), "127.0.0.1", () => {
  console.log(`The console is at http://localhost:${values.port}/console/`);
});
