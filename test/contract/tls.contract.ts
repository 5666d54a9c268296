// The contract for real and simulated TLS listeners: which clients are accepted, and under what
// name.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type {
  ClientAuth,
  StoreSource,
  TlsDialOptions,
  TlsSettings,
} from "../../protocol/src/base/tls-settings.ts";
import type { Connection } from "../../src/runtime/ports.ts";
import type { SocketsUnderTest } from "./sockets.contract.ts";

export type Certificates = {
  readonly node: StoreSource;
  /** The CA that signed the node's and the client's certificates. */
  readonly authority: StoreSource;
  readonly client: StoreSource;
  readonly clientName: string;
  /** A certificate from another CA. */
  readonly stranger: StoreSource;
};

export function tlsSettings(node: StoreSource, rest: Partial<TlsSettings> = {}): TlsSettings {
  return {
    key: node,
    certificates: node,
    authorities: null,
    keyPassword: null,
    clientAuth: "none",
    versionMin: "TLSv1.2",
    versionMax: "TLSv1.3",
    ciphers: null,
    mayChange: { name: false, hosts: false },
    ...rest,
  };
}

type Attempt = {
  /** Names of the accepted clients. */
  readonly letIn: (string | null)[];
  readonly refusals: string[];
};

/** Connects one client, and waits until it's accepted or closed. */
async function attempt(
  under: SocketsUnderTest,
  listens: TlsSettings,
  dials: TlsDialOptions | undefined,
): Promise<Attempt> {
  const { server, client, host, progress } = under;
  const letIn: (string | null)[] = [];
  const refusals: string[] = [];
  let port = 0;
  const listener = server.listen(
    { host, port: 0, shared: false, tls: listens },
    {
      listening: (address) => (port = address.port),
      failed: (fault) => assert.fail(JSON.stringify(fault)),
      connection: ({ certifiedName = null }) => {
        letIn.push(certifiedName);
        return { bytes: () => {}, drained: () => {}, closed: () => {} };
      },
      refused: (_, reason) => refusals.push(reason),
    },
  );
  await progress.until(() => port !== 0);
  let closings = 0;
  let connection: Connection | undefined;
  client.connect(
    { host, port },
    {
      opened: (opened) => {
        connection = opened;
        // Looks like the start of a Kafka frame.
        opened.write([new Uint8Array(8)]);
      },
      bytes: () => {},
      drained: () => {},
      closed: () => (closings += 1),
    },
    undefined,
    dials,
  );
  await progress.until(() => letIn.length > 0 || closings > 0);
  if (letIn.length === 0) await progress.until(() => refusals.length > 0);
  connection?.destroy();
  let closed = false;
  listener.close(() => (closed = true));
  await progress.until(() => closed);
  return { letIn, refusals };
}

export function tlsContract(
  name: string,
  make: () => SocketsUnderTest & { readonly certificates: Certificates },
): void {
  describe(`TLS: ${name}`, () => {
    const { certificates } = make();
    const { node, authority, client, stranger, clientName } = certificates;
    const showing = (own: StoreSource): TlsDialOptions => ({
      authorities: authority,
      checksHost: false,
      own: { key: own, certificates: own, keyPassword: null },
    });
    const silent: TlsDialOptions = { authorities: authority, checksHost: false };
    const asking = (clientAuth: ClientAuth) =>
      tlsSettings(node, { clientAuth, authorities: authority });

    const cases: readonly [
      string,
      TlsSettings,
      TlsDialOptions | undefined,
      string | null | false,
    ][] = [
      [
        "accepts a client without a certificate when client auth is off",
        tlsSettings(node),
        silent,
        null,
      ],
      [
        "ignores a client certificate when client auth is off",
        tlsSettings(node),
        showing(stranger),
        null,
      ],
      ["identifies a client by its certificate", asking("required"), showing(client), clientName],
      [
        "accepts a client without a certificate when one is only requested",
        asking("requested"),
        silent,
        null,
      ],
      [
        "identifies a client that sends an optional certificate",
        asking("requested"),
        showing(client),
        clientName,
      ],
      ["refuses a client without a required certificate", asking("required"), silent, false],
      ["refuses a certificate from another CA", asking("required"), showing(stranger), false],
      [
        "refuses an optional certificate from another CA",
        asking("requested"),
        showing(stranger),
        false,
      ],
      ["refuses a client that doesn't speak TLS", tlsSettings(node), undefined, false],
    ];
    for (const [what, listens, dials, expected] of cases) {
      it(what, async () => {
        const { letIn, refusals } = await attempt(make(), listens, dials);
        assert.deepEqual(letIn, expected === false ? [] : [expected]);
        assert.equal(refusals.length, expected === false ? 1 : 0, refusals.join());
      });
    }
  });
}
