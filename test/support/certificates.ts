// Test certificates for local nodes, valid for 100 years. `authority` and `stranger` have each
// signed one. They were generated with openssl, and their keys are public.

import { join } from "node:path";
import type { NodeTls, StoreSource } from "../../protocol/src/base/tls-settings.ts";
import { tlsSettings } from "../contract/tls.contract.ts";

type Authority = "authority" | "stranger";

export function certificateFile(name: `${Authority}-node` | Authority): string {
  return join(import.meta.dirname, `../net/certificates/${name}.pem`);
}

/** Returns TLS settings for a node signed by `authority` that trusts `trusted`. */
export function testTls(authority: Authority, trusted: Authority = authority): NodeTls {
  const file = (name: Parameters<typeof certificateFile>[0]) => ({
    file: certificateFile(name),
    password: null,
  });
  const own = file(`${authority}-node`);
  const authorities = file(trusted);
  return nodeTls(own, authorities);
}

export function nodeTls(own: StoreSource, authorities: StoreSource, isNamed = false): NodeTls {
  return {
    listens: tlsSettings(own, { authorities, clientAuth: "required" }),
    dials: {
      authorities,
      own: { key: own, certificates: own, keyPassword: null },
      checksHost: !isNamed,
      isNode: isNamed,
    },
    isNamed,
  };
}
