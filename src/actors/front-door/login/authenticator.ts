// Who comes in by which listener, and as whom.

import { assert } from "../../../../protocol/src/base/assert.ts";
import { bytesOf } from "../../../../protocol/src/sasl/exchange.ts";
import { ITERATIONS_MIN } from "../../../../protocol/src/sasl/scram-keys.ts";
import type { ListenerSettings } from "../../../config/listeners.ts";
import type { LoginSettings, ScramMechanism } from "../../../config/login-config.ts";
import { PrincipalRules } from "../../../config/principal-rules.ts";
import type { MetadataImage } from "../../../metadata/image.ts";
import { ScramCode } from "../../../metadata/scram-book.ts";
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

  /** `beginsMs`: when the client is heard first. Undefined: nobody has to log in there. */
  loginAt(listener: string, startMs: number): Login | undefined {
    return this.#byListener.get(listener)?.newLogin?.(startMs);
  }

  /** Undefined: nobody is known by the name in the client's certificate. */
  principalOf(listener: string, certifiedName: string | null): Principal | undefined {
    const auth = this.#byListener.get(listener);
    // Who logs in is who they log in as.
    if (certifiedName === null || auth?.newLogin !== undefined) return ANONYMOUS;
    const name = auth?.rules.userOf(certifiedName);
    return name === undefined ? undefined : { type: "User", name };
  }
}

// The mechanisms that a client can choose, each beside what it is held against: users of the settings or of the
// metadata.

type CredentialSources = {
  readonly clusterId: string;
  /** As it stands when a login begins. */
  readonly image: MetadataImage;
  readonly tokens: DelegationTokenCache;
  readonly environment: { bytes(length: number): Uint8Array; wallMs(): number };
};

const KEY_BYTES = 32;

/** `keys`: those that sign tokens now. */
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
        assert(tokens !== null, "a listener with tokens has settings for them");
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
  // Who is unknown is given a salt as if they were not. It must not change from one try to the next, and nobody
  // outside may know what it is made of: the key of a user who is there does for that.
  const some = scram.first(code);
  return {
    tokenOf: (tokenId) => tokens.loginBy(tokenId, mechanism),
    credentialOf: (user) => scram.get(user, code),
    secret: some?.serverKey ?? bytesOf(clusterId),
    iterations: some?.iterations ?? ITERATIONS_MIN,
  };
}
