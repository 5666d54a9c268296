// What a listener's TLS is made of, as plain data: settings say it, and sockets make use of it.

/** A file, or the text itself. */
export type PemSource = { readonly file: string } | { readonly text: string };

/** A file may be PEM or PKCS#12; which it is, its content tells. */
export type StoreSource = PemSource & { readonly password: string | null };

export type ClientAuth = "none" | "requested" | "required";

export type TlsSettings = {
  /** Key and certificates may stand in one file. */
  readonly key: StoreSource;
  /** The node's own first, then those above it. */
  readonly certificates: StoreSource;
  /** Who signs clients' certificates; null: nobody in particular, so that none is believed. */
  readonly authorities: StoreSource | null;
  readonly keyPassword: string | null;
  readonly clientAuth: ClientAuth;
  readonly versionMin: "TLSv1.2" | "TLSv1.3";
  readonly versionMax: "TLSv1.2" | "TLSv1.3";
  /** By OpenSSL's names, with colons between them; null: those of Node. */
  readonly ciphers: string | null;
  /** What may differ in a certificate that replaces the one in use. */
  readonly mayChange: { readonly name: boolean; readonly hosts: boolean };
};

/** What the side that dials shows and believes. */
export type TlsDialOptions = {
  /** Who signs the other side's certificate; null: whoever the system trusts. */
  readonly authorities: StoreSource | null;
  /** Left out: it shows none. */
  readonly own?: Pick<TlsSettings, "key" | "certificates" | "keyPassword">;
  /** Whether the certificate has to name the host that is dialled. */
  readonly checksHost: boolean;
  /** The name it has to bear instead of that host. */
  readonly hostToName?: string;
  /** Any certificate will do: for trying things out. */
  readonly believesAnybody?: boolean;
  /** This side comes as a node, and wants a node's certificate to be shown (node-certificate.ts). */
  readonly isNode?: boolean;
};

/** Between nodes. */
export type NodeTls = {
  readonly listens: TlsSettings;
  readonly dials: TlsDialOptions;
  /** Their certificates name their ids; then nothing passes between them without. */
  readonly isNamed: boolean;
};
