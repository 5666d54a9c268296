// Reads PKCS#12 key stores (RFC 7292) from current versions of keytool and openssl. Their parts are
// either unencrypted or encrypted with PBKDF2 and AES (PBES2). Node can't read a store that holds
// only certificates.

import type { Der } from "../base/der.ts";
import { DerError, integerOf, objectIdOf, partOf, partsOf, readDer, Tag } from "../base/der.ts";

/** Keys and certificates, DER-encoded. */
export type Pkcs12 = {
  readonly keys: readonly { readonly bytes: Uint8Array; readonly isEncrypted: boolean }[];
  readonly certificates: readonly Uint8Array[];
};

const PKCS7 = "1.2.840.113549.1.7";
const BAGS = "1.2.840.113549.1.12.10.1";
const PBES2 = "1.2.840.113549.1.5.13";

const digests: ReadonlyMap<string, string> = new Map([
  ["1.2.840.113549.2.7", "sha1"],
  ["1.2.840.113549.2.9", "sha256"],
  ["1.2.840.113549.2.10", "sha384"],
  ["1.2.840.113549.2.11", "sha512"],
]);
const ciphers: ReadonlyMap<string, readonly [name: string, keyBytes: number]> = new Map([
  ["2.16.840.1.101.3.4.1.2", ["aes-128-cbc", 16]],
  ["2.16.840.1.101.3.4.1.22", ["aes-192-cbc", 24]],
  ["2.16.840.1.101.3.4.1.42", ["aes-256-cbc", 32]],
]);

/** Throws a `DerError` if the store or the password is invalid. */
export function readPkcs12(bytes: Uint8Array, password: string): Pkcs12 {
  const keys: { bytes: Uint8Array; isEncrypted: boolean }[] = [];
  const certificates: Uint8Array[] = [];
  const outer = contentOf(partOf(readDer(bytes), 1, Tag.SEQUENCE));
  for (const part of partsOf(readDer(outer.content))) {
    const isPlain = objectIdOf(partOf(part, 0, Tag.OBJECT_ID)) === `${PKCS7}.1`;
    const bags = isPlain ? contentOf(part).content : decrypted(contentOf(part), password);
    for (const bag of partsOf(readDer(bags))) {
      const kind = objectIdOf(partOf(bag, 0, Tag.OBJECT_ID));
      const value = contentOf(bag);
      if (kind === `${BAGS}.1`) keys.push({ bytes: value.whole, isEncrypted: false });
      if (kind === `${BAGS}.2`) keys.push({ bytes: value.whole, isEncrypted: true });
      if (kind === `${BAGS}.3`) certificates.push(contentOf(value).content);
    }
  }
  return { keys, certificates };
}

/** Returns the explicitly tagged value that follows a type identifier. */
function contentOf(kindAndContent: Der): Der {
  return readDer(partOf(kindAndContent, 1, 0xa0).content);
}

function decrypted(encryptedData: Der, password: string): Uint8Array {
  const info = partOf(encryptedData, 1, Tag.SEQUENCE);
  const [, algorithm, content] = partsOf(info);
  if (algorithm === undefined || content === undefined) throw new DerError("a part is missing");
  if (objectIdOf(partOf(algorithm, 0, Tag.OBJECT_ID)) !== PBES2) {
    throw new DerError("it uses a legacy encryption algorithm, which isn't supported");
  }
  const [derivation, encryption] = partsOf(partOf(algorithm, 1, Tag.SEQUENCE));
  const parameters = partsOf(partOf(derivation!, 1, Tag.SEQUENCE));
  const prf = parameters.find(({ tag }) => tag === Tag.SEQUENCE);
  const digest = prf && digests.get(objectIdOf(partOf(prf, 0, Tag.OBJECT_ID)));
  const cipher = ciphers.get(objectIdOf(partOf(encryption!, 0, Tag.OBJECT_ID)));
  if (cipher === undefined || (prf !== undefined && digest === undefined)) {
    throw new DerError("it uses an unknown encryption algorithm");
  }
  const { pbkdf2Sync, createDecipheriv } = process.getBuiltinModule("node:crypto");
  const [name, keyBytes] = cipher;
  const [salt, rounds] = [parameters[0]!.content, integerOf(parameters[1]!)];
  const key = pbkdf2Sync(password, salt, rounds, keyBytes, digest ?? "sha1");
  const decipher = createDecipheriv(name, key, partOf(encryption!, 1, Tag.OCTET_STRING).content);
  try {
    return Buffer.concat([decipher.update(content.content), decipher.final()]);
  } catch {
    throw new DerError("the password is wrong");
  }
}
