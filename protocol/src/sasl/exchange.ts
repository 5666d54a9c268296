// A login as SASL has it (RFC 4422): the client's messages go in, and each comes to a step. Pure but for the crypto
// that it computes; who waits, answers and closes is the front door's business.

export type SaslStep =
  | { readonly is: "challenge"; readonly bytes: Uint8Array }
  | {
      readonly is: "accepted";
      readonly bytes: Uint8Array;
      readonly user: string;
      /** When what it has shown ends; left out: never. */
      readonly endsAtMs?: number;
      /** It was a delegation token, and the user is its owner. */
      readonly isByToken?: true;
    }
  | Refused;

export type Refused = {
  readonly is: "refused";
  /** For the client: the same for an unknown user as for a wrong password. */
  readonly tells: string;
  /** For the node's log. */
  readonly why: string;
};

export interface SaslExchange {
  /** The delegation token that a message wants to log in with: its keys have to be there before it is taken. */
  tokenIn?(message: Uint8Array): string | undefined;
  /** A token in it may be signed by a key that has not been heard of yet. */
  lacksKeyFor?(message: Uint8Array): boolean;
  take(message: Uint8Array): SaslStep;
}

const utf8 = new TextEncoder();
const strictUtf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export function bytesOf(text: string): Uint8Array<ArrayBuffer> {
  return utf8.encode(text);
}

/** Undefined: it is no UTF-8. */
export function textOf(bytes: Uint8Array): string | undefined {
  try {
    return strictUtf8.decode(bytes);
  } catch {
    return undefined;
  }
}
