// Node certificates carry the node's id in a `subjectAltName` URI. A certificate without that URI
// belongs to a client, regardless of its issuer.

import type { Der } from "./der.ts";
import { DerError, objectIdOf, partsOf, readDer, Tag } from "./der.ts";

const SUBJECT_ALT_NAME = "2.5.29.17";
const URI = 0x86;
const EXTENSIONS = 0xa3;

/** Returns the `subjectAltName` URI that identifies a node. */
export function nodeUri(nodeId: number): string {
  return `gofka://node/${nodeId}`;
}

/** Returns null unless the certificate names exactly one node. */
export function nodeIdIn(certificate: Uint8Array): number | null {
  try {
    const ids = uris(certificate).flatMap((uri) => {
      const [, id] = /^gofka:\/\/node\/(\d{1,10})$/.exec(uri) ?? [];
      return id === undefined ? [] : [Number(id)];
    });
    return ids.length === 1 ? ids[0]! : null;
  } catch (error) {
    if (error instanceof DerError) return null;
    throw error;
  }
}

/**
 * Returns an error message if a peer's certificate doesn't match its claimed node id, or else null.
 */
export function certificateMismatch(claimed: number, certified: number | null): string | null {
  if (certified === claimed) return null;
  return certified === null
    ? `claims to be node ${claimed}, but has no node certificate`
    : `claims to be node ${claimed}, but its certificate belongs to node ${certified}`;
}

function uris(certificate: Uint8Array): readonly string[] {
  const [signed] = partsOf(readDer(certificate));
  const extensions = signed && partsOf(signed).find(({ tag }) => tag === EXTENSIONS);
  if (extensions === undefined) return [];
  const names = partsOf(partsOf(extensions)[0]!).filter((each) => isSubjectAltName(each));
  return names.flatMap((each) => {
    const value = partsOf(each).at(-1)!;
    return partsOf(readDer(value.content)).flatMap(({ tag, content }) =>
      tag === URI ? [new TextDecoder("latin1").decode(content)] : [],
    );
  });
}

function isSubjectAltName(extension: Der): boolean {
  const [id] = partsOf(extension);
  return id?.tag === Tag.OBJECT_ID && objectIdOf(id) === SUBJECT_ALT_NAME;
}

/** A node sends these bytes before its TLS handshake. No Kafka frame or handshake starts with them. */
export const NODE_TLS_PREAMBLE: Uint8Array = new TextEncoder().encode("GofkaTl1");
