// Serves the REST API for a test, in front of any cluster. Every response is checked against its
// schema, and a server error fails the test.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { Kafka } from "../../clients/node/src/index.ts";
import type { GofkaOptions } from "../../src/library/index.ts";
import { Gofka } from "../../src/library/index.ts";
import type { ApiOptions } from "../../src/rest/app.ts";
import { createApi } from "../../src/rest/app.ts";
import type { Cluster } from "../../src/rest/cluster.ts";

/** A cluster without logins, named `test`. */
export function openCluster(brokers: string, overrides: Partial<Cluster> = {}): Cluster {
  return {
    name: "test",
    logins: ["none"],
    isReadOnly: false,
    schemaRegistryUrl: null,
    connectUrl: null,
    logIn: async () => ({ principal: null, options: { brokers }, expiresMs: Infinity }),
    ...overrides,
  };
}

const consoleFiles = async () => (await import("../../console/bundle.ts")).bundleConsole();

export function serveApi(...clusters: readonly Cluster[]) {
  return serveApiWith({ clusters });
}

/** Serves the console too. `port` lets a test start a server again at the same address. */
export async function serveApiWith(options: Omit<ApiOptions, "onFailure">, port = 0) {
  const { clusters } = options;
  const failures: unknown[] = [];
  const onFailure = (error: unknown): void => {
    console.error(error);
    failures.push(error);
  };
  const api = await createApi({ onFailure, consoleFiles, checksResponses: true, ...options });
  const server = createServer(api.handle).listen(port, "127.0.0.1");
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const clusterUrl = `${url}/v3/clusters/${clusters[0]?.name}`;
  return {
    url,
    clusterUrl,
    /** Sends a JSON request to a path below the first cluster. */
    async call(method: string, path: string, body?: unknown, headers: Record<string, string> = {}) {
      const type = body === undefined ? {} : { "content-type": "application/json" };
      const response = await fetch(clusterUrl + path, {
        method,
        headers: { ...type, ...headers },
        ...(body !== undefined && { body: JSON.stringify(body) }),
      });
      const text = await response.text();
      return { status: response.status, body: text === "" ? undefined : JSON.parse(text) };
    },
    async close() {
      server.close();
      server.closeAllConnections();
      await api.close();
      assert.deepEqual(failures, []);
    },
  };
}

/** Starts a node in memory, and serves the API for it. */
export async function serveNode(options: GofkaOptions = {}, overrides: Partial<Cluster> = {}) {
  const node = await Gofka.start(options);
  const api = await serveApi(openCluster(node.bootstrapServers, overrides));
  return {
    ...api,
    node,
    kafka: new Kafka({ brokers: node.bootstrapServers }),
    async close() {
      try {
        await api.close();
      } finally {
        await node.stop();
      }
    },
  };
}
