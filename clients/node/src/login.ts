// The client side of the SASL mechanisms: the messages that follow SaslHandshake.

import { bytesOf, textOf } from "../../../protocol/src/sasl/exchange.ts";
import { ScramClient } from "../../../protocol/src/sasl/scram-client.ts";
import { saltedPassword } from "../../../protocol/src/sasl/scram-keys.ts";

export type Credentials =
  | {
      readonly mechanism: "PLAIN" | "SCRAM-SHA-256" | "SCRAM-SHA-512";
      readonly username: string;
      readonly password: string;
      /**
       * SCRAM with a delegation token: the username is its id, and the password its HMAC in base64.
       */
      readonly isToken?: boolean;
    }
  /** `token` returns a currently valid JWT. It's called for every authentication. */
  | { readonly mechanism: "OAUTHBEARER"; readonly token: () => string | Promise<string> };

/** The next step of an exchange: send a message, wait for one to be ready, succeed or fail. */
export type LoginStep =
  | { readonly say: Uint8Array<ArrayBuffer> }
  | { readonly later: (known: (step: LoginStep) => void) => void }
  | "done"
  | { readonly problem: string };

/** One SASL exchange. Call it with undefined first, then with each response from the broker. */
export type LoginTalk = (answer: Uint8Array | undefined) => LoginStep;

const NONCE_BYTES = 18;

/**
 * Shared by all of a client's connections, so that the expensive salted password is computed once.
 */
export class ClientLogin {
  readonly mechanism: Credentials["mechanism"];
  readonly #credentials: Credentials;
  readonly #freshBytes: (length: number) => Uint8Array;
  #salted: { readonly of: string; readonly key: Uint8Array } | undefined;

  constructor(credentials: Credentials, freshBytes: (length: number) => Uint8Array) {
    this.mechanism = credentials.mechanism;
    this.#credentials = credentials;
    this.#freshBytes = freshBytes;
  }

  begin(): LoginTalk {
    const credentials = this.#credentials;
    switch (credentials.mechanism) {
      case "PLAIN":
        return once(`\0${credentials.username}\0${credentials.password}`);
      case "OAUTHBEARER":
        return oauthTalk(credentials.token());
      case "SCRAM-SHA-256":
      case "SCRAM-SHA-512": {
        const { mechanism, username, password, isToken = false } = credentials;
        const hash = mechanism === "SCRAM-SHA-256" ? "sha256" : "sha512";
        const client = new ScramClient(hash, username, this.#freshBytes(NONCE_BYTES), isToken);
        return this.#scram(hash, client, password);
      }
    }
  }

  #scram(hash: "sha256" | "sha512", client: ScramClient, password: string): LoginTalk {
    let isProving = false;
    return (answer) => {
      if (answer === undefined) return { say: client.first() };
      if (isProving) {
        const problem =
          "the broker failed to prove that it knows the password: it may be an impostor";
        return client.isProven(answer) ? "done" : { problem };
      }
      const rounds = client.rounds(answer);
      if (typeof rounds === "string") return { problem: rounds };
      isProving = true;
      const of = `${rounds.iterations} ${rounds.salt.join()}`;
      if (this.#salted?.of !== of) {
        const key = saltedPassword(hash, password, rounds.salt, rounds.iterations);
        this.#salted = { of, key };
      }
      return { say: client.final(this.#salted.key) };
    };
  }
}

function once(text: string): LoginTalk {
  return (answer) => (answer === undefined ? { say: bytesOf(text) } : "done");
}

/** OAUTHBEARER (RFC 7628). A non-empty response from the broker describes an error. */
function oauthTalk(token: string | Promise<string>): LoginTalk {
  const first = (known: string): LoginStep => ({
    say: bytesOf(`n,,\u0001auth=Bearer ${known}\u0001\u0001`),
  });
  return (answer) => {
    if (answer === undefined) return typeof token === "string" ? first(token) : later(token, first);
    return answer.length === 0 ? "done" : { problem: `the token was rejected: ${textOf(answer)}` };
  };
}

function later(token: Promise<string>, first: (known: string) => LoginStep): LoginStep {
  return {
    later: (known) => {
      const failed = (reason: unknown): void => {
        const why = reason instanceof Error ? reason.message : String(reason);
        known({ problem: `the token provider failed: ${why}` });
      };
      token.then((text) => known(first(text)), failed);
    },
  };
}
