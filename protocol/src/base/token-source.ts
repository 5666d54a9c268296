// Where a client gets the token that it logs in with (OAUTHBEARER).

export type TokenSource =
  /** Read anew for each login, for whoever replaces it. */
  | { readonly kind: "file"; readonly url: string }
  /** By the client credentials grant of OAuth 2. */
  | {
      readonly kind: "endpoint";
      readonly url: string;
      readonly clientId: string;
      readonly clientSecret: string;
      readonly scope: string | undefined;
      /** Whether id and secret stand in the header as in a URL (RFC 6749, 2.3.1), which some servers do not expect. */
      readonly isUrlEncoded: boolean;
    }
  /** Signed by nobody: for brokers that try things out. */
  | {
      readonly kind: "unsigned";
      readonly claims: Readonly<Record<string, unknown>>;
      readonly lifetimeS: number;
    };
