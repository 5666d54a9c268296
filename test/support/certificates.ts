// Certificates for nodes on this machine, good for a hundred years: `authority` has signed its own
// node's, `stranger` another's. Made once by openssl; their keys are known to everyone.

import { join } from "node:path";
import type { NodeTls, StoreSource } from "../../protocol/src/base/tls-settings.ts";
import { tlsSettings } from "../contract/tls.contract.ts";

type Authority = "authority" | "stranger";

export function certificateFile(name: `${Authority}-node` | Authority): string {
  return join(import.meta.dirname, `../net/certificates/${name}.pem`);
}

/** What a node of that authority has; it believes those of `trusted`. */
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
