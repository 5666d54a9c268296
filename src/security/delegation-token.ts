// What a client shows of a delegation token: a code of its id, which only those can make who have the nodes' secret
// (KIP-48). In base64 it is the password of a SCRAM login.

import { createHmac } from "node:crypto";
import { bytesOf } from "../../protocol/src/sasl/exchange.ts";

export function tokenCodeOf(secretKey: string, tokenId: string): Uint8Array<ArrayBuffer> {
  const code = createHmac("sha512", bytesOf(secretKey)).update(bytesOf(tokenId)).digest();
  return new Uint8Array(code);
}
