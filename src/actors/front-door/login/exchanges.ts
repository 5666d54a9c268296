// The mechanisms that a client can choose, each beside what it is held against: users of the settings or of the
// metadata.

import { assert } from "../../../../protocol/src/base/assert.ts";
import type { LoginSettings, ScramMechanism } from "../../../config/login-config.ts";
import type { MetadataImage } from "../../../metadata/image.ts";
import { ScramCode } from "../../../metadata/scram-book.ts";
import type { TokenKey } from "../../../security/jwt.ts";
import { OauthBearerExchange } from "../../../security/sasl/oauthbearer.ts";
import { PlainExchange } from "../../../security/sasl/plain.ts";
import type { ScramUsers } from "../../../security/sasl/scram-server.ts";
import { ScramExchange } from "../../../security/sasl/scram-server.ts";
import { ITERATIONS_MIN } from "../../../../protocol/src/sasl/scram-keys.ts";
import { bytesOf } from "../../../../protocol/src/sasl/exchange.ts";
import type { NewExchange } from "./login.ts";
import type { TokenDesk } from "./token-desk.ts";

type Known = {
  readonly clusterId: string;
  /** As it stands when a login begins. */
  readonly image: MetadataImage;
  readonly tokens: TokenDesk;
  readonly environment: { bytes(length: number): Uint8Array; wallMs(): number };
};

const KEY_BYTES = 32;

/** `keys`: those that sign tokens now. */
export function exchangesOf(
  { users, tokens }: LoginSettings,
  known: Known,
  keys: () => readonly TokenKey[],
): NewExchange {
  const passwords = new Map(users);
  const fresh = (length: number): Uint8Array => known.environment.bytes(length);
  return (mechanism) => {
    switch (mechanism) {
      case "PLAIN":
        return new PlainExchange(passwords, fresh(KEY_BYTES));
      case "SCRAM-SHA-256":
        return new ScramExchange("sha256", scramUsers(known, mechanism), fresh);
      case "SCRAM-SHA-512":
        return new ScramExchange("sha512", scramUsers(known, mechanism), fresh);
      case "OAUTHBEARER":
        assert(tokens !== null, "a listener with tokens has settings for them");
        return new OauthBearerExchange(keys, tokens, () => known.environment.wallMs());
    }
  };
}

function scramUsers({ image, clusterId, tokens }: Known, mechanism: ScramMechanism): ScramUsers {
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
