// TLS settings as plain data, passed from the configuration to the socket adapters.

/** A file path, or inline PEM text. */
export type PemSource = { readonly file: string } | { readonly text: string };

/** A file can be PEM or PKCS#12. The format is detected from its content. */
export type StoreSource = PemSource & { readonly password: string | null };

export type ClientAuth = "none" | "requested" | "required";

export type TlsSettings = {
  /** The key and the certificates can be in the same file. */
  readonly key: StoreSource;
  /** The certificate chain, leaf first. */
  readonly certificates: StoreSource;
  /** Authorities for client certificates. Null trusts none. */
  readonly authorities: StoreSource | null;
  readonly keyPassword: string | null;
  readonly clientAuth: ClientAuth;
  readonly versionMin: "TLSv1.2" | "TLSv1.3";
  readonly versionMax: "TLSv1.2" | "TLSv1.3";
  /** OpenSSL cipher names, separated by colons. Null uses Node's defaults. */
  readonly ciphers: string | null;
  /** The fields that may differ when the certificate is replaced. */
  readonly mayChange: { readonly name: boolean; readonly hosts: boolean };
};

/** TLS settings for an outgoing connection. */
export type TlsDialOptions = {
  /** Authorities for the server's certificate. Null uses the system's. */
  readonly authorities: StoreSource | null;
  /** Client certificate, if any. */
  readonly own?: Pick<TlsSettings, "key" | "certificates" | "keyPassword">;
  /** Whether the server's certificate must match the host name. */
  readonly checksHost: boolean;
  /** Name to verify instead of the dialed host. */
  readonly expectedHost?: string;
  /** Accept any certificate. For testing only. */
  readonly skipsVerification?: boolean;
  /** Connect as a node, and expect a node certificate (see node-certificate.ts). */
  readonly isNode?: boolean;
};

/** TLS between nodes. */
export type NodeTls = {
  readonly listens: TlsSettings;
  readonly dials: TlsDialOptions;
  /** Whether the certificates carry node ids. If so, all traffic between nodes requires one. */
  readonly isNamed: boolean;
};
