// What makes a certificate that of a node: a URI among its names has the node's id. Clients' certificates have none,
// whoever has signed them.

import type { Der } from "./der.ts";
import { DerError, objectIdOf, partsOf, readDer, Tag } from "./der.ts";

const NAMES = "2.5.29.17";
const URI = 0x86;
const EXTENSIONS = 0xa3;

/** To be one of the certificate's `subjectAltName`s. */
export function nodeUri(nodeId: number): string {
  return `gofka://node/${nodeId}`;
}

/** Null: it is no node's; nor is one that would do for several. */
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

/** What is wrong with the certificate of whoever says that it is this node; null: nothing. */
export function certificateDoubt(said: number, certified: number | null): string | null {
  if (certified === said) return null;
  return certified === null
    ? `says that it is node ${said}, and shows no certificate of a node`
    : `says that it is node ${said}, and its certificate is that of node ${certified}`;
}

function uris(certificate: Uint8Array): readonly string[] {
  const [signed] = partsOf(readDer(certificate));
  const extensions = signed && partsOf(signed).find(({ tag }) => tag === EXTENSIONS);
  if (extensions === undefined) return [];
  const names = partsOf(partsOf(extensions)[0]!).filter((each) => isNames(each));
  return names.flatMap((each) => {
    const value = partsOf(each).at(-1)!;
    return partsOf(readDer(value.content)).flatMap(({ tag, content }) =>
      tag === URI ? [new TextDecoder("latin1").decode(content)] : [],
    );
  });
}

function isNames(extension: Der): boolean {
  const [id] = partsOf(extension);
  return id?.tag === Tag.OBJECT_ID && objectIdOf(id) === NAMES;
}

/** A node sends these bytes before its TLS handshake. No Kafka frame or handshake starts with them. */
export const NODE_TLS_BEGINS: Uint8Array = new TextEncoder().encode("GofkaTl1");
