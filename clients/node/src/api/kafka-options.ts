// Options for `new Kafka()`. Names match kafkajs where it has the same option. All times are in
// milliseconds.

/** PEM content (one item or several), or the path of a PEM or PKCS#12 file. */
export type PemOrStore =
  | string
  | Uint8Array
  | readonly (string | Uint8Array)[]
  | { readonly file: string; readonly password?: string };

/** TLS settings for the `ssl` option. */
export type TlsOptions = {
  /** Certificate authorities to trust. Default: the system's. */
  readonly ca?: PemOrStore;
  /** Client certificate, for mutual TLS. Requires `key`. */
  readonly cert?: PemOrStore;
  /** Private key of the client certificate. Requires `cert`. */
  readonly key?: PemOrStore;
  /** Passphrase of the private key. */
  readonly passphrase?: string;
  /** Host name that broker certificates must match. Default: the host being connected to. */
  readonly servername?: string;
  /** `false` accepts any certificate, which allows man-in-the-middle attacks. Default: `true`. */
  readonly rejectUnauthorized?: boolean;
  /** `false` accepts a certificate from a trusted authority for any host name. Default: `true`. */
  readonly checkHostname?: boolean;
};

type PasswordMechanism = "plain" | "scram-sha-256" | "scram-sha-512";

/**
 * SASL credentials: a username and password for PLAIN or SCRAM, or a token provider for
 * OAUTHBEARER.
 */
export type SaslOptions =
  | {
      readonly mechanism: PasswordMechanism | Uppercase<PasswordMechanism>;
      readonly username: string;
      readonly password: string;
      /**
       * Authenticate with a delegation token over SCRAM: `username` is the token id and `password`
       * its `hmac` in base64. Default: `false`.
       */
      readonly delegationToken?: boolean;
    }
  | {
      readonly mechanism: "oauthbearer" | "OAUTHBEARER";
      /** Returns a token. Called for every authentication. */
      readonly oauthBearerProvider: () => OAuthToken | Promise<OAuthToken>;
    };

/** A bearer token, usually a JWT. */
export type OAuthToken = { readonly value: string };

/** A logger whose methods take a string, such as `console`. */
export type ClientLogger = {
  /** Logs details for troubleshooting. */
  readonly debug: (text: string) => void;
  /** Logs normal operation. */
  readonly info: (text: string) => void;
  /** Logs a problem that the client recovers from, such as a missing topic or a truncated log. */
  readonly warn: (text: string) => void;
  /** Logs a failed handler or listener, or a consumer that stopped. */
  readonly error: (text: string) => void;
};

/** Retry limit and exponential backoff. */
export type RetryOptions = {
  /**
   * Retries before giving up. Default: 5 for a consumer's handler; requests are retried for about
   * two minutes.
   */
  readonly retries?: number;
  /** Delay before the first retry in milliseconds. Default: 50. */
  readonly initialRetryTime?: number;
  /** Factor by which the delay grows with each retry. Default: 2. */
  readonly multiplier?: number;
  /** Maximum delay between retries in milliseconds. Default: 1,000. */
  readonly maxRetryTime?: number;
  /** Ignored, because delays have no jitter. Accepted for compatibility with kafkajs. */
  readonly factor?: number;
  /** Called when a consumer's handler has used up its retries. Return `false` to stop the consumer. Default: restart. */
  readonly restartOnFailure?: (error: Error) => Promise<boolean> | boolean;
};

/** Options for `new Kafka()`. */
export type KafkaOptions = {
  /**
   * Bootstrap brokers as `host:port`. The client discovers the rest of the cluster from them. A
   * function is called each time a client connects.
   */
  readonly brokers:
    | string
    | readonly string[]
    | (() => string | readonly string[] | Promise<string | readonly string[]>);
  /** Name of this application in the brokers' logs and quotas. Default: `gofka-client`. */
  readonly clientId?: string;
  /**
   * TLS settings. `true` turns on TLS with the system's certificate authorities. Default: `false`.
   */
  readonly ssl?: boolean | TlsOptions;
  /** SASL credentials. Default: no authentication. */
  readonly sasl?: SaslOptions;
  /**
   * Opens each connection instead of TCP, for example through a proxy. Return a `Duplex` stream,
   * such as a `net.Socket`, and call `onConnect` once it's connected. The client doesn't add TLS:
   * `ssl` holds its TLS options for you to apply, or is undefined. Default: TCP.
   */
  readonly socketFactory?: (broker: {
    readonly host: string;
    readonly port: number;
    readonly ssl: TlsOptions | undefined;
    readonly onConnect: () => void;
  }) => NodeJS.ReadWriteStream;
  /** Time to find a reachable broker when connecting, in milliseconds. Default: 10,000. */
  readonly connectionTimeout?: number;
  /** Request timeout in milliseconds. Default: 30,000. */
  readonly requestTimeout?: number;
  /** Default retry settings for all producers, consumers and admin clients. */
  readonly retry?: RetryOptions;
  /**
   * Receives log messages. Default: warnings and errors go to `process.emitWarning`, which prints
   * them to stderr.
   */
  readonly logger?: ClientLogger;
};
