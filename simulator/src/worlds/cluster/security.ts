// Settings for secured clusters. Clients log in over simulated TLS, and nodes authenticate each
// other with certificates. Clients must authenticate again after every fault, and periodically.

import { base64Of } from "../../../../protocol/src/base/base64.ts";
import { Prng } from "../../../../src/base/prng.ts";
import type {
  StoreSource,
  TlsDialOptions,
  TlsSettings,
} from "../../../../protocol/src/base/tls-settings.ts";
import { ClientLogin } from "../../../../clients/node/src/login.ts";
import { initialUserText } from "../../../../src/config/login-config.ts";
import type { Random } from "../../../../src/runtime/ports.ts";
import { credentialOf, saltedPassword } from "../../../../protocol/src/sasl/scram-keys.ts";

/** Few worlds are secured, because SCRAM logins cost real CPU time. */
const ONE_IN = 8;
const ADMIN = { mechanism: "SCRAM-SHA-256", username: "admin", password: "secret" } as const;
const ITERATIONS = 4_096;
const REAUTHENTICATION_MS = 4_000;

/** Uses its own random stream, so that it doesn't affect other draws. */
export function drawSecurity(seed: number): boolean {
  return new Prng(seed, "cluster security").below(ONE_IN) === 0;
}

let admin: string | undefined;

/** Cached across worlds, because hashing takes thousands of iterations. */
function adminText(): string {
  if (admin !== undefined) return admin;
  const salt = new Uint8Array(18).fill(1);
  const salted = saltedPassword("sha256", ADMIN.password, salt, ITERATIONS);
  const { storedKey, serverKey } = credentialOf("sha256", salted, salt, ITERATIONS);
  admin = initialUserText({
    mechanism: ADMIN.mechanism,
    name: ADMIN.username,
    iterations: ITERATIONS,
    salt: base64Of(salt),
    stored: base64Of(storedKey),
    server: base64Of(serverKey),
  });
  return admin;
}

/** `at` is the address of the client listener. */
export function securedSettings(at: string, controllers: string): Record<string, string> {
  return {
    listeners: `SASL_SSL://${at},CONTROLLER://${controllers}`,
    "advertised.listeners": `SASL_SSL://${at}`,
    "listener.security.protocol.map": "SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT",
    "inter.broker.listener.name": "SASL_SSL",
    "ssl.keystore.key": "clients/node",
    "ssl.keystore.certificate.chain": "clients/node",
    "sasl.enabled.mechanisms": ADMIN.mechanism,
    "connections.max.reauth.ms": String(REAUTHENTICATION_MS),
    "gofka.initial.users": adminText(),
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": `User:${ADMIN.username}`,
  };
}

const stored = (text: string): StoreSource => ({ text, password: null });

/** Returns certificates in the format of `simulator/src/twins/tls.ts`. */
export function amongNodes(nodeId: number): { nodeTls: TlsSettings; bulkTls: TlsDialOptions } {
  const [own, authorities] = [stored(`nodes/${nodeId}`), stored("nodes")];
  const key = { key: own, certificates: own, keyPassword: null };
  return {
    nodeTls: {
      ...key,
      authorities,
      clientAuth: "required",
      versionMin: "TLSv1.3",
      versionMax: "TLSv1.3",
      ciphers: null,
      mayChange: { name: false, hosts: false },
    },
    bulkTls: { authorities, own: key, checksHost: false, isNode: true },
  };
}

/** Returns the TLS and login options for a client. */
export function asAdmin(random: Random): { tls: TlsDialOptions; login: ClientLogin } {
  return {
    tls: { authorities: stored("clients"), checksHost: false },
    login: new ClientLogin(ADMIN, (length) => random.bytes(length)),
  };
}
