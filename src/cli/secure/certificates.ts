// Creates X.509 certificates (RFC 5280) using only node:crypto. Keys use the P-256 curve, which
// every client supports.

import type { KeyObject } from "node:crypto";
import { createHash, createPublicKey, generateKeyPairSync, randomBytes, sign } from "node:crypto";
import { isIP, SocketAddress } from "node:net";
import { wallMs } from "../../../protocol/src/base/timers.ts";
import {
  integer,
  objectId,
  partOf,
  readDer,
  Tag,
  writeDer,
} from "../../../protocol/src/base/der.ts";

export type Identity = {
  readonly key: KeyObject;
  /** The certificate's subject. */
  readonly name: readonly NamePart[];
  readonly certificate: string;
};
export type NamePart = readonly [type: "CN" | "O" | "OU", value: string];

export type CertificateOptions = {
  /** Subject, from the most general part to the most specific. */
  readonly name: readonly NamePart[];
  readonly days: number;
  /** Host names and IP addresses that the certificate is valid for. */
  readonly hosts?: readonly string[];
  readonly uri?: string;
  /** Whether it can sign other certificates. */
  readonly isAuthority?: boolean;
};

const DAY_MS = 24 * 60 * 60 * 1000;
/** Certificates are backdated, because they are used immediately and clocks differ. */
const EARLIER_MS = DAY_MS;
const ECDSA_WITH_SHA256 = "1.2.840.10045.4.3.2";
const nameTypes = { CN: "2.5.4.3", O: "2.5.4.10", OU: "2.5.4.11" } as const;
const SERVER_AND_CLIENT = ["1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2"];
const yes = writeDer(Tag.BOOLEAN, Uint8Array.of(0xff));

/** Creates a key and a certificate signed by `issuer`, or a self-signed one. */
export function makeIdentity(
  options: CertificateOptions,
  issuer?: Identity,
  nowMs = wallMs(),
): Identity {
  const { privateKey: key } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const signer = issuer ?? { key, name: options.name };
  const publicKey = publicKeyOf(key);
  const algorithm = writeDer(Tag.SEQUENCE, objectId(ECDSA_WITH_SHA256));
  const signed = writeDer(
    Tag.SEQUENCE,
    writeDer(0xa0, integer(Uint8Array.of(2))),
    integer(randomBytes(16)),
    algorithm,
    nameOf(signer.name),
    writeDer(Tag.SEQUENCE, time(nowMs - EARLIER_MS), time(nowMs + options.days * DAY_MS)),
    nameOf(options.name),
    publicKey,
    writeDer(
      0xa3,
      writeDer(Tag.SEQUENCE, ...extensions(options, publicKey, publicKeyOf(signer.key))),
    ),
  );
  const signature = sign("sha256", signed, signer.key);
  const whole = writeDer(Tag.SEQUENCE, signed, algorithm, bitString(signature));
  return { key, name: options.name, certificate: pem("CERTIFICATE", whole) };
}

export function keyPem({ key }: Identity): string {
  return key.export({ type: "pkcs8", format: "pem" }).toString();
}

function publicKeyOf(key: KeyObject): Uint8Array {
  return createPublicKey(key).export({ type: "spki", format: "der" });
}

function pem(kind: string, bytes: Uint8Array): string {
  const lines =
    Buffer.from(bytes)
      .toString("base64")
      .match(/.{1,64}/g) ?? [];
  return [`-----BEGIN ${kind}-----`, ...lines, `-----END ${kind}-----`, ""].join("\n");
}

function extensions(
  { isAuthority = false, hosts = [], uri }: CertificateOptions,
  publicKey: Uint8Array,
  signerKey: Uint8Array,
): readonly Uint8Array[] {
  const constraints = writeDer(Tag.SEQUENCE, ...(isAuthority ? [yes] : []));
  // An authority signs certificates and revocation lists. Other keys sign handshakes.
  const usage = isAuthority ? bitString(Uint8Array.of(0x06), 1) : bitString(Uint8Array.of(0x80), 7);
  const purposes = writeDer(Tag.SEQUENCE, ...SERVER_AND_CLIENT.map(objectId));
  const keyId = (of: Uint8Array): Uint8Array => {
    const bits = partOf(readDer(of), 1, Tag.BIT_STRING).content.subarray(1);
    return createHash("sha1").update(bits).digest();
  };
  const names = hosts.map(generalName);
  if (uri !== undefined) names.push(writeDer(0x86, Buffer.from(uri, "latin1")));
  return [
    extension("2.5.29.19", constraints, true),
    extension("2.5.29.15", usage, true),
    ...(isAuthority ? [] : [extension("2.5.29.37", purposes)]),
    extension("2.5.29.14", writeDer(Tag.OCTET_STRING, keyId(publicKey))),
    extension("2.5.29.35", writeDer(Tag.SEQUENCE, writeDer(0x80, keyId(signerKey)))),
    ...(names.length === 0 ? [] : [extension("2.5.29.17", writeDer(Tag.SEQUENCE, ...names))]),
  ];
}

function extension(id: string, value: Uint8Array, isCritical = false): Uint8Array {
  const content = writeDer(Tag.OCTET_STRING, value);
  return writeDer(Tag.SEQUENCE, objectId(id), ...(isCritical ? [yes] : []), content);
}

function generalName(host: string): Uint8Array {
  const family = isIP(host);
  return family === 0
    ? writeDer(0x82, Buffer.from(host, "latin1"))
    : writeDer(0x87, family === 4 ? Uint8Array.from(host.split("."), Number) : ipv6Bytes(host));
}

function ipv6Bytes(host: string): Uint8Array {
  const { address } = new SocketAddress({ address: host, family: "ipv6" });
  const [before = "", after] = address.split("::");
  const groups = (text: string): number[] =>
    text.split(":").flatMap((part) => {
      if (part === "") return [];
      if (!part.includes(".")) return [Number.parseInt(part, 16)];
      const [a = 0, b = 0, c = 0, d = 0] = part.split(".").map(Number);
      return [a * 256 + b, c * 256 + d];
    });
  const [first, last] = [groups(before), groups(after ?? "")];
  const gap = Array.from({ length: 8 - first.length - last.length }, () => 0);
  return Uint8Array.from([...first, ...gap, ...last].flatMap((group) => [group >> 8, group & 255]));
}

function nameOf(parts: readonly NamePart[]): Uint8Array {
  const relative = parts.map(([type, value]) => {
    const text = writeDer(Tag.UTF8_STRING, Buffer.from(value, "utf8"));
    return writeDer(Tag.SET, writeDer(Tag.SEQUENCE, objectId(nameTypes[type]), text));
  });
  return writeDer(Tag.SEQUENCE, ...relative);
}

function bitString(bytes: Uint8Array, unusedBits = 0): Uint8Array {
  return writeDer(Tag.BIT_STRING, Uint8Array.of(unusedBits), bytes);
}

/** UTCTime is only valid through 2049 (RFC 5280, 4.1.2.5). */
function time(ms: number): Uint8Array {
  const digits = new Date(ms).toISOString().replaceAll(/\.\d+|\D/g, "");
  const text = `${digits}Z`;
  const isShort = digits < "2050";
  const tag = isShort ? Tag.UTC_TIME : Tag.GENERALIZED_TIME;
  return writeDer(tag, Buffer.from(isShort ? text.slice(2) : text, "latin1"));
}
