// A listener tells clients from nodes by their first bytes, with or without client TLS.

import { strict as assert } from "node:assert";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";
import { nodeUri } from "../../protocol/src/base/node-certificate.ts";
import type { TlsDialOptions, TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import type { Connection } from "../../src/runtime/ports.ts";
import { tlsSettings } from "../contract/tls.contract.ts";
import { realProgress } from "../contract/support.ts";
import { Authority } from "../support/authority.ts";
import { bulkPeers } from "../support/bulk-peers.ts";
import { nodeTls } from "../support/certificates.ts";
import { scratchDirectory } from "../support/scratch.ts";
import { realClock } from "../../protocol/src/adapters/clock.ts";
import { memoryDisk } from "../../src/storage/memory-disk.ts";

const host = "127.0.0.1";
const stored = (file: string) => ({ file, password: null });

async function certificatesOf(t: TestContext) {
  const directory = scratchDirectory(t);
  const [nodes, clients] = [
    await Authority.create(directory, "nodes"),
    await Authority.create(directory, "clients"),
  ];
  const node = async (id: number) =>
    nodeTls(stored(await nodes.sign(`${id}`, { uri: nodeUri(id) })), stored(nodes.file), true);
  const listener = tlsSettings(stored(await clients.sign("listener")));
  return { node, listener, nodes, clients };
}

/** Listens, and records each message with its sender: a node ID or "client". */
async function listen(t: TestContext, tls: TlsSettings | undefined, among: TlsSettings) {
  const received: [string, string][] = [];
  const refusals: string[] = [];
  let port = 0;
  let open = 0;
  const listener = tcpSockets.listen(
    { host, port: 0, shared: false, tls, nodeTls: among },
    {
      listening: (address) => (port = address.port),
      failed: (fault) => assert.fail(JSON.stringify(fault)),
      connection({ certifiedNode }) {
        const who = certifiedNode === undefined ? "client" : `node ${certifiedNode}`;
        open += 1;
        return {
          bytes: (chunk) => received.push([who, Buffer.from(chunk).toString()]),
          drained: () => {},
          closed: () => (open -= 1),
        };
      },
      refused: (_, reason) => refusals.push(reason),
    },
  );
  t.after(() => listener.close(() => {}));
  await realProgress.until(() => port !== 0);
  return { port, received, refusals, openCount: () => open };
}

/** Connects and sends `words`. */
function say(port: number, words: string, tls?: TlsDialOptions): { closed: boolean; end(): void } {
  let connection: Connection | undefined;
  const state = { closed: false, end: () => connection?.destroy() };
  const opened = (there: Connection): void => {
    connection = there;
    there.write([Buffer.from(words)]);
  };
  const events = { opened, bytes: () => {}, drained: () => {} };
  tcpSockets.connect({ host, port }, { ...events, closed: () => (state.closed = true) }, 5000, tls);
  return state;
}

describe("a listener for clients and nodes", () => {
  for (const isSecure of [false, true]) {
    const where = isSecure ? "with TLS" : "without TLS";
    it(`distinguishes them ${where}`, async (t) => {
      const { node, listener, clients } = await certificatesOf(t);
      const { port, received, openCount } = await listen(
        t,
        isSecure ? listener : undefined,
        (await node(1)).listens,
      );
      const theirs = isSecure ? clients.dial() : undefined;
      const all = [say(port, "a frame", theirs), say(port, "a hello", (await node(2)).dials)];
      await realProgress.until(() => received.length === 2);
      assert.deepEqual(
        received.toSorted(([one], [other]) => (one < other ? -1 : 1)),
        [
          ["client", "a frame"],
          ["node 2", "a hello"],
        ],
      );
      assert.equal(openCount(), 2);
      for (const each of all) each.end();
      await realProgress.until(() => openCount() === 0);
    });

    it(`doesn't accept a client's certificate as a node's ${where}`, async (t) => {
      const { node, listener, clients } = await certificatesOf(t);
      const there = await listen(t, isSecure ? listener : undefined, (await node(1)).listens);
      const own = stored(await clients.sign("alice", { uri: nodeUri(2) }));
      const dials = nodeTls(own, stored(clients.file), true).dials;
      const client = say(there.port, "a hello", {
        ...dials,
        authorities: (await node(1)).dials.authorities,
      });
      await realProgress.until(() => client.closed && there.refusals.length === 1);
      assert.match(there.refusals[0]!, /has not signed its certificate for CN=alice/);
      assert.deepEqual(there.received, []);
    });
  }
});

it("rejects a peer that knows the incarnation IDs but has no certificate", async (t) => {
  const { node } = await certificatesOf(t);
  const ports = { clock: realClock, disk: memoryDisk(), sockets: tcpSockets };
  const sockets = { ...tcpSockets, nodeTls: (await node(1)).listens };
  const options = (nodeId: number) => ({
    hello: { clusterId: "cluster", nodeId, directoryId: null, workerIndex: 0 },
    messageBytesMax: 1000,
  });
  let port = 0;
  const listener = bulkPeers({ ...ports, sockets }, 1).listen({ host, port: 0 }, options(1), {
    listening: (address) => (port = address.port),
    failed: () => assert.fail(),
    accepted: () => assert.fail("it was let in"),
  });
  t.after(() => listener.close(() => {}));
  await realProgress.until(() => port !== 0);
  const why = await new Promise<string>((resolve) => {
    bulkPeers(ports, 1).connect({ host, port }, "bulk", options(2), {
      opened: () => assert.fail("it was let in"),
      message: () => {},
      drained: () => {},
      closed: (outcome) => resolve(outcome.ok ? "closed" : outcome.detail),
    });
  });
  assert.match(why, /claims to be node 2, but has no node certificate/);
});
