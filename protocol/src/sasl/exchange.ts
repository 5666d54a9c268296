// The server side of a SASL login (RFC 4422). Each client message yields one step. An exchange does
// no I/O: the front door waits, responds and closes.

export type SaslStep =
  | { readonly is: "challenge"; readonly bytes: Uint8Array }
  | {
      readonly is: "accepted";
      readonly bytes: Uint8Array;
      readonly user: string;
      /** When the credential expires, if ever. */
      readonly endsAtMs?: number;
      /** Set if the login used a delegation token. `user` is then the token's owner. */
      readonly isByToken?: true;
    }
  | Refused;

export type Refused = {
  readonly is: "refused";
  /** Message for the client. It's the same for an unknown user and a wrong password. */
  readonly errorMessage: string;
  /** Reason for the node's log. */
  readonly why: string;
};

export interface SaslExchange {
  /** Returns the id of the message's delegation token, whose keys must be loaded before `take`. */
  tokenIn?(message: Uint8Array): string | undefined;
  /** Returns true if the message's token is signed with a key that isn't known yet. */
  lacksKeyFor?(message: Uint8Array): boolean;
  take(message: Uint8Array): SaslStep;
}

const utf8 = new TextEncoder();
const strictUtf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export function bytesOf(text: string): Uint8Array<ArrayBuffer> {
  return utf8.encode(text);
}

/** Returns undefined for invalid UTF-8. */
export function textOf(bytes: Uint8Array): string | undefined {
  try {
    return strictUtf8.decode(bytes);
  } catch {
    return undefined;
  }
}
