// Computes a delegation token's HMAC from its id and the nodes' shared secret (KIP-48). The base64
// form is the token's SCRAM password.

import { createHmac } from "node:crypto";
import { bytesOf } from "../../protocol/src/sasl/exchange.ts";

export function tokenCodeOf(secretKey: string, tokenId: string): Uint8Array<ArrayBuffer> {
  const code = createHmac("sha512", bytesOf(secretKey)).update(bytesOf(tokenId)).digest();
  return new Uint8Array(code);
}
