// A listener's TLS, read from wherever its settings say and found to fit together.

import { constants, createPrivateKey, X509Certificate } from "node:crypto";
import type { SecureContextOptions } from "node:tls";
import { subjectOf } from "../base/distinguished-name.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import type { TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import { readStore, UnusableStore } from "../../protocol/src/adapters/key-store.ts";

export type TlsMaterial = {
  readonly context: SecureContextOptions;
  readonly certificate: X509Certificate;
  /** Why clients may not believe the node's certificate, if so. */
  readonly doubt: string | null;
};

/** Loaded where it is asked for: most nodes never need it. */
const nodeTls = () => process.getBuiltinModule("node:tls");

export function readTls(settings: TlsSettings, nowMs: number): Outcome<TlsMaterial> {
  try {
    return success(materialOf(settings, nowMs));
  } catch (error) {
    return failure("refused", error instanceof Error ? error.message : String(error));
  }
}

function materialOf(settings: TlsSettings, nowMs: number): TlsMaterial {
  const { key, certificates, authorities, keyPassword, versionMin, versionMax } = settings;
  const [lockedKey] = readStore(key, keyPassword).keys;
  if (lockedKey === undefined) throw new UnusableStore("there is no private key");
  const privateKey = unlocked(lockedKey, keyPassword);
  const chain = inOrder(readStore(certificates, keyPassword).certificates, privateKey);
  const ca = authorities === null ? [] : readStore(authorities, null).certificates;
  if (authorities !== null && ca.length === 0) {
    throw new UnusableStore("there are no trusted certificates");
  }
  const context: SecureContextOptions = {
    key: privateKey.export({ type: "pkcs8", format: "pem" }),
    cert: chain.map((each) => each.toString()).join(""),
    // Without any the certificates that come with Node would count.
    ca: [...ca],
    minVersion: versionMin,
    maxVersion: versionMax,
    honorCipherOrder: true,
    // A client that resumes a session isn't asked for its certificate, which may have expired since.
    secureOptions: constants.SSL_OP_NO_TICKET,
    ciphers: settings.ciphers ?? fastestFirst(nodeTls().DEFAULT_CIPHERS),
  };
  nodeTls().createSecureContext(context);
  const certificate = chain[0]!;
  return { context, certificate, doubt: doubtOf(certificate, nowMs) };
}

const FASTEST = "TLS_AES_128_GCM_SHA256";

/** Node's own list, in which a cipher that takes a fifth more of the time to send comes before this one. */
function fastestFirst(ciphers: string): string {
  return [FASTEST, ...ciphers.split(":").filter((each) => each !== FASTEST)].join(":");
}

function unlocked(key: string, passphrase: string | null) {
  try {
    return createPrivateKey({ key, ...(passphrase === null ? {} : { passphrase }) });
  } catch {
    throw new UnusableStore(
      passphrase === null
        ? "the private key cannot be read; if it is locked, set ssl.key.password"
        : "the private key cannot be opened with ssl.key.password",
    );
  }
}

/** The node's own first, then whoever has signed the one before; stores keep them in any order. */
function inOrder(texts: readonly string[], key: ReturnType<typeof unlocked>): X509Certificate[] {
  const all = texts.map((text) => new X509Certificate(text));
  const own = all.find((each) => each.checkPrivateKey(key));
  if (own === undefined) throw new UnusableStore("no certificate belongs to the private key");
  const chain = [own];
  for (let last = own; ;) {
    const next = all.find((each) => !chain.includes(each) && last.checkIssued(each));
    if (next === undefined) return chain;
    chain.push(next);
    last = next;
  }
}

function doubtOf({ validFrom, validTo }: X509Certificate, nowMs: number): string | null {
  if (nowMs > Date.parse(validTo)) return `the node's certificate has ended: ${validTo}`;
  if (nowMs < Date.parse(validFrom)) return `the node's certificate begins only ${validFrom}`;
  return null;
}

/** Why a certificate may not take the place of another (`SslFactory.CertificateEntries.ensureCompatible`). */
export function changeRefused(
  { mayChange }: TlsSettings,
  before: X509Certificate,
  after: X509Certificate,
): string | undefined {
  const [old, next] = [subjectOf(before.raw), subjectOf(after.raw)];
  if (!mayChange.name && old !== next) {
    return `it is for ${next} and not for ${old}; ssl.allow.dn.changes=true would allow that`;
  }
  const hosts = hostsOf(after);
  const lost = hostsOf(before).filter((host) => !hosts.includes(host));
  if (mayChange.hosts || lost.length === 0) return undefined;
  return `it is not for ${lost.join()} any more; ssl.allow.san.changes=true would allow that`;
}

/** Why what was read anew does not take the place of what is in use. */
export function renewalRefused(
  settings: TlsSettings,
  before: TlsMaterial,
  { certificate, doubt }: TlsMaterial,
): string | undefined {
  return doubt ?? changeRefused(settings, before.certificate, certificate);
}

function hostsOf({ subjectAltName }: X509Certificate): readonly string[] {
  return subjectAltName?.split(", ") ?? [];
}
