// What stands for TLS in the simulator. Nothing is encrypted; who is let in, and by which name, is as with the real
// one. A certificate is a text here, `authority/name`, and an authority is what comes before the slash.

import type {
  StoreSource,
  TlsDialOptions,
  TlsSettings,
} from "../../../protocol/src/base/tls-settings.ts";

export type Handshake = {
  /** Why the connection ends before it has begun; null: it goes on. */
  readonly refused: string | null;
  readonly certifiedName: string | null;
  /** Where nodes meet: who each side is to the other. */
  readonly nodes?: { readonly dials: number; readonly listens: number };
};

export function shakeHands(
  listens: TlsSettings | undefined,
  dials: TlsDialOptions | undefined,
): Handshake {
  const refused = (why: string): Handshake => ({ refused: why, certifiedName: null });
  if (listens === undefined && dials === undefined) return { refused: null, certifiedName: null };
  if (listens === undefined || dials === undefined) return refused("one side does not speak TLS");
  if (nameBy(dials.authorities, listens.certificates) === null) {
    return refused("the client does not believe the node's certificate");
  }
  const { clientAuth, authorities } = listens;
  if (clientAuth === "none" || dials.own === undefined) {
    return clientAuth === "required"
      ? refused("the client shows no certificate")
      : { refused: null, certifiedName: null };
  }
  const certifiedName = nameBy(authorities, dials.own.certificates);
  return certifiedName === null
    ? refused("its certificate is not believed")
    : { refused: null, certifiedName };
}

/** Of two nodes, whose certificates are `authority/3` for node 3. */
export function meetAsNodes(
  listens: TlsSettings | undefined,
  { authorities, own }: TlsDialOptions,
): Handshake {
  const refused = (why: string): Handshake => ({ refused: why, certifiedName: null });
  if (listens === undefined || own === undefined) return refused("one side is no node with TLS");
  const dials = nameBy(listens.authorities, own.certificates);
  const answers = nameBy(authorities, listens.certificates);
  if (dials === null || answers === null) return refused("a certificate is not believed");
  const nodes = { dials: Number(dials), listens: Number(answers) };
  return { refused: null, certifiedName: null, nodes };
}

/** Null: the authority has not signed it. */
function nameBy(authority: StoreSource | null, certificate: StoreSource): string | null {
  const [signer, name = ""] = textOf(certificate).split("/");
  return authority !== null && textOf(authority) === signer ? name : null;
}

function textOf(source: StoreSource): string {
  return "text" in source ? source.text : source.file;
}
