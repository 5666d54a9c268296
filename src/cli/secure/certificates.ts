// Issues X.509 certificates. Keys use the P-256 curve, which every client supports.
//
// `@peculiar/x509` is slow to load and needs a global polyfill. Only `gofka secure` imports this file.

import "reflect-metadata/lite";
import type { KeyObject } from "node:crypto";
import { createPublicKey, generateKeyPairSync } from "node:crypto";
import { isIP } from "node:net";
import * as x509 from "@peculiar/x509";
import { wallMs } from "../../../protocol/src/base/timers.ts";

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
const ECDSA = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };

/** Creates a key and a certificate signed by `issuer`, or a self-signed one. */
export async function makeIdentity(
  options: CertificateOptions,
  issuer?: Identity,
  nowMs = wallMs(),
): Promise<Identity> {
  const { privateKey: key } = generateKeyPairSync("ec", { namedCurve: ECDSA.namedCurve });
  const signer = issuer ?? { key, name: options.name };
  const certificate = await x509.X509CertificateGenerator.create({
    subject: nameOf(options.name),
    issuer: nameOf(signer.name),
    notBefore: new Date(nowMs - EARLIER_MS),
    notAfter: new Date(nowMs + options.days * DAY_MS),
    publicKey: publicKeyOf(key),
    signingKey: signer.key.toCryptoKey(ECDSA, false, ["sign"]),
    signingAlgorithm: ECDSA,
    extensions: [
      ...usageExtensions(options),
      await x509.SubjectKeyIdentifierExtension.create(publicKeyOf(key)),
      await x509.AuthorityKeyIdentifierExtension.create(publicKeyOf(signer.key)),
      ...alternativeNames(options),
    ],
  });
  return { key, name: options.name, certificate: `${certificate.toString("pem")}\n` };
}

export function keyPem({ key }: Identity): string {
  return key.export({ type: "pkcs8", format: "pem" }).toString();
}

function publicKeyOf(key: KeyObject): x509.PublicKey {
  return new x509.PublicKey(createPublicKey(key).export({ type: "spki", format: "der" }));
}

/** Always UTF8String: an issuer's name must match its existing certificate byte for byte. */
function nameOf(parts: readonly NamePart[]): x509.Name {
  return new x509.Name(parts.map(([type, value]) => ({ [type]: [{ utf8String: value }] })));
}

function usageExtensions({ isAuthority = false }: CertificateOptions): x509.Extension[] {
  const { keyCertSign, cRLSign, digitalSignature } = x509.KeyUsageFlags;
  const { serverAuth, clientAuth } = x509.ExtendedKeyUsage;
  const isCritical = true;
  return [
    new x509.BasicConstraintsExtension(isAuthority, undefined, isCritical),
    new x509.KeyUsagesExtension(isAuthority ? keyCertSign | cRLSign : digitalSignature, isCritical),
    ...(isAuthority ? [] : [new x509.ExtendedKeyUsageExtension([serverAuth, clientAuth])]),
  ];
}

function alternativeNames({ hosts = [], uri }: CertificateOptions): x509.Extension[] {
  const names = hosts.map(hostName);
  if (uri !== undefined) names.push({ type: "url", value: uri });
  return names.length === 0 ? [] : [new x509.SubjectAlternativeNameExtension(names)];
}

function hostName(host: string): x509.JsonGeneralName {
  const family = isIP(host);
  if (family === 0) return { type: "dns", value: host };
  // The library encodes `::ffff:1.2.3.4` as `::ffff:1`. URL rewrites such an address in hex.
  const value = family === 6 ? new URL(`http://[${host}]`).hostname.slice(1, -1) : host;
  return { type: "ip", value };
}
