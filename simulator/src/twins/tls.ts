// Simulated TLS. Nothing is encrypted, but authentication works as in real TLS. A certificate is
// the string `authority/name`.

import type {
  StoreSource,
  TlsDialOptions,
  TlsSettings,
} from "../../../protocol/src/base/tls-settings.ts";

export type Handshake = {
  /** Reason for rejecting the connection, or null if the handshake succeeds. */
  readonly refused: string | null;
  readonly certifiedName: string | null;
  /** The node id of each side, for connections between nodes. */
  readonly nodes?: { readonly dials: number; readonly listens: number };
};

export function clientHandshake(
  listens: TlsSettings | undefined,
  dials: TlsDialOptions | undefined,
): Handshake {
  const refused = (why: string): Handshake => ({ refused: why, certifiedName: null });
  if (listens === undefined && dials === undefined) return { refused: null, certifiedName: null };
  if (listens === undefined || dials === undefined) return refused("only one side uses TLS");
  if (nameBy(dials.authorities, listens.certificates) === null) {
    return refused("the client doesn't trust the node's certificate");
  }
  const { clientAuth, authorities } = listens;
  if (clientAuth === "none" || dials.own === undefined) {
    return clientAuth === "required"
      ? refused("the client sent no certificate")
      : { refused: null, certifiedName: null };
  }
  const certifiedName = nameBy(authorities, dials.own.certificates);
  return certifiedName === null
    ? refused("the client's certificate isn't trusted")
    : { refused: null, certifiedName };
}

/** Handshake between two nodes. Node 3's certificate is `authority/3`. */
export function nodeHandshake(
  listens: TlsSettings | undefined,
  { authorities, own }: TlsDialOptions,
): Handshake {
  const refused = (why: string): Handshake => ({ refused: why, certifiedName: null });
  if (listens === undefined || own === undefined)
    return refused("one side has no node certificate");
  const dials = nameBy(listens.authorities, own.certificates);
  const answers = nameBy(authorities, listens.certificates);
  if (dials === null || answers === null) return refused("a node's certificate isn't trusted");
  const nodes = { dials: Number(dials), listens: Number(answers) };
  return { refused: null, certifiedName: null, nodes };
}

/** Returns null if the authority didn't sign the certificate. */
function nameBy(authority: StoreSource | null, certificate: StoreSource): string | null {
  const [signer, name = ""] = textOf(certificate).split("/");
  return authority !== null && textOf(authority) === signer ? name : null;
}

function textOf(source: StoreSource): string {
  return "text" in source ? source.text : source.file;
}
