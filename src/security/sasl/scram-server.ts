// Server side of SCRAM. An unknown user goes through the whole exchange with a decoy credential
// that no password matches, so clients can't tell which users exist.

import { timingSafeEqual } from "node:crypto";
import { base64Of, bytesFromBase64 } from "../../../protocol/src/base/base64.ts";
import type { Refused, SaslExchange, SaslStep } from "../../../protocol/src/sasl/exchange.ts";
import { bytesOf, textOf } from "../../../protocol/src/sasl/exchange.ts";
import type { ScramCredential, ScramHash } from "../../../protocol/src/sasl/scram-keys.ts";
import { digest, digestBytes, hmac, xor } from "../../../protocol/src/sasl/scram-keys.ts";

export type TokenLogin = {
  readonly owner: string;
  readonly endsAtMs: number;
  readonly credential: ScramCredential;
};

export type ScramUsers = {
  /** Returns undefined if the token doesn't exist or has expired. */
  tokenOf(tokenId: string): TokenLogin | undefined;
  /** Returns undefined if the user doesn't exist or has no credential for this hash. */
  credentialOf(user: string): ScramCredential | undefined;
  /** Seeds the decoy salts. Must be the same on every attempt and on every node. */
  readonly secret: Uint8Array;
  /** Iteration count for decoys, chosen to match real users. */
  readonly iterations: number;
};

/**
 * The `gs2-header` must not request channel binding, which we don't support. `a=` is the optional
 * authorization id.
 */
const FIRST =
  /^(?<header>[ny],(?:a=(?<authorizationId>[^,]*))?,)(?<bare>n=(?<user>(?:[^,=\0]|=2C|=3D)+),r=(?<nonce>[!-+\--~]+)(?<extensions>(?:,[A-Za-z]+=[^,\0]+)*))$/;
const FINAL =
  /^(?<bare>c=(?<binding>[A-Za-z0-9+/=]+),r=(?<nonce>[!-+\--~]+)(?:,[A-Za-z]+=[^,\0]+)*),p=(?<proof>[A-Za-z0-9+/=]+)$/;
const BY_TOKEN = /,tokenauth=true(,|$)/i;
const NONCE_BYTES = 24;

type FirstRound = {
  readonly user: string;
  readonly header: string;
  /**
   * Accepted forms of the combined nonce. librdkafka before 2.6.1 repeats its own part in front.
   */
  readonly nonces: readonly string[];
  readonly credential: ScramCredential;
  readonly isKnown: boolean;
  readonly token: TokenLogin | undefined;
  /** The first message of each side, which both sides sign. */
  readonly messages: string;
};

export class ScramExchange implements SaslExchange {
  readonly #hash: ScramHash;
  readonly #users: ScramUsers;
  readonly #freshBytes: (length: number) => Uint8Array;
  #firstRound: FirstRound | undefined;
  #isOver = false;

  constructor(hash: ScramHash, users: ScramUsers, freshBytes: (length: number) => Uint8Array) {
    this.#hash = hash;
    this.#users = users;
    this.#freshBytes = freshBytes;
  }

  tokenIn(message: Uint8Array): string | undefined {
    if (this.#firstRound !== undefined) return undefined;
    const found = FIRST.exec(textOf(message) ?? "")?.groups;
    return BY_TOKEN.test(found?.["extensions"] ?? "") ? nameOf(found!["user"]!) : undefined;
  }

  take(message: Uint8Array): SaslStep {
    const text = textOf(message);
    if (text === undefined || this.#isOver) return this.#refuse("malformed SCRAM message");
    return this.#firstRound === undefined ? this.#first(text) : this.#final(text, this.#firstRound);
  }

  #first(text: string): SaslStep {
    const found = FIRST.exec(text)?.groups;
    if (found === undefined) return this.#refuse("malformed first SCRAM message");
    const { header = "", bare = "", nonce: theirs = "", extensions = "" } = found;
    const user = nameOf(found["user"] ?? "");
    const other = found["authorizationId"];
    if (other !== undefined && other !== "" && nameOf(other) !== user) {
      return this.#refuse(`${user}: the client requested authorization id ${nameOf(other)}`);
    }
    const isByToken = BY_TOKEN.test(extensions);
    const token = isByToken ? this.#users.tokenOf(user) : undefined;
    const known = isByToken ? token?.credential : this.#users.credentialOf(user);
    const credential = known ?? this.#decoyCredential(user);
    const nonce = theirs + base64Of(this.#freshBytes(NONCE_BYTES));
    const { salt, iterations } = credential;
    const answer = `r=${nonce},s=${base64Of(salt)},i=${iterations}`;
    const messages = `${bare},${answer}`;
    const nonces = [nonce, theirs + nonce];
    const isKnown = known !== undefined;
    this.#firstRound = { user, header, nonces, credential, isKnown, token, messages };
    return { is: "challenge", bytes: bytesOf(answer) };
  }

  #final(text: string, firstRound: FirstRound): SaslStep {
    const { user, header, nonces, credential, isKnown, token, messages } = firstRound;
    const found = FINAL.exec(text)?.groups;
    if (found === undefined) return this.#refuse(`${user}: malformed final SCRAM message`);
    if (!nonces.includes(found["nonce"] ?? ""))
      return this.#refuse(`${user}: the nonce has changed`);
    if (found["binding"] !== base64Of(bytesOf(header))) {
      return this.#refuse(`${user}: the channel binding has changed`);
    }
    const signed = `${messages},${found["bare"]}`;
    const proof = bytesFromBase64(found["proof"] ?? "");
    if (proof.length !== digestBytes(this.#hash)) return this.#refuse(`${user}: no proof`);
    const clientKey = xor(proof, hmac(this.#hash, credential.storedKey, signed));
    const isProven = timingSafeEqual(digest(this.#hash, clientKey), credential.storedKey);
    if (!isProven || !isKnown) {
      return this.#refuse(
        `${user}: ${isKnown ? "the password is wrong" : "there is no such user"}`,
      );
    }
    this.#isOver = true;
    const signature = hmac(this.#hash, credential.serverKey, signed);
    const end = { is: "accepted", bytes: bytesOf(`v=${base64Of(signature)}`) } as const;
    if (token === undefined) return { ...end, user };
    return { ...end, user: token.owner, endsAtMs: token.endsAtMs, isByToken: true };
  }

  #decoyCredential(user: string): ScramCredential {
    const key = hmac(this.#hash, this.#users.secret, user);
    const number = key.subarray(0, 17).reduce((sum, byte) => sum * 256n + BigInt(byte), 0n);
    // Mimics the salts of Kafka's tools: 130 bits in base 36.
    const salt = bytesOf((number >> 6n).toString(36));
    return { salt, iterations: this.#users.iterations, storedKey: key, serverKey: key };
  }

  #refuse(why: string): Refused {
    this.#isOver = true;
    const mechanism = this.#hash === "sha256" ? "SCRAM-SHA-256" : "SCRAM-SHA-512";
    // Kafka's message (`SaslServerAuthenticator`).
    const errorMessage = `Authentication failed during authentication due to invalid credentials with SASL mechanism ${mechanism}`;
    return { is: "refused", errorMessage, why };
  }
}

function nameOf(saslName: string): string {
  return saslName.replaceAll("=2C", ",").replaceAll("=3D", "=");
}
