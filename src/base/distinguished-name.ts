// Formats certificate names like Java's `X500Principal.getName` (RFC 2253), which Kafka's ACLs and
// mapping rules expect: last component first, and uncommon attributes by OID.

import type { Der } from "../../protocol/src/base/der.ts";
import { objectIdOf, partOf, partsOf, readDer, Tag } from "../../protocol/src/base/der.ts";

const keywords: ReadonlyMap<string, string> = new Map([
  ["2.5.4.3", "CN"],
  ["2.5.4.6", "C"],
  ["2.5.4.7", "L"],
  ["2.5.4.8", "ST"],
  ["2.5.4.9", "STREET"],
  ["2.5.4.10", "O"],
  ["2.5.4.11", "OU"],
  ["0.9.2342.19200300.100.1.25", "DC"],
  ["0.9.2342.19200300.100.1.1", "UID"],
]);

export function subjectOf(certificate: Uint8Array): string {
  const signed = partOf(readDer(certificate), 0, Tag.SEQUENCE);
  const parts = partsOf(signed);
  // The subject follows the optional version, serial number, algorithm, issuer and validity.
  const subject = parts[parts[0]?.tag === 0xa0 ? 5 : 4];
  return subject === undefined ? "" : distinguishedName(subject);
}

export function distinguishedName(name: Pick<Der, "content">): string {
  const relative = partsOf(name).map((set) => partsOf(set).map(attribute).join("+"));
  return relative.reverse().join(",");
}

function attribute(pair: Der): string {
  const [type, value] = partsOf(pair);
  if (type === undefined || value === undefined) return "";
  const id = objectIdOf(type);
  const keyword = keywords.get(id);
  const text = keyword === undefined ? undefined : textOf(value);
  if (text === undefined) return `${keyword ?? id}=#${hex(value.whole)}`;
  return `${keyword}=${escaped(text)}`;
}

const decoders: ReadonlyMap<number, string> = new Map([
  [Tag.UTF8_STRING, "utf-8"],
  [Tag.PRINTABLE_STRING, "latin1"],
  [0x14, "latin1"], // TeletexString
  [0x16, "latin1"], // IA5String
  [0x1e, "utf-16be"], // BMPString
]);

function textOf({ tag, content }: Der): string | undefined {
  const encoding = decoders.get(tag);
  return encoding === undefined ? undefined : new TextDecoder(encoding).decode(content);
}

function escaped(text: string): string {
  return text
    .replaceAll(/[,=+<>#;"\\]/g, String.raw`\$&`)
    .replaceAll("\0", String.raw`\00`)
    .replace(/^ +| +$/g, (spaces) => String.raw`\ `.repeat(spaces.length));
}

function hex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}
