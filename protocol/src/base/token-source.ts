// Where a client gets its OAUTHBEARER token.

export type TokenSource =
  /** Read at every login, so the file can be replaced. */
  | { readonly kind: "file"; readonly url: string }
  /** OAuth 2 client credentials grant. */
  | {
      readonly kind: "endpoint";
      readonly url: string;
      readonly clientId: string;
      readonly clientSecret: string;
      readonly scope: string | undefined;
      /**
       * Whether to URL-encode the id and secret (RFC 6749, 2.3.1). Some servers don't expect that.
       */
      readonly isUrlEncoded: boolean;
    }
  /** Unsigned token, for development brokers. */
  | {
      readonly kind: "unsigned";
      readonly claims: Readonly<Record<string, unknown>>;
      readonly lifetimeS: number;
    };
