// Mutual TLS between nodes: which peers are accepted, and the errors for the rest.

import { strict as assert } from "node:assert";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import type { NodeTls } from "../../protocol/src/base/tls-settings.ts";
import { grpcPeers } from "../../src/net/peers.ts";
import { nodeUri } from "../../protocol/src/base/node-certificate.ts";
import { Authority } from "../support/authority.ts";
import { nodeTls, testTls } from "../support/certificates.ts";
import { scratchDirectory } from "../support/scratch.ts";

function optionsOf(nodeId: number) {
  const hello = { clusterId: "cluster", nodeId, directoryId: null, workerIndex: 0 };
  return { hello, messageBytesMax: 1024 };
}

/**
 * Dials a server. Returns "opened" or the error, and the peers that the server accepted or refused.
 */
async function attempt(
  t: TestContext,
  server: NodeTls | null,
  client: NodeTls | null,
  host = "127.0.0.1",
): Promise<{ result: string; accepted: number[]; refusals: string[] }> {
  const accepted: number[] = [];
  const refusals: string[] = [];
  const port = await new Promise<number>((resolve) => {
    const listener = grpcPeers(server).listen({ host, port: 0 }, optionsOf(1), {
      listening: (address) => resolve(address.port),
      failed: (fault) => assert.fail(JSON.stringify(fault)),
      accepted: ({ nodeId }) => {
        accepted.push(nodeId);
        return { message: () => {}, drained: () => {}, closed: () => {} };
      },
      refused: (_, reason) => refusals.push(reason),
    });
    t.after(() => listener.close(() => {}));
  });
  const result = await new Promise<string>((resolve) => {
    grpcPeers(client).connect({ host, port }, "control", optionsOf(2), {
      opened: (_, stream) => {
        resolve("opened");
        stream.close();
      },
      message: () => {},
      drained: () => {},
      closed: (outcome: Outcome<null>) => resolve(outcome.ok ? "closed" : outcome.detail),
    });
  });
  return { result, accepted, refusals };
}

/** Only Linux treats all of 127.0.0.0/8 as local. */
const onLinux = { skip: process.platform !== "linux" };
const ours = testTls("authority");

describe("TLS between nodes", () => {
  it("accepts a certificate from the same authority", async (t) => {
    const { result, accepted } = await attempt(t, ours, ours);
    assert.deepEqual([result, accepted], ["opened", [2]]);
  });

  for (const [who, server, client, expected] of [
    [
      "a node signed by another CA",
      ours,
      testTls("stranger", "authority"),
      /has not signed its certificate/,
    ],
    [
      "a node that trusts another CA",
      ours,
      testTls("authority", "stranger"),
      /^(it does not trust this node's certificate)?$/,
    ],
    ["a node without TLS", ours, null, /^it does not speak TLS: a node needs SSL/],
    ["a TLS node on a plaintext listener", null, ours, /^$/],
  ] as const) {
    it(`refuses ${who} with a one-line error`, async (t) => {
      const { result, accepted, refusals } = await attempt(t, server, client);
      assert.match(refusals.join(), expected);
      assert.notEqual(result, "opened");
      assert.match(result, /^[^\n]+$/);
      assert.deepEqual(accepted, []);
    });
  }

  it("gives the same reason on every attempt", async (t) => {
    const stranger = testTls("authority", "stranger");
    const { result } = await attempt(t, ours, stranger);
    assert.match(result, /^[\w -]*certificate[\w -]*$/);
    assert.equal((await attempt(t, ours, stranger)).result, result);
    assert.match((await attempt(t, null, ours)).result, /version/);
  });

  it("refuses a certificate for another host, unless host checks are off", onLinux, async (t) => {
    const { result, accepted } = await attempt(t, ours, ours, "127.0.0.2");
    assert.match(result, /127\.0\.0\.2 is not in the cert's list/);
    assert.deepEqual(accepted, []);
    const lenient = await attempt(
      t,
      ours,
      { ...ours, dials: { ...ours.dials, checksHost: false } },
      "127.0.0.2",
    );
    assert.equal(lenient.result, "opened");
  });
});

describe("certificates with node IDs", () => {
  /** Node 2 dials node 1, each with the given certificate file. */
  async function meet(
    t: TestContext,
    listens: (nodes: Authority) => Promise<string>,
    dials: (nodes: Authority, clients: Authority) => Promise<string>,
  ) {
    const directory = scratchDirectory(t);
    const [nodes, clients] = [
      await Authority.create(directory, "nodes"),
      await Authority.create(directory, "clients"),
    ];
    const stored = (file: string) => ({ file, password: null });
    const [server, client] = [await listens(nodes), await dials(nodes, clients)].map((own) =>
      nodeTls(stored(own), stored(nodes.file), true),
    );
    return await attempt(t, server!, client!);
  }
  const nodeOf = (authority: Authority, nodeId: number): Promise<string> =>
    authority.sign(`node-${nodeId}`, { uri: nodeUri(nodeId), hosts: [] });

  it("admit the named node from any host", async (t) => {
    const { result, accepted, refusals } = await meet(
      t,
      (nodes) => nodeOf(nodes, 1),
      (nodes) => nodeOf(nodes, 2),
    );
    assert.deepEqual([result, accepted, refusals], ["opened", [2], []]);
  });

  for (const [who, dials, reason] of [
    ["another node's certificate", (nodes) => nodeOf(nodes, 3), /belongs to node 3/],
    ["a certificate without a node ID", (nodes) => nodes.sign("alice"), /has no node certificate/],
    [
      "an expired certificate",
      (nodes) => nodes.sign("late", { uri: nodeUri(2), days: -0.5 }),
      /CERT_HAS_EXPIRED/,
    ],
    ["a client's", (_, clients) => clients.sign("alice"), /has not signed .*for CN=alice/],
    [
      "a client certificate with the node's ID",
      (_, clients) => nodeOf(clients, 2),
      /has not signed/,
    ],
  ] as const satisfies [
    string,
    (nodes: Authority, clients: Authority) => Promise<string>,
    RegExp,
  ][]) {
    it(`refuse ${who}, with an error on both sides`, async (t) => {
      const { result, accepted, refusals } = await meet(t, (nodes) => nodeOf(nodes, 1), dials);
      assert.match(result, /certificate/);
      assert.deepEqual(accepted, []);
      assert.equal(refusals.length, 1);
      assert.match(refusals[0]!, reason);
    });
  }

  it("are checked by the dialer too", async (t) => {
    const { result } = await meet(
      t,
      (nodes) => nodeOf(nodes, 4),
      (nodes) => nodeOf(nodes, 2),
    );
    assert.match(result, /claims to be node 1, but its certificate belongs to node 4/);
  });
});
