// The node's side of SCRAM: two messages of the client, and nothing is believed that they do not prove. An unknown
// user is spoken with to the end, with a credential that nobody can have the password of.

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
  /** By its id; undefined: there is none, or its time is over. */
  tokenOf(tokenId: string): TokenLogin | undefined;
  /** Undefined: there is no such user, or it has none for this hash. */
  credentialOf(user: string): ScramCredential | undefined;
  /** What salts of unknown users are made from: the same ones each time, and on each node. */
  readonly secret: Uint8Array;
  /** As users have them here. */
  readonly iterations: number;
};

/** `gs2-header` without channel binding, which TLS of Node gives no means for. `a=` may be who wants to be somebody else. */
const FIRST =
  /^(?<header>[ny],(?:a=(?<authorizationId>[^,]*))?,)(?<bare>n=(?<user>(?:[^,=\0]|=2C|=3D)+),r=(?<nonce>[!-+\--~]+)(?<extensions>(?:,[A-Za-z]+=[^,\0]+)*))$/;
const FINAL =
  /^(?<bare>c=(?<binding>[A-Za-z0-9+/=]+),r=(?<nonce>[!-+\--~]+)(?:,[A-Za-z]+=[^,\0]+)*),p=(?<proof>[A-Za-z0-9+/=]+)$/;
const BY_TOKEN = /,tokenauth=true(,|$)/i;
const NONCE_BYTES = 24;

type FirstRound = {
  readonly user: string;
  readonly header: string;
  /** Both halves; librdkafka before 2.6.1 repeats its own before them. */
  readonly nonces: readonly string[];
  readonly credential: ScramCredential;
  readonly isKnown: boolean;
  readonly token: TokenLogin | undefined;
  /** Both first messages, as both sides sign them. */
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
    if (text === undefined || this.#isOver) return this.#refuse("a message that is none of SCRAM");
    return this.#firstRound === undefined ? this.#first(text) : this.#final(text, this.#firstRound);
  }

  #first(text: string): SaslStep {
    const found = FIRST.exec(text)?.groups;
    if (found === undefined) return this.#refuse("its first message is none of SCRAM");
    const { header = "", bare = "", nonce: theirs = "", extensions = "" } = found;
    const user = nameOf(found["user"] ?? "");
    const other = found["authorizationId"];
    if (other !== undefined && other !== "" && nameOf(other) !== user) {
      return this.#refuse(`${user}: the client asks to be ${nameOf(other)}`);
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
    if (found === undefined) return this.#refuse(`${user}: its last message is none of SCRAM`);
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
    // Kafka's tools make salts of 130 bits, written like this.
    const salt = bytesOf((number >> 6n).toString(36));
    return { salt, iterations: this.#users.iterations, storedKey: key, serverKey: key };
  }

  #refuse(why: string): Refused {
    this.#isOver = true;
    const mechanism = this.#hash === "sha256" ? "SCRAM-SHA-256" : "SCRAM-SHA-512";
    // Kafka's words (`SaslServerAuthenticator`).
    const tells = `Authentication failed during authentication due to invalid credentials with SASL mechanism ${mechanism}`;
    return { is: "refused", tells, why };
  }
}

function nameOf(saslName: string): string {
  return saslName.replaceAll("=2C", ",").replaceAll("=3D", "=");
}
