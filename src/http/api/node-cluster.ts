// The cluster that a node's REST API serves. A caller's clients log in on every internal connection
// as they would on the listener, so each node checks passwords and tokens itself (ADR 0032).

import { X509Certificate } from "node:crypto";
import type { KafkaOptions, SaslOptions } from "../../../clients/node/src/index.ts";
import { wallMs } from "../../../protocol/src/base/timers.ts";
import type { Origin } from "../../actors/internal-link/messages.ts";
import { subjectOf } from "../../base/distinguished-name.ts";
import type { ApiSettings } from "../../config/http-config.ts";
import { PrincipalRules } from "../../config/principal-rules.ts";
import type { Cluster, Credentials, Login } from "../../rest/cluster.ts";
import { ApiError } from "../../rest/errors.ts";
import { claimsOf, unauthorized } from "../../rest/login/credentials.ts";
import { rejectionOf } from "../../rest/login/trial-login.ts";
import type { AskNode } from "../node-link.ts";
import { connectsAs } from "./internal-socket.ts";

/** Retries last about 10 s, which outlasts a failover. After that, the request gets a 503. */
const patience = { connectionTimeout: 10_000, retry: { retries: 14 } };

const NO_LOGIN =
  "This node's listeners require client certificates. To use yours here, set gofka.http.tls.listener on the node.";

type Attempt = { readonly listener: string; readonly sasl: SaslOptions };

export class NodeCluster implements Cluster {
  readonly name = "gofka";
  readonly isReadOnly = false;
  readonly logins: readonly Credentials["kind"][];
  readonly schemaRegistryUrl: string | null;
  readonly connectUrl: string | null;
  readonly notice: string | undefined;
  readonly #settings: ApiSettings;
  readonly #ask: AskNode;

  constructor(settings: ApiSettings, ask: AskNode) {
    const { anonymous, passwords, tokens, certificates } = settings;
    this.#settings = settings;
    this.#ask = ask;
    this.schemaRegistryUrl = settings.schemaRegistryUrl;
    this.connectUrl = settings.connectUrl;
    this.logins = [
      ...(anonymous === null ? [] : (["none"] as const)),
      ...(passwords.length === 0 ? [] : (["password"] as const)),
      ...(tokens.length === 0 ? [] : (["token"] as const)),
      ...(certificates === null ? [] : (["certificate"] as const)),
    ];
    this.notice = this.logins.length === 0 ? NO_LOGIN : undefined;
  }

  async logIn(credentials: Credentials, host: string): Promise<Login> {
    if (!this.logins.includes(credentials.kind)) throw unauthorized("this node requires a login");
    switch (credentials.kind) {
      case "none": {
        const origin = { listener: this.#settings.anonymous!, host, certifiedName: null };
        return { principal: "User:ANONYMOUS", options: this.#options(origin), expiresMs: Infinity };
      }
      case "password":
        return await this.#byPassword(credentials.username, credentials.password, host);
      case "token":
        return await this.#byToken(credentials.token, host);
      case "certificate":
        return this.#byCertificate(credentials.certificate, host);
    }
  }

  async #byPassword(username: string, password: string, host: string): Promise<Login> {
    const listeners = this.#settings.passwords;
    const logins = await this.#ask("passwordLogins", { user: username, listeners });
    if (!logins.ok) throw new ApiError(503, logins.detail);
    const attempts = logins.value.map(({ listener, mechanism }) => ({
      listener,
      sasl: { mechanism, username, password },
    }));
    const accepted = await this.#firstAccepted(attempts, host);
    if (accepted === undefined) throw unauthorized("wrong user name or password");
    return { principal: `User:${username}`, options: accepted.options, expiresMs: Infinity };
  }

  async #byToken(value: string, host: string): Promise<Login> {
    const sasl = { mechanism: "oauthbearer", oauthBearerProvider: () => ({ value }) } as const;
    const claims = claimsOf(value);
    const expiresMs = Number(claims["exp"]) * 1000;
    // Within the allowed clock skew, a listener accepts an expired token and ends its session at once.
    if (expiresMs <= wallMs()) throw unauthorized("the token has expired");
    const attempts = this.#settings.tokens.map((each) => ({ ...each, sasl }));
    const accepted = await this.#firstAccepted(attempts, host);
    if (accepted === undefined) throw unauthorized("the token was rejected");
    const principal = `User:${String(claims[accepted.userClaim])}`;
    return { principal, options: accepted.options, expiresMs };
  }

  #byCertificate(certificate: Uint8Array, host: string): Login {
    const { listener, principalRules } = this.#settings.certificates!;
    const certifiedName = subjectOf(certificate);
    const rules = PrincipalRules.parse(principalRules);
    const user = typeof rules === "string" ? undefined : rules.userOf(certifiedName);
    if (user === undefined) {
      throw unauthorized(`no rule in ssl.principal.mapping.rules matches ${certifiedName}`);
    }
    const expiresMs = Date.parse(new X509Certificate(certificate).validTo);
    if (expiresMs <= wallMs()) throw unauthorized("the client certificate has expired");
    const options = this.#options({ listener, host, certifiedName });
    return { principal: `User:${user}`, options, expiresMs };
  }

  async #firstAccepted<T extends Attempt>(attempts: readonly T[], host: string) {
    for (const attempt of attempts) {
      const { listener, sasl } = attempt;
      const options = { ...this.#options({ listener, host, certifiedName: null }), sasl };
      if ((await rejectionOf(options)) === undefined) return { ...attempt, options };
    }
    return undefined;
  }

  #options(origin: Origin): KafkaOptions {
    return { ...connectsAs(origin, this.#ask), ...patience, clientId: "gofka-rest", logger: quiet };
  }
}

const nothing = (): void => {};
/** Callers get their errors in responses. The default logger would write to the node's stderr. */
const quiet = { debug: nothing, info: nothing, warn: nothing, error: nothing };
