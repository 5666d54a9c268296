// What a client is told: whom to reach, and how to get in.

export type Login = {
  readonly bootstrap: string;
  readonly topic: string;
  /** TLS is spoken: a PEM file of who signs the broker's certificate. */
  readonly authority?: string;
  /** A PEM file of the client's own certificate and its key. */
  readonly certificate?: string;
  readonly mechanism?: string;
  readonly user: string;
  readonly password: string;
  /** A JWT, for OAUTHBEARER. */
  readonly token: string;
  /** User and password are those of a delegation token. */
  readonly delegationToken?: boolean;
};
