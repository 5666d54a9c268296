// A Kafka cluster that the API serves. A node supplies one that connects internally, and `gofka
// console` one for each profile.

import type { KafkaOptions } from "../../clients/node/src/index.ts";

export type Credentials =
  | { readonly kind: "none" }
  | { readonly kind: "password"; readonly username: string; readonly password: string }
  | {
      readonly kind: "token";
      readonly token: string;
      /** Returns the token that has replaced `token` by now, if it's one that gets refreshed. */
      readonly current?: () => Promise<string>;
    }
  /** A client certificate in DER form. The HTTPS server has verified it. */
  | { readonly kind: "certificate"; readonly certificate: Uint8Array };

export type Login = {
  /** For example `User:ann`. Null if the cluster doesn't reveal it. */
  readonly principal: string | null;
  /** Options for clients that act for this caller. */
  readonly options: KafkaOptions;
  /** Time in milliseconds since 1970 after which the credentials must be checked again. */
  readonly expiresMs: number;
};

/** The random values that tie the start of an OpenID Connect sign-in to its end. */
export type OpenIdChecks = {
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
};

export type OpenIdProvider = {
  /** Returns the address of the provider's sign-in page. */
  begin(callbackUrl: string, checks: OpenIdChecks): Promise<string>;
  /** Exchanges the code in the address that the provider sent the browser to. */
  finish(callbackUrl: URL, checks: OpenIdChecks): Promise<Credentials>;
};

export type Cluster = {
  /** Routes accept this name as well as the cluster id. */
  readonly name: string;
  /** The kinds of credentials that `logIn` accepts. */
  readonly logins: readonly Credentials["kind"][];
  readonly isReadOnly: boolean;
  readonly schemaRegistryUrl: string | null;
  readonly connectUrl: string | null;
  /** Text that the console shows to everyone, also before they sign in. */
  readonly notice?: string | undefined;
  /** Token in the address that `gofka console` prints. `logIn` accepts it. */
  readonly startToken?: string | undefined;
  readonly openId?: OpenIdProvider | undefined;
  /** Updates `logins`. Needs no credentials, and rejects if the cluster is unreachable. */
  probe?(): Promise<void>;
  /** Rejects with an `ApiError` of status 401 if the credentials are wrong. */
  logIn(credentials: Credentials, address: string): Promise<Login>;
};
