// Failed handshakes are closed and reported, and don't affect other connections.

import { strict as assert } from "node:assert";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { AddressInfo, Server, Socket } from "node:net";
import { connect } from "node:net";
import { connect as connectTls } from "node:tls";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { TlsAcceptor } from "../../src/net/tls-server.ts";
import { readTls } from "../../src/net/tls-material.ts";
import type { SocketAddress } from "../../src/runtime/ports.ts";
import type { ClientAuth } from "../../protocol/src/base/tls-settings.ts";
import { tlsSettings } from "../contract/tls.contract.ts";
import { Authority } from "../support/authority.ts";
import { until } from "../support/kafka-client.ts";
import { scratchDirectory } from "../support/scratch.ts";

const DAY_MS = 24 * 60 * 60 * 1000;
const stored = (file: string) => ({ file, password: null });

async function guarded(
  t: TestContext,
  clientAuth: ClientAuth,
  handshakeMs?: number,
  whose: "client" | "node" = "client",
) {
  const authority = await Authority.create(scratchDirectory(t));
  const authorities = stored(authority.file);
  const settings = tlsSettings(stored(await authority.sign("node")), { authorities, clientAuth });
  const read = readTls(settings, Date.now());
  assert.ok(read.ok);
  const refusals: string[] = [];
  /** Remote ports of the refused connections. */
  const refused: number[] = [];
  const renewals: string[] = [];
  const events = {
    refused: ({ port }: SocketAddress, reason: string) => {
      refusals.push(reason);
      refused.push(port);
    },
    renewed: (outcome: Outcome<null>) => void renewals.push(outcome.ok ? "taken" : outcome.detail),
  };
  const guard = new TlsAcceptor(settings, read.value, events, whose, handshakeMs);
  let letIn = 0;
  const server: Server = guard.createServer({}, (socket) => {
    letIn += 1;
    socket.on("error", () => {}).resume();
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => {
    guard.close();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  return { authority, port, refusals, refused, renewals, letIn: () => letIn };
}

/** Connects and sends raw bytes. */
function say(port: number, bytes: Uint8Array): Socket {
  const socket = connect(port, "127.0.0.1", () => socket.write(bytes));
  return socket.on("error", () => {}).resume();
}

/** Captures a real ClientHello. */
async function hello(): Promise<Buffer> {
  const { createServer } = await import("node:net");
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  connectTls({ port: (server.address() as AddressInfo).port }).on("error", () => {});
  const [socket] = (await once(server, "connection")) as [Socket];
  const [bytes] = (await once(socket, "data")) as [Buffer];
  socket.destroy();
  server.close();
  return bytes;
}

describe("a TLS handshake", () => {
  it("is closed if it doesn't finish in time", async (t) => {
    const { port, refusals, letIn } = await guarded(t, "none", 100);
    const whole = await hello();
    const begun = [new Uint8Array(0), whole.subarray(0, 50), whole].map((each) => say(port, each));
    await until("all are closed", () => begun.every(({ closed }) => closed));
    assert.deepEqual(
      refusals,
      Array.from(begun, () => "the TLS handshake timed out"),
    );
    assert.equal(letIn(), 0);
  });

  it("is closed immediately if its hello is repeated or oversized", async (t) => {
    const { port, refusals, letIn } = await guarded(t, "none");
    const whole = await hello();
    const tooLong = Buffer.from(whole);
    tooLong.writeUInt16BE(0xffff, 3);
    const twice = say(port, Buffer.concat([whole, whole]));
    const long = say(port, tooLong);
    await until("both are closed", () => twice.closed && long.closed);
    assert.equal(refusals.length, 2);
    assert.equal(letIn(), 0);
  });

  for (const [what, days, nowMs, reason] of [
    ["has ended", -0.5, Date.now(), /CN=alice expired on .*CERT_HAS_EXPIRED/],
    ["is not yet valid", 5, Date.now() + 3 * DAY_MS, /CN=alice is valid only from .*NOT_YET_VALID/],
  ] as const) {
    for (const clientAuth of ["requested", "required"] as const)
      for (const maxVersion of ["TLSv1.2", "TLSv1.3"] as const)
        it(`with a ${clientAuth} certificate that ${what} is refused, naming the subject (${maxVersion})`, async (t) => {
          const { authority, port, refusals, refused, letIn } = await guarded(t, clientAuth);
          const own = await authority.sign("alice", { days }, "alice.pem", nowMs);
          const { readFileSync } = await import("node:fs");
          const pem = readFileSync(own);
          const dial = { port, maxVersion, rejectUnauthorized: false };
          const client = connectTls({ ...dial, key: pem, cert: pem });
          const localPorts: (number | undefined)[] = [];
          client.once("connect", () => localPorts.push(client.localPort));
          client.on("error", () => {}).resume();
          await until("it is closed", () => client.closed);
          await until("the refusal is reported", () => refusals.length > 0);
          assert.match(refusals.join(), reason);
          assert.deepEqual(refused, localPorts);
          assert.equal(letIn(), 0);
        });
  }
});

/** Connects twice, and returns whether the second connection resumed the first one's session. */
async function resumes(
  port: number,
  maxVersion: "TLSv1.2" | "TLSv1.3",
  own: Buffer,
): Promise<boolean> {
  const dial = { port, maxVersion, rejectUnauthorized: false, key: own, cert: own };
  const first = connectTls(dial)
    .on("error", () => {})
    .resume();
  let session: Buffer | undefined;
  first.on("session", (latest: Buffer) => (session = latest));
  await once(first, "secureConnect");
  // In TLS 1.3, session tickets arrive after the handshake and before any other server data.
  first.end();
  await once(first, "close");
  const second = connectTls({ ...dial, ...(session && { session }) });
  second.on("error", () => {}).resume();
  await once(second, "secureConnect");
  const isReused = second.isSessionReused();
  second.destroy();
  return isReused;
}

for (const whose of ["client", "node"] as const) {
  it(`a ${whose} can't resume a session, not even after the listener's certificate was renewed`, async (t) => {
    const { authority, port, renewals } = await guarded(t, "required", undefined, whose);
    const own = readFileSync(await authority.sign("other"));
    const isResumed = async () => [
      await resumes(port, "TLSv1.2", own),
      await resumes(port, "TLSv1.3", own),
    ];
    assert.deepEqual(await isResumed(), [false, false]);
    await authority.sign("node");
    await until("the new certificate is used", () => renewals.includes("taken"));
    assert.deepEqual(await isResumed(), [false, false]);
  });
}

it("starts using a replaced certificate once it becomes valid", async (t) => {
  const { authority, renewals } = await guarded(t, "none");
  // The test authority backdates certificates by a day.
  await authority.sign("node", {}, "node.pem", Date.now() + DAY_MS + 4_000);
  await until("it is taken", () => renewals.includes("taken"));
  assert.match(renewals[0]!, /not valid until/);
});
