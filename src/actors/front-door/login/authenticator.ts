// Per-listener authentication: maps TLS certificates to principals, and starts SASL logins.

import { assert } from "../../../../protocol/src/base/assert.ts";
import { bytesOf } from "../../../../protocol/src/sasl/exchange.ts";
import { ITERATIONS_MIN } from "../../../../protocol/src/sasl/scram-keys.ts";
import type { ListenerSettings } from "../../../config/listeners.ts";
import type { LoginSettings, ScramMechanism } from "../../../config/login-config.ts";
import { PrincipalRules } from "../../../config/principal-rules.ts";
import type { MetadataImage } from "../../../metadata/image.ts";
import { ScramCode } from "../../../metadata/security-images.ts";
import type { TokenKey } from "../../../security/jwt.ts";
import type { Principal } from "../../../security/principal.ts";
import { ANONYMOUS } from "../../../security/principal.ts";
import { OauthBearerExchange } from "../../../security/sasl/oauthbearer.ts";
import { PlainExchange } from "../../../security/sasl/plain.ts";
import type { ScramUsers } from "../../../security/sasl/scram-server.ts";
import { ScramExchange } from "../../../security/sasl/scram-server.ts";
import type { FrontDoorServices } from "../services.ts";
import type { NewExchange } from "./login.ts";
import { Login } from "./login.ts";
import type { DelegationTokenCache } from "./token-cache.ts";

type ListenerAuth = {
  readonly rules: PrincipalRules;
  readonly newLogin: ((startMs: number) => Login) | undefined;
};

export class Authenticator {
  readonly #byListener = new Map<string, ListenerAuth>();

  constructor(listeners: readonly ListenerSettings[], services: FrontDoorServices) {
    for (const { name, security } of listeners) {
      if (security === undefined) continue;
      const { login, principalRules } = security;
      const rules = PrincipalRules.parse(principalRules);
      if (typeof rules === "string") continue;
      const exchanges =
        login === null
          ? undefined
          : exchangesOf(login, services, () => services.tokenKeys.of(name));
      const newLogin =
        login === null || exchanges === undefined
          ? undefined
          : (startMs: number) => new Login(login, exchanges, services.environment, startMs);
      this.#byListener.set(name, { rules, newLogin });
    }
  }

  /**
   * `startMs` is when we start reading from the client. Returns undefined if the listener doesn't
   * use SASL.
   */
  loginAt(listener: string, startMs: number): Login | undefined {
    return this.#byListener.get(listener)?.newLogin?.(startMs);
  }

  /** Returns undefined if no mapping rule matches the name in the client's certificate. */
  principalOf(listener: string, certifiedName: string | null): Principal | undefined {
    const auth = this.#byListener.get(listener);
    // On a SASL listener, the login determines the principal.
    if (certifiedName === null || auth?.newLogin !== undefined) return ANONYMOUS;
    const name = auth?.rules.userOf(certifiedName);
    return name === undefined ? undefined : { type: "User", name };
  }
}

// ------------------------------------------------------------ SASL mechanisms

type CredentialSources = {
  readonly clusterId: string;
  /** Read when a login starts. */
  readonly image: MetadataImage;
  readonly tokens: DelegationTokenCache;
  readonly environment: { bytes(length: number): Uint8Array; wallMs(): number };
};

const KEY_BYTES = 32;

/** `keys` returns the current OAuth signing keys. */
function exchangesOf(
  { users, tokens }: LoginSettings,
  sources: CredentialSources,
  keys: () => readonly TokenKey[],
): NewExchange {
  const passwords = new Map(users);
  const fresh = (length: number): Uint8Array => sources.environment.bytes(length);
  return (mechanism) => {
    switch (mechanism) {
      case "PLAIN":
        return new PlainExchange(passwords, fresh(KEY_BYTES));
      case "SCRAM-SHA-256":
        return new ScramExchange("sha256", scramUsers(sources, mechanism), fresh);
      case "SCRAM-SHA-512":
        return new ScramExchange("sha512", scramUsers(sources, mechanism), fresh);
      case "OAUTHBEARER":
        assert(tokens !== null, "an OAUTHBEARER listener has token settings");
        return new OauthBearerExchange(keys, tokens, () => sources.environment.wallMs());
    }
  };
}

function scramUsers(
  { image, clusterId, tokens }: CredentialSources,
  mechanism: ScramMechanism,
): ScramUsers {
  const { scram } = image;
  const code = ScramCode[mechanism];
  // Unknown users get a fake salt so they look like real ones. It must be stable across attempts
  // and unpredictable to clients, so we derive it from an existing user's key.
  const some = scram.first(code);
  return {
    tokenOf: (tokenId) => tokens.loginBy(tokenId, mechanism),
    credentialOf: (user) => scram.get(user, code),
    secret: some?.serverKey ?? bytesOf(clusterId),
    iterations: some?.iterations ?? ITERATIONS_MIN,
  };
}
