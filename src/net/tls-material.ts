// Loads and validates a listener's key and certificates, and decides whether new ones may replace
// them at runtime.

import { constants, createPrivateKey, X509Certificate } from "node:crypto";
import type { SecureContextOptions } from "node:tls";
import { readStore, UnusableStore } from "../../protocol/src/adapters/key-store.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import type { TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import { subjectOf } from "../base/distinguished-name.ts";

export type TlsMaterial = {
  readonly context: SecureContextOptions;
  readonly certificate: X509Certificate;
  /** Why clients may reject the certificate, or null. */
  readonly doubt: string | null;
};

/** Loaded lazily, since most nodes don't use TLS. */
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
    // Omitting `ca` would trust Node's bundled root certificates.
    ca: [...ca],
    minVersion: versionMin,
    maxVersion: versionMax,
    honorCipherOrder: true,
    // A resumed session skips the client certificate check, and the certificate may have expired.
    secureOptions: constants.SSL_OP_NO_TICKET,
    ciphers: settings.ciphers ?? fastestFirst(nodeTls().DEFAULT_CIPHERS),
  };
  nodeTls().createSecureContext(context);
  const certificate = chain[0]!;
  return { context, certificate, doubt: doubtOf(certificate, nowMs) };
}

const FASTEST = "TLS_AES_128_GCM_SHA256";

/** Moves the fastest cipher to the front. Node's default first choice takes 20% longer to send. */
function fastestFirst(ciphers: string): string {
  return [FASTEST, ...ciphers.split(":").filter((each) => each !== FASTEST)].join(":");
}

function unlocked(key: string, passphrase: string | null) {
  try {
    return createPrivateKey({ key, ...(passphrase === null ? {} : { passphrase }) });
  } catch {
    throw new UnusableStore(
      passphrase === null
        ? "the private key cannot be read; if it is encrypted, set ssl.key.password"
        : "the private key cannot be opened with ssl.key.password",
    );
  }
}

/** Orders the chain from the node's own certificate up. Key stores can hold them in any order. */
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
  if (nowMs > Date.parse(validTo)) return `the node's certificate has expired: ${validTo}`;
  if (nowMs < Date.parse(validFrom))
    return `the node's certificate is not valid until ${validFrom}`;
  return null;
}

/** Returns why `after` can't replace `before` (Kafka's `CertificateEntries.ensureCompatible`). */
function changeRefused(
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
  return `it no longer covers ${lost.join()}; ssl.allow.san.changes=true would allow that`;
}

/** Returns why reloaded files can't replace the ones in use, or undefined if they can. */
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

type Listener = { readonly listener: string; readonly tls: TlsSettings };

/**
 * Tracks when the listeners' certificates expire. Rereads the files on every call, but ignores a
 * replacement that the listener would refuse, since the old certificate then stays in use.
 */
export class ListenerCertificates {
  readonly #listeners: readonly Listener[];
  readonly #shown = new Map<string, TlsMaterial>();

  constructor(listeners: readonly Listener[], nowMs: number) {
    this.#listeners = listeners;
    this.ends(nowMs);
  }

  ends(nowMs: number): readonly { readonly listener: string; readonly expiresMs: number }[] {
    for (const { listener, tls } of this.#listeners) {
      const read = readTls(tls, nowMs);
      const before = this.#shown.get(listener);
      if (!read.ok || (before && renewalRefused(tls, before, read.value) !== undefined)) continue;
      this.#shown.set(listener, read.value);
    }
    return [...this.#shown].map(([listener, { certificate }]) => {
      return { listener, expiresMs: Date.parse(certificate.validTo) };
    });
  }
}
