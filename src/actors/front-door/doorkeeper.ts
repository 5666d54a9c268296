// Who comes in by which listener, and as whom.

import type { ListenerSettings } from "../../config/listeners.ts";
import { PrincipalRules } from "../../config/principal-rules.ts";
import type { Principal } from "../../security/principal.ts";
import { ANONYMOUS } from "../../security/principal.ts";
import type { FrontDesk } from "./front-desk.ts";
import { exchangesOf } from "./login/exchanges.ts";
import { Login } from "./login/login.ts";

type Guard = {
  readonly rules: PrincipalRules;
  readonly newLogin: ((beginsMs: number) => Login) | undefined;
};

export class Doorkeeper {
  readonly #guards = new Map<string, Guard>();

  constructor(listeners: readonly ListenerSettings[], desk: FrontDesk) {
    for (const { name, security } of listeners) {
      if (security === undefined) continue;
      const { login, principalRules } = security;
      const rules = PrincipalRules.parse(principalRules);
      if (typeof rules === "string") continue;
      const exchanges =
        login === null ? undefined : exchangesOf(login, desk, () => desk.tokenKeys.of(name));
      const newLogin =
        login === null || exchanges === undefined
          ? undefined
          : (beginsMs: number) => new Login(login, exchanges, desk.environment, beginsMs);
      this.#guards.set(name, { rules, newLogin });
    }
  }

  /** `beginsMs`: when the client is heard first. Undefined: nobody has to log in there. */
  loginAt(listener: string, beginsMs: number): Login | undefined {
    return this.#guards.get(listener)?.newLogin?.(beginsMs);
  }

  /** Undefined: nobody is known by the name in the client's certificate. */
  principalOf(listener: string, certifiedName: string | null): Principal | undefined {
    const guard = this.#guards.get(listener);
    // Who logs in is who they log in as.
    if (certifiedName === null || guard?.newLogin !== undefined) return ANONYMOUS;
    const name = guard?.rules.userOf(certifiedName);
    return name === undefined ? undefined : { type: "User", name };
  }
}
