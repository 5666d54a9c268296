// Replaces a listener's certificate 100 times while clients produce, connect and disconnect. Every
// tenth replacement is an invalid file. No connection may fail, and the node must keep serving the
// latest valid certificate that it has loaded.
//
//   node bench/reloads.ts [--times 100]

import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "node:tls";
import { parseArgs } from "node:util";
import { keyPem, makeIdentity } from "../src/cli/secure/certificates.ts";
import { freePort, usageOf } from "./broker.ts";
import { startGofka } from "./gofka.ts";
import { load } from "./load.ts";

const { values: given } = parseArgs({ options: { times: { type: "string", default: "100" } } });
const BAD_EVERY = 10;
const CALLERS = 4;
/** The node polls the file every second and waits 200 ms for it to settle. */
const RELOAD_TIMEOUT_MS = 10_000;
const apiVersions = Buffer.from("0000000a00120000000000070000", "hex");

const scratch = mkdtempSync(join(tmpdir(), "gofka-reloads-"));
const authority = await makeIdentity({ name: [["CN", "reloads"]], days: 2, isAuthority: true });
const store = join(scratch, "node.pem");
const trusted = join(scratch, "authority.pem");
writeFileSync(trusted, authority.certificate);

/** Replaces the file atomically, as certificate renewal tools do. */
function replace(text: string): void {
  writeFileSync(`${store}.new`, text);
  renameSync(`${store}.new`, store);
}

let newest = "";
async function renew(): Promise<void> {
  const wish = { name: [["CN", "node"]], days: 2, hosts: ["127.0.0.1"] } as const;
  const identity = await makeIdentity(wish, authority);
  newest = identity.certificate.replaceAll(/\s/g, "");
  replace(keyPem(identity) + identity.certificate);
}

/** Connects and sends one request. Resolves with the server's certificate. */
function call(port: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: "127.0.0.1", port, ca: authority.certificate });
    socket.setTimeout(10_000, () => socket.destroy(new Error("no response in 10 s")));
    socket.once("secureConnect", () => socket.write(apiVersions));
    socket.once("data", () => {
      const shown = socket.getPeerX509Certificate()!.toString();
      socket.end();
      resolve(shown.replaceAll(/\s/g, ""));
    });
    socket.once("error", reject);
    socket.once("close", () => reject(new Error("closed without a response")));
  });
}

const failures: string[] = [];
const certificates = new Set<string>();
let calls = 0;
let isOver = false;

async function keepCalling(port: number): Promise<void> {
  while (!isOver) {
    try {
      certificates.add(await call(port));
      calls += 1;
      await sleep(20);
    } catch (error) {
      failures.push(String(error));
    }
  }
}

await renew();
const [port, securePort] = [await freePort(), await freePort()];
const listeners = `PLAINTEXT://127.0.0.1:${port},SECURE://127.0.0.1:${securePort}`;
const broker = await startGofka({
  compiled: true,
  port,
  dataDirectory: join(scratch, "data"),
  settings: {
    listeners,
    "advertised.listeners": listeners,
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,SECURE:SSL",
    "ssl.keystore.location": store,
  },
});
try {
  const bootstrap = `127.0.0.1:${securePort}`;
  await load("create", broker.bootstrap, { topic: "kept" });
  const times = Number(given.times);
  const options = { topic: "kept", recordBytes: 1_024, authority: trusted };
  const writers = load("rate", bootstrap, { ...options, rate: 2_000, duration: `${1.6 * times}s` });
  const callers = Array.from({ length: CALLERS }, () => keepCalling(securePort));
  const before = broker.usage().residentMiB;
  const startedMs = performance.now();
  const takenMs: number[] = [];
  let refused = 0;
  for (let time = 1; time <= times; time++) {
    if (time % BAD_EVERY === 0) {
      const good = newest;
      replace("-----BEGIN CERTIFICATE-----\nnot one\n-----END CERTIFICATE-----\n");
      refused += 1;
      const rejectionsLogged = (): number =>
        broker.output().split("the old ones stay in use").length - 1;
      while (rejectionsLogged() < refused) await sleep(20);
      if ((await call(securePort)) !== good) failures.push("a bad file changed the certificate");
      continue;
    }
    await renew();
    const fromMs = performance.now();
    while ((await call(securePort)) !== newest) {
      if (performance.now() - fromMs > RELOAD_TIMEOUT_MS)
        throw new Error("the node didn't load the new certificate");
      await sleep(20);
    }
    takenMs.push(performance.now() - fromMs);
  }
  const seconds = (performance.now() - startedMs) / 1_000;
  isOver = true;
  await Promise.all(callers);
  const written = await writers;
  const sorted = takenMs.toSorted((a, b) => a - b);
  const figures = {
    replaced: takenMs.length,
    refused,
    seconds: Math.round(seconds),
    connections: calls,
    failed: failures.length,
    certificatesSeen: certificates.size,
    "ms until used, median": Math.round(sorted[sorted.length >> 1]!),
    "ms until used, max": Math.round(sorted.at(-1)!),
    recordsWritten: written.records,
    recordsFailed: written.failed,
    moreMiB: Math.round(usageOf(broker.pid).residentMiB - before),
  };
  console.log(figures, failures.slice(0, 5));
  if (failures.length > 0 || written.failed > 0) process.exitCode = 1;
} finally {
  isOver = true;
  await broker.stop();
  rmSync(scratch, { recursive: true, force: true });
}
