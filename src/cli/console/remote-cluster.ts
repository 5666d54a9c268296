// A cluster that `gofka console` reaches over the network. The cluster itself checks each caller's
// password or token. The console's own credentials are used only for the holder of the start token.

import type { KafkaOptions, SaslOptions } from "../../../clients/node/src/index.ts";
import { wallMs } from "../../../protocol/src/base/timers.ts";
import type { Cluster, Credentials, Login, OpenIdProvider } from "../../rest/cluster.ts";
import { ApiError } from "../../rest/errors.ts";
import { claimsOf, isSameToken, unauthorized } from "../../rest/login/credentials.ts";
import { rejectionOf } from "../../rest/login/trial-login.ts";
import { mechanismsOf, ping } from "./listener-probe.ts";

export type RemoteSettings = Pick<
  Cluster,
  "name" | "isReadOnly" | "schemaRegistryUrl" | "connectUrl"
> & {
  /** May include the credentials of the person who started the console. */
  readonly options: KafkaOptions;
  readonly startToken: string;
  readonly openId: OpenIdProvider | undefined;
  /** Called when the cluster turns out to let everyone in, also after it has been down. */
  readonly onOpen: () => void;
};

/** In the order in which they're tried. PLAIN is last, because it reveals the password. */
const passwordMechanisms = ["SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN"] as const;
const TOKEN_MECHANISM = "OAUTHBEARER";

export class RemoteCluster implements Cluster {
  readonly name: string;
  readonly isReadOnly: boolean;
  readonly schemaRegistryUrl: string | null;
  readonly connectUrl: string | null;
  /** The kind of credentials in the console's own settings. */
  readonly ownLogin: "login" | "client certificate" | undefined;
  readonly #settings: RemoteSettings;
  /** The settings without any credentials. */
  readonly #visitor: KafkaOptions;
  /** Mechanisms that visitors can use. Undefined until the cluster has responded. */
  #mechanisms: readonly string[] | undefined;
  /** The cluster has been down, and may have come back with other settings. */
  #isStale = true;
  #probing: Promise<void> | undefined;

  constructor(settings: RemoteSettings) {
    this.name = settings.name;
    this.isReadOnly = settings.isReadOnly;
    this.schemaRegistryUrl = settings.schemaRegistryUrl;
    this.connectUrl = settings.connectUrl;
    this.#settings = settings;
    const { sasl, ssl = false, ...rest } = settings.options;
    const {
      cert,
      key: _key,
      passphrase: _passphrase,
      ...trust
    } = typeof ssl === "object" ? ssl : {};
    this.#visitor = { ...rest, ssl: ssl !== false && trust };
    if (cert !== undefined) this.ownLogin = "client certificate";
    else if (sasl !== undefined) this.ownLogin = "login";
  }

  /** Until the cluster has responded, `logIn` gets every kind and decides. */
  get logins(): Cluster["logins"] {
    const hasOwn = this.ownLogin !== undefined;
    const offers = (mechanism: string): boolean => this.#mechanisms?.includes(mechanism) ?? true;
    return [
      ...(this.#isOpen && this.#settings.openId === undefined ? ["none" as const] : []),
      ...(passwordMechanisms.some(offers) ? ["password" as const] : []),
      ...(hasOwn || offers(TOKEN_MECHANISM) ? ["token" as const] : []),
    ];
  }

  get startToken(): string | undefined {
    return this.ownLogin && this.#settings.startToken;
  }

  get openId(): OpenIdProvider | undefined {
    const isUsable = this.#isOpen || this.#mechanisms?.includes(TOKEN_MECHANISM) === true;
    return isUsable ? this.#settings.openId : undefined;
  }

  /** The cluster isn't known to require a login. */
  get #isOpen(): boolean {
    return this.ownLogin === undefined && !this.#mechanisms?.length;
  }

  get notice(): string | undefined {
    if (this.ownLogin === undefined) return undefined;
    return `The ${this.ownLogin} in this console's settings is used only for the person who started it, through the address that "gofka console" printed.`;
  }

  probe(): Promise<void> {
    // A cluster without logins may have been restarted with them since the last probe.
    const mayHaveChanged = this.#isStale || this.#isOpen;
    this.#probing ??= (mayHaveChanged ? this.#discover() : ping(this.#settings.options))
      .catch((error: unknown) => {
        this.#isStale = true;
        throw error;
      })
      .finally(() => (this.#probing = undefined));
    return this.#probing;
  }

  async logIn(credentials: Credentials): Promise<Login> {
    await this.probe();
    // The start token is never sent to a cluster.
    if (credentials.kind === "token" && isSameToken(credentials.token, this.#settings.startToken)) {
      if (this.ownLogin !== undefined) return await this.#logInOwner();
      credentials = { kind: "none" };
    }
    if (this.#isOpen) return await this.#logInVisitor(credentials);
    if (credentials.kind === "password") return await this.#logInWithPassword(credentials);
    if (credentials.kind === "token") return await this.#logInWithToken(credentials);
    throw unauthorized(`cluster "${this.name}" requires a login`);
  }

  async #discover(): Promise<void> {
    const offered = await mechanismsOf(this.#settings.options);
    // A listener that requires a client certificate offers visitors nothing.
    const asksAgain = this.ownLogin === "client certificate" && offered.length > 0;
    this.#mechanisms = asksAgain ? await mechanismsOf(this.#visitor).catch(() => []) : offered;
    if (this.#isStale && this.#isOpen) this.#settings.onOpen();
    this.#isStale = false;
  }

  /** The cluster checks nothing, so with OpenID Connect the provider decides who gets in. */
  async #logInVisitor(credentials: Credentials): Promise<Login> {
    if (this.#settings.openId !== undefined) {
      // Only a token that the console has received from the provider has `current`.
      const current = credentials.kind === "token" ? credentials.current : undefined;
      if (current === undefined) throw unauthorized("sign in with OpenID Connect");
      await current();
    }
    return { principal: null, options: this.#visitor, expiresMs: Infinity };
  }

  async #logInOwner(): Promise<Login> {
    const { options } = this.#settings;
    const rejection = await rejectionOf(options);
    if (rejection !== undefined) {
      throw new ApiError(503, `the cluster rejected the console's own login: ${rejection}`, 50003);
    }
    const { sasl } = options;
    const isNamed = sasl !== undefined && "username" in sasl && sasl.delegationToken !== true;
    return { principal: isNamed ? `User:${sasl.username}` : null, options, expiresMs: Infinity };
  }

  /** A user may have a password for only one of the mechanisms. */
  async #logInWithPassword({ username, password }: Credentials & { kind: "password" }) {
    for (const mechanism of passwordMechanisms) {
      const options = await this.#accepted({ mechanism, username, password });
      if (options) return { principal: `User:${username}`, options, expiresMs: Infinity };
    }
    throw unauthorized("wrong user name or password");
  }

  async #logInWithToken({ token, current = async () => token }: Credentials & { kind: "token" }) {
    const { sub, exp } = claimsOf(await current());
    const expiresMs = typeof exp === "number" ? exp * 1000 : Infinity;
    if (expiresMs <= wallMs()) throw unauthorized("the token has expired");
    const oauthBearerProvider = async () => ({ value: await current() });
    const options = await this.#accepted({ mechanism: TOKEN_MECHANISM, oauthBearerProvider });
    if (options === undefined) throw unauthorized("the token was rejected");
    return { principal: typeof sub === "string" ? `User:${sub}` : null, options, expiresMs };
  }

  async #accepted(sasl: SaslOptions): Promise<KafkaOptions | undefined> {
    if (!this.#mechanisms?.includes(sasl.mechanism)) return undefined;
    const options = { ...this.#visitor, sasl };
    return (await rejectionOf(options)) === undefined ? options : undefined;
  }
}
