// Opens thousands of connections that never authenticate: unfinished TLS handshakes, missing logins
// and wrong passwords. Other clients must be unaffected, and the node's memory must stay bounded.
//
//   npm run build && node test/foreign/bad-logins.ts [--only WORD]
//
// Runs against Gofka only, because Kafka limits none of this.

import assert from "node:assert/strict";
import { createConnection } from "node:net";
import type { Socket } from "node:net";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connect as connectTls } from "node:tls";
import { parseArgs } from "node:util";
import { freePort } from "../../bench/broker.ts";
import type { Broker } from "../../bench/broker.ts";
import { startGofka } from "../../bench/gofka.ts";
import { initialUserText } from "../../src/config/login-config.ts";
import { keyPem, makeIdentity } from "../../src/cli/secure/certificates.ts";
import { credentialOf, saltedPassword } from "../../protocol/src/sasl/scram-keys.ts";
import { base64Of } from "../../protocol/src/base/base64.ts";
import { Checks, must } from "./harness.ts";
import type { Guessed } from "./logins/wrong-passwords.ts";
import { isHealthy, RawConnection } from "./raw-connection.ts";

const HALF_OPEN = 10_000;
const LOGIN_MS = 10_000;
const MORE_MIB_MAX = 400;
const GUESSING_SECONDS = 10;
const GUESSES_PER_SECOND = 1_000;

const scratch = mkdtempSync(join(tmpdir(), "gofka-bad-logins-"));
const authority = await makeIdentity({ name: [["CN", "bad-logins"]], days: 2, isAuthority: true });
const own = await makeIdentity(
  { name: [["CN", "node"]], days: 2, hosts: ["127.0.0.1"] },
  authority,
);
const store = join(scratch, "node.pem");
writeFileSync(store, keyPem(own) + own.certificate);

function userText(name: string, password: string): string {
  const salt = new Uint8Array(18).fill(7);
  const keys = credentialOf("sha512", saltedPassword("sha512", password, salt, 8192), salt, 8192);
  return initialUserText({
    mechanism: "SCRAM-SHA-512",
    name,
    iterations: 8192,
    salt: base64Of(salt),
    stored: base64Of(keys.storedKey),
    server: base64Of(keys.serverKey),
  });
}

/** Connects from one of 50 loopback addresses (Linux). Returns undefined if refused. */
function open(port: number, number: number): Promise<Socket | undefined> {
  const localAddress = `127.0.${1 + (number % 50)}.1`;
  const socket = createConnection({ host: "127.0.0.1", port, localAddress });
  // A socket with unread data never emits "close".
  socket.on("error", () => {}).resume();
  return new Promise((resolve) => {
    socket.once("connect", () => resolve(socket));
    socket.once("close", () => resolve(undefined));
  });
}

/** Returns the sorted request latencies, in ms, of a healthy client until `until` settles. */
async function watch(port: number, until: Promise<unknown>): Promise<number[]> {
  const inside = await RawConnection.open(`127.0.0.1:${port}`);
  const taken: number[] = [];
  let isOver = false;
  void until.finally(() => (isOver = true));
  while (!isOver) {
    const fromMs = performance.now();
    await isHealthy(inside);
    taken.push(performance.now() - fromMs);
    await sleep(5);
  }
  inside.end();
  return taken.toSorted((a, b) => a - b);
}

const quantile = (sorted: readonly number[], share: number): string =>
  (sorted[Math.floor(sorted.length * share)] ?? 0).toFixed(1);

type Ports = { readonly plain: number; readonly tls: number; readonly login: number };

/** Opens `count` connections that each send `first` and then stall. */
async function halfOpen(
  broker: Broker,
  { plain }: Ports,
  port: number,
  first: Uint8Array,
  count = HALF_OPEN,
) {
  const before = broker.usage().residentMiB;
  const sockets: Socket[] = [];
  const opening = (async () => {
    for (let number = 0; number < count; number += 100) {
      const some = Array.from({ length: 100 }, (_, index) => open(port, number + index));
      for (const socket of await Promise.all(some)) {
        if (socket === undefined) continue;
        socket.write(first);
        sockets.push(socket);
      }
    }
    const more = broker.usage().residentMiB - before;
    const left = () => sockets.filter(({ closed }) => !closed).length;
    const atOnce = left();
    const endMs = performance.now() + 2 * LOGIN_MS;
    while (left() > 0 && performance.now() < endMs) await sleep(50);
    return { more, atOnce, left: left() };
  })();
  const [taken, { more, atOnce, left }] = [await watch(plain, opening), await opening];
  for (const socket of sockets) socket.destroy();
  assert.equal(left, 0, `${left} connections are still open after ${2 * LOGIN_MS} ms`);
  assert.ok(more < MORE_MIB_MAX, `memory grew by ${more} MiB`);
  return `${atOnce} open at once, memory +${more.toFixed(0)} MiB, all closed; other clients' p99 ${quantile(taken, 0.99)} ms`;
}

/** Sends wrong passwords for 10 seconds, at most 1,000 per second. */
async function guesses(broker: Broker, { plain, login }: Ports): Promise<string> {
  const before = broker.usage();
  const script = join(import.meta.dirname, "logins/wrong-passwords.ts");
  const words = [login, GUESSING_SECONDS, GUESSES_PER_SECOND].map(String);
  const guessing = must(process.execPath, [script, ...words]);
  const [taken, said] = await Promise.all([watch(plain, guessing), guessing]);
  const { refused, failed, seconds, cpuSeconds } = JSON.parse(said) as Guessed;
  const after = broker.usage();
  const more = after.residentMiB - before.residentMiB;
  assert.equal(failed, 0, `${failed} attempts ended without an authentication error`);
  assert.ok(more < MORE_MIB_MAX, `memory grew by ${more} MiB`);
  const cpuOfNode = after.cpuSeconds - before.cpuSeconds;
  return (
    `${Math.round(refused / seconds)}/s rejected, ${((1_000 * cpuOfNode) / refused).toFixed(2)} ms of CPU each; ` +
    `the node used ${(cpuOfNode / seconds).toFixed(2)} cores, the clients ${(cpuSeconds / seconds).toFixed(2)}; ` +
    `memory +${more.toFixed(0)} MiB; other clients: median ${quantile(taken, 0.5)} ms, p99 ${quantile(taken, 0.99)} ms`
  );
}

/** Returns the first `bytes` bytes of a TLS 1.3 ClientHello. */
async function helloOf(bytes: number): Promise<Uint8Array> {
  const port = await freePort();
  const { createServer } = await import("node:net");
  return await new Promise((resolve) => {
    const server = createServer((socket) => {
      socket.once("data", (chunk) => {
        socket.destroy();
        server.close();
        resolve(chunk.subarray(0, bytes));
      });
    });
    server.listen(port, "127.0.0.1", () => {
      connectTls({ port, host: "127.0.0.1" }).on("error", () => {});
    });
  });
}

const ports: Ports = { plain: await freePort(), tls: await freePort(), login: await freePort() };
const at = (name: string, port: number): string => `${name}://127.0.0.1:${port}`;
const listeners = [
  at("PLAINTEXT", ports.plain),
  at("SECURE", ports.tls),
  at("LOGIN", ports.login),
].join();
const { values: given } = parseArgs({ options: { only: { type: "string", default: "" } } });
const checks = new Checks();
const check = async (name: string, body: () => Promise<string>): Promise<void> => {
  if (name.includes(given.only)) await checks.check(name, body);
};
const broker = await startGofka({
  compiled: true,
  port: ports.plain,
  dataDirectory: join(scratch, "data"),
  settings: {
    listeners,
    "advertised.listeners": listeners,
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL,LOGIN:SASL_PLAINTEXT",
    "ssl.keystore.location": store,
    "sasl.enabled.mechanisms": "SCRAM-SHA-512",
    "gofka.initial.users": userText("alice", "secret"),
  },
});
try {
  const hello = await helloOf(Infinity);
  const nothing = new Uint8Array(0);
  const tls = (first: Uint8Array, count?: number) => () =>
    halfOpen(broker, ports, ports.tls, first, count);
  await check("10,000 silent connections to a TLS listener", tls(nothing));
  await check("10,000 truncated handshakes", tls(hello.subarray(0, 100)));
  await check(
    "2,000 handshakes that send ClientHello twice",
    tls(Buffer.concat([hello, hello]), 2_000),
  );
  await check("10,000 connections that never log in", () =>
    halfOpen(broker, ports, ports.login, nothing),
  );
  await check("wrong passwords, up to 1,000 a second", () => guesses(broker, ports));
} finally {
  await broker.stop();
  rmSync(scratch, { recursive: true, force: true });
}
checks.finish();
