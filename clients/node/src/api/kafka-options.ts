// What a program tells `new Kafka()`. Names are those of kafkajs where it has the option; all times are in
// milliseconds.

/** PEM text, several of them, or a file in PEM or PKCS#12. */
export type PemOrStore =
  | string
  | Uint8Array
  | readonly (string | Uint8Array)[]
  | { readonly file: string; readonly password?: string };

export type TlsOptions = {
  /** Who signs the brokers' certificates; left out: whoever the system trusts. */
  readonly ca?: PemOrStore;
  /** The certificate that the client shows, and its key. */
  readonly cert?: PemOrStore;
  readonly key?: PemOrStore;
  /** Opens the key. */
  readonly passphrase?: string;
  /** The name that the certificates have to bear; left out: the host that is dialled. */
  readonly servername?: string;
  /** `false` lets any certificate pass: whoever stands between can read along. */
  readonly rejectUnauthorized?: boolean;
  /** `false`: a certificate that the authorities have signed will do, whatever host it is for. */
  readonly checkHostname?: boolean;
};

type PasswordMechanism = "plain" | "scram-sha-256" | "scram-sha-512";

export type SaslOptions =
  | {
      readonly mechanism: PasswordMechanism | Uppercase<PasswordMechanism>;
      readonly username: string;
      readonly password: string;
      /** SCRAM by a delegation token: its id is the username, its code (`hmac`, in base64) the password. */
      readonly delegationToken?: boolean;
    }
  | {
      readonly mechanism: "oauthbearer" | "OAUTHBEARER";
      /** Asked for a token at each login. */
      readonly oauthBearerProvider: () => OAuthToken | Promise<OAuthToken>;
    };

export type OAuthToken = { readonly value: string };

/** `console` is one, and so is any logger that takes a text first. */
export type ClientLogger = {
  readonly debug: (text: string) => void;
  readonly info: (text: string) => void;
  readonly warn: (text: string) => void;
  readonly error: (text: string) => void;
};

export type RetryOptions = {
  /** Retries before giving up. Default: 5 for a consumer's handler; requests are retried for about two minutes. */
  readonly retries?: number;
  /** First pause in milliseconds. Default: 50. */
  readonly initialRetryTime?: number;
  /** Each pause is this many times as long as the one before. Default: 2. */
  readonly multiplier?: number;
  /** Longest pause in milliseconds. Default: 1,000. */
  readonly maxRetryTime?: number;
  /** Accepted for kafkajs, and ignored: pauses have no random part. */
  readonly factor?: number;
  /** Called when a consumer's handler has used up its retries. Return `false` to stop the consumer. Default: restart. */
  readonly restartOnFailure?: (error: Error) => Promise<boolean> | boolean;
};

export type KafkaOptions = {
  /** `host:port` of some brokers; they name the others. A function is asked when a client connects. */
  readonly brokers:
    | string
    | readonly string[]
    | (() => string | readonly string[] | Promise<string | readonly string[]>);
  /** By what logs and quotas of the brokers know the program. `gofka-client` when left out. */
  readonly clientId?: string;
  /** `true`: with the certificates that the system trusts. */
  readonly ssl?: boolean | TlsOptions;
  readonly sasl?: SaslOptions;
  /** So long `connect` looks for a broker that answers. 10,000 when left out. */
  readonly connectionTimeout?: number;
  /** So long a broker may take to answer. 30,000 when left out. */
  readonly requestTimeout?: number;
  readonly retry?: RetryOptions;
  /** Left out: warnings and errors are warnings of the process, which Node writes to stderr. */
  readonly logger?: ClientLogger;
};
