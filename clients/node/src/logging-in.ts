// Authenticates one connection, and reauthenticates before the broker's session expires (KIP-368).
// While reauthentication is due, in-flight requests finish and new ones wait.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from "../../../protocol/src/kafka/messages/17-sasl-handshake.ts";
import {
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
} from "../../../protocol/src/kafka/messages/36-sasl-authenticate.ts";
import type { Draft, Infer, Message, Shape } from "../../../protocol/src/kafka/schema.ts";
import type { Clock, TimerHandle } from "../../../protocol/src/ports.ts";
import type { ApiPair } from "./connection.ts";
import type { ClientLogin, LoginStep, LoginTalk } from "./login.ts";

const handshakeApi = { request: SaslHandshakeRequest, response: SaslHandshakeResponse };
const authenticateApi = { request: SaslAuthenticateRequest, response: SaslAuthenticateResponse };
/** Fraction of the session lifetime after which the client reauthenticates. */
const AGAIN_AFTER = 0.85;

export type LoginOwner = {
  say<Q extends Shape, R extends Shape>(
    api: ApiPair<Q, R>,
    body: Draft<Message<Q>>,
    said: (answer: Infer<Message<R>>) => void,
  ): void;
  refused(why: string): void;
  /** Called when reauthentication is due. */
  mayBegin(): void;
};

export class LoggingIn {
  readonly #clock: Clock;
  readonly #login: ClientLogin;
  readonly #timeoutMs: number;
  readonly #owner: LoginOwner;
  #state: "none" | "due" | "inProgress" | "over" = "none";
  #again: TimerHandle | undefined;

  constructor(clock: Clock, login: ClientLogin, timeoutMs: number, owner: LoginOwner) {
    this.#clock = clock;
    this.#login = login;
    this.#timeoutMs = timeoutMs;
    this.#owner = owner;
  }

  /** True while other requests must wait. */
  get isOpen(): boolean {
    return this.#state !== "none";
  }

  begin(): void {
    this.#state = "inProgress";
    const { mechanism } = this.#login;
    this.#owner.say(handshakeApi, { mechanism }, ({ errorCode, mechanisms }) => {
      if (errorCode === ErrorCode.NONE) return this.#talk(this.#login.begin(), undefined);
      const there = mechanisms.length === 0 ? "none" : mechanisms.join(", ");
      this.#owner.refused(
        `the broker doesn't support ${mechanism}; available mechanisms: ${there}`,
      );
    });
  }

  beginIfDue(): void {
    if (this.#state === "due") this.begin();
  }

  end(): void {
    this.#state = "over";
    if (this.#again !== undefined) this.#clock.stopTimer(this.#again);
  }

  #talk(next: LoginTalk, answer: Uint8Array | undefined, lifetimeMs = 0): void {
    this.#take(next(answer), next, lifetimeMs);
  }

  #take(step: LoginStep, next: LoginTalk, lifetimeMs: number): void {
    if (this.#state === "over") return;
    if (step === "done") return this.#done(lifetimeMs);
    if ("problem" in step) return this.#owner.refused(step.problem);
    if ("later" in step) return this.#waitForStep(step, next);
    this.#owner.say(authenticateApi, { authBytes: step.say }, (said) => {
      if (said.errorCode !== ErrorCode.NONE) {
        return this.#owner.refused(said.errorMessage ?? "the broker rejected the credentials");
      }
      this.#talk(next, said.authBytes, said.sessionLifetimeMs);
    });
  }

  #waitForStep({ later }: Extract<LoginStep, { later: unknown }>, next: LoginTalk): void {
    const tooLate = this.#clock.startTimer(this.#timeoutMs, () => {
      this.#owner.refused(`the token provider didn't return a token within ${this.#timeoutMs} ms`);
    });
    later((step) => {
      this.#clock.stopTimer(tooLate);
      this.#take(step, next, 0);
    });
  }

  #done(lifetimeMs: number): void {
    this.#state = "none";
    if (lifetimeMs <= 0) return;
    this.#again = this.#clock.startTimer(lifetimeMs * AGAIN_AFTER, () => {
      this.#state = "due";
      this.#owner.mayBegin();
    });
  }
}
