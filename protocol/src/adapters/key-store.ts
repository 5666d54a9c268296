// Reads keys and certificates from PEM text, a PEM file or a PKCS#12 store, and returns them as PEM
// for node:tls. Like Java, it detects a file's format from its content.

import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { decodeText } from "../base/decode-text.ts";
import type { StoreSource } from "../base/tls-settings.ts";
import { DerError } from "../base/der.ts";
import { readPkcs12 } from "./pkcs12.ts";

export type KeyStore = {
  readonly keys: readonly string[];
  /** In the order in which they are stored. */
  readonly certificates: readonly string[];
};

export class UnusableStore extends Error {
  override readonly name = "UnusableStore";
}

const JKS_MAGIC = 0xfeedfeed;
const SEQUENCE = 0x30;

/** Throws an `UnusableStore` with the reason. */
export function readStore(source: StoreSource, keyPassword: string | null): KeyStore {
  if ("text" in source) return fromPem(source.text);
  const { file, password } = source;
  let bytes: Buffer;
  try {
    bytes = readFileSync(file);
  } catch (error) {
    throw new UnusableStore((error as Error).message);
  }
  if (bytes.length >= 4 && bytes.readUInt32BE(0) === JKS_MAGIC) {
    const next = `${file.replace(/\.jks$/, "")}.p12`;
    throw new UnusableStore(
      `${file} is a JKS store, which only Java can read; convert it and use the new file instead: ` +
        `keytool -importkeystore -srckeystore ${file} -destkeystore ${next} -deststoretype PKCS12`,
    );
  }
  if (bytes[0] !== SEQUENCE) return fromPem(decodeText(bytes).text, file);
  try {
    return fromPkcs12(bytes, password ?? "", keyPassword);
  } catch (error) {
    const detail = error instanceof DerError ? error.message : "the key password is wrong";
    throw new UnusableStore(`${file} cannot be read as PKCS#12: ${detail}`);
  }
}

function fromPkcs12(bytes: Uint8Array, password: string, keyPassword: string | null): KeyStore {
  const { keys, certificates } = readPkcs12(bytes, password);
  return {
    keys: keys.map((key) => {
      const passphrase = key.isEncrypted ? { passphrase: keyPassword ?? password } : {};
      const der = { key: Buffer.from(key.bytes), format: "der", type: "pkcs8" } as const;
      return pemOfKey(createPrivateKey({ ...der, ...passphrase }));
    }),
    certificates: certificates.map((each) => new X509Certificate(each).toString()),
  };
}

function pemOfKey(key: ReturnType<typeof createPrivateKey>): string {
  return key.export({ type: "pkcs8", format: "pem" }).toString();
}

/** Also accepts PEM on a single line, as it appears in settings. */
function fromPem(text: string, file?: string): KeyStore {
  const keys: string[] = [];
  const certificates: string[] = [];
  const blocks = text.matchAll(/-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \1-----/g);
  for (const [whole, kind = "", body = ""] of blocks) {
    const lines = body.replaceAll(/\s/g, "").match(/.{1,64}/g) ?? [];
    // Legacy encrypted keys have header lines, which must stay intact.
    const block = body.includes(":")
      ? whole
      : [`-----BEGIN ${kind}-----`, ...lines, `-----END ${kind}-----`].join("\n");
    if (kind.endsWith("PRIVATE KEY")) keys.push(`${block}\n`);
    if (kind.endsWith("CERTIFICATE")) certificates.push(`${block}\n`);
  }
  if (keys.length + certificates.length > 0) return { keys, certificates };
  const where = file === undefined ? "the text" : file;
  throw new UnusableStore(`${where} contains no key or certificate in PEM or PKCS#12 format`);
}
