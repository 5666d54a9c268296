// A connection's way to its user (`SaslServerAuthenticator`):
//
//   begins   ApiVersions, as often as the client likes, and SaslHandshake, which chooses a mechanism
//   tokens   SaslAuthenticate, until the mechanism has accepted or refused; after SaslHandshake v0 bare tokens
//   in       everything else; SaslHandshake again once the session has an end (KIP-368)
//   refused  nothing
//
// It says what may come next and what came of it. Who waits, answers and closes is the router's and the handlers'
// business.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Refused, SaslExchange, SaslStep } from "../../../../protocol/src/sasl/exchange.ts";
import type { LoginSettings, Mechanism, ScramMechanism } from "../../../config/login-config.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { sleep } from "../../../runtime/routine.ts";
import type { Principal } from "../../../security/principal.ts";
import { ANONYMOUS } from "../../../security/principal.ts";
import type { EncodedResponse, KafkaChannel, PendingRequest } from "../connection/kafka-channel.ts";
import type { FrontDoorServices } from "../services.ts";

/** From the first byte to the last answer. */
const LOGIN_TIMEOUT_MS = 10_000;
/** Least time between two later logins on a connection. The first may follow the login at its start at once. */
const REAUTHENTICATION_INTERVAL_MS = 1_000;

const SASL_HANDSHAKE = 17;
const API_VERSIONS = 18;
const SASL_AUTHENTICATE = 36;

export type NewExchange = (mechanism: Mechanism) => SaslExchange;
type LoginClock = { wallMs(): number; monotonicMs(): number };

type Phase = "handshake" | "tokens" | "authenticated" | "refused";

export class Login {
  readonly settings: LoginSettings;
  readonly #newExchange: NewExchange;
  readonly #clock: LoginClock;
  #phase: Phase = "handshake";
  #startedMs: number;
  /** When the client last began to log in again. */
  #restartedMs = -Infinity;
  #exchange: SaslExchange | undefined;
  #isBare = false;
  /** Of the first login: a later one on the same connection has to be by the same, and as the same user. */
  #mechanism: Mechanism | undefined;
  #user: string | undefined;
  #isByToken = false;
  /** Undefined: the session has no end. */
  #endsMs: number | undefined;
  #lifetimeMs = 0;

  constructor(
    settings: LoginSettings,
    newExchange: NewExchange,
    clock: LoginClock,
    startMs = clock.monotonicMs(),
  ) {
    this.settings = settings;
    this.#newExchange = newExchange;
    this.#clock = clock;
    this.#startedMs = startMs;
  }

  get principal(): Principal {
    if (this.#user === undefined) return ANONYMOUS;
    return { type: "User", name: this.#user, ...(this.#isByToken && { isByToken: true }) };
  }

  /** While it is under way one request is served at a time. */
  get isInProgress(): boolean {
    return this.#phase !== "authenticated";
  }

  get isLate(): boolean {
    return this.isInProgress && this.#clock.monotonicMs() - this.#startedMs > LOGIN_TIMEOUT_MS;
  }

  /** The next frame is a token, without the header of a request. */
  get awaitsBareToken(): boolean {
    return this.#phase === "tokens" && this.#isBare;
  }

  /** For how long the client may go on before it logs in anew; 0: for ever. */
  get lifetimeMs(): number {
    return this.#lifetimeMs;
  }

  /** Why a request is not served, and ends the connection; undefined: it is. */
  refusalOf(apiKey: number): string | undefined {
    const isHandshake = apiKey === SASL_HANDSHAKE;
    switch (this.#phase) {
      case "handshake":
        if (isHandshake || apiKey === API_VERSIONS) return undefined;
        return "a request before the login: the client's security.protocol has to begin with SASL_";
      case "tokens":
        return apiKey === SASL_AUTHENTICATE ? undefined : "a request in the middle of a login";
      case "refused":
        return "a request after a login that has failed";
      case "authenticated": {
        const isOver = this.#endsMs !== undefined && this.#clock.monotonicMs() > this.#endsMs;
        if (!isOver || isHandshake) return undefined;
        return `${this.#user}: the session is over, and the client goes on without logging in again`;
      }
    }
  }

  /** SaslHandshake: the code that it is answered with. */
  choose(name: string, version: number): ErrorCode {
    const isAgain = this.#phase === "authenticated";
    if (isAgain && !this.#mayReauthenticate()) return ErrorCode.ILLEGAL_SASL_STATE;
    const mechanism = this.settings.mechanisms.find((each) => each === name);
    if (mechanism === undefined || (isAgain && mechanism !== this.#mechanism)) {
      this.#phase = "refused";
      return ErrorCode.UNSUPPORTED_SASL_MECHANISM;
    }
    this.#mechanism = mechanism;
    this.#exchange = this.#newExchange(mechanism);
    this.#isBare = version === 0;
    this.#phase = "tokens";
    if (isAgain) this.#startedMs = this.#restartedMs = this.#clock.monotonicMs();
    return ErrorCode.NONE;
  }

  #mayReauthenticate(): boolean {
    const hasEnd = this.#endsMs !== undefined;
    return hasEnd && this.#clock.monotonicMs() - this.#restartedMs >= REAUTHENTICATION_INTERVAL_MS;
  }

  /** A delegation token that the message wants to log in with, and how. */
  byToken(message: Uint8Array): readonly [tokenId: string, ScramMechanism] | undefined {
    const tokenId = this.#exchange?.tokenIn?.(message);
    return tokenId === undefined ? undefined : [tokenId, this.#mechanism as ScramMechanism];
  }

  lacksKeyFor(message: Uint8Array): boolean {
    return this.#exchange?.lacksKeyFor?.(message) === true;
  }

  /** SaslAuthenticate, or a bare token. */
  take(token: Uint8Array): SaslStep {
    const exchange = this.#exchange!;
    const step = exchange.take(token);
    if (step.is === "challenge") return step;
    this.#exchange = undefined;
    if (step.is === "refused") return this.#refuse(step);
    if (this.#user !== undefined && this.#user !== step.user) {
      const why = `${this.#user} has become ${step.user}`;
      const tells = "Cannot change principals during re-authentication";
      return this.#refuse({ is: "refused", tells, why });
    }
    this.#user = step.user;
    this.#isByToken = step.isByToken === true;
    this.#phase = "authenticated";
    this.#startSession(step.endsAtMs);
    return step;
  }

  #refuse(step: Refused): Refused {
    this.#phase = "refused";
    return step;
  }

  /** A session lasts no longer than what the client has shown, whatever the settings say of others. */
  #startSession(endsAtMs = Infinity): void {
    const { reauthenticationMs } = this.settings;
    const mostMs = reauthenticationMs > 0 ? reauthenticationMs : Infinity;
    const leftMs = Math.min(mostMs, endsAtMs - this.#clock.wallMs());
    if (leftMs === Infinity) return;
    this.#lifetimeMs = Math.max(1, Math.floor(leftMs));
    this.#endsMs = this.#clock.monotonicMs() + this.#lifetimeMs;
  }
}

// One message of a login, whichever way it came.

export function* takeToken(
  connection: KafkaChannel,
  login: Login,
  token: Uint8Array,
  { tokens, tokenKeys }: FrontDoorServices,
): Routine<SaslStep> {
  const delegated = login.byToken(token);
  if (delegated !== undefined) yield* tokens.makeKeys(...delegated);
  if (login.lacksKeyFor(token)) yield* tokenKeys.refresh(connection.facts.listener);
  const step = login.take(token);
  if (step.is === "accepted") connection.loggedIn(login.principal);
  if (step.is !== "refused") return step;
  connection.loginFailed(step.why);
  // Whoever guesses is to wait for each answer.
  yield* sleep(login.settings.failureDelayMs);
  return step;
}

/** After SaslHandshake v0: an answer is a length and a token, and a failure the end of the connection. */
export function* serveBareToken(
  connection: KafkaChannel,
  login: Login,
  pending: PendingRequest,
  services: FrontDoorServices,
): Routine<void> {
  const step = yield* takeToken(connection, login, pending.frame.bytes, services);
  connection.answer(
    pending,
    step.is === "refused" ? "close" : framed(step.bytes),
    services.environment.monotonicMs(),
  );
}

function framed(token: Uint8Array): EncodedResponse {
  const length = new Uint8Array(4);
  new DataView(length.buffer).setInt32(0, token.length);
  return [length, token];
}
