// A certificate authority for one test, which writes its certificates to files.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CertificateOptions, Identity } from "../../src/cli/secure/certificates.ts";
import { keyPem, makeIdentity } from "../../src/cli/secure/certificates.ts";
import type { TlsDialOptions } from "../../protocol/src/base/tls-settings.ts";

const HOSTS = ["localhost", "127.0.0.1", "::1"];

export class Authority {
  readonly file: string;
  readonly #directory: string;
  readonly #identity: Identity;

  static async create(directory: string, name = "authority"): Promise<Authority> {
    const identity = await makeIdentity({ name: [["CN", name]], days: 10, isAuthority: true });
    return new Authority(directory, name, identity);
  }

  private constructor(directory: string, name: string, identity: Identity) {
    this.#directory = directory;
    this.#identity = identity;
    this.file = join(directory, `${name}.pem`);
    writeFileSync(this.file, identity.certificate);
  }

  /** Signs a certificate for `CN=name`. Returns the path of a file that also holds its key. */
  async sign(
    name: string,
    wish: Partial<CertificateOptions> = {},
    file = `${name}.pem`,
    nowMs = Date.now(),
  ): Promise<string> {
    const all = { name: [["CN", name]], days: 10, hosts: HOSTS, ...wish } as const;
    const signed = await makeIdentity(all, this.#identity, nowMs);
    const path = join(this.#directory, file);
    writeFileSync(path, keyPem(signed) + signed.certificate);
    return path;
  }

  /** Returns options for a client that trusts this authority and presents the certificate in `own`. */
  dial(own?: string): TlsDialOptions {
    const stored = (file: string) => ({ file, password: null });
    return {
      authorities: stored(this.file),
      checksHost: true,
      ...(own === undefined
        ? {}
        : { own: { key: stored(own), certificates: stored(own), keyPassword: null } }),
    };
  }
}
