// A client's connection settings and credentials.

export type Login = {
  readonly bootstrap: string;
  readonly topic: string;
  /** PEM file of the CA that signed the broker's certificate. Turns on TLS. */
  readonly authority?: string;
  /** PEM file with the client's certificate and key. */
  readonly certificate?: string;
  readonly mechanism?: string;
  readonly user: string;
  readonly password: string;
  /** A JWT, for OAUTHBEARER. */
  readonly token: string;
  /** True if `user` and `password` are a delegation token's id and HMAC. */
  readonly delegationToken?: boolean;
};
