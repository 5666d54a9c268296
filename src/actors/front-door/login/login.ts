// The SASL login of one connection (Kafka's `SaslServerAuthenticator`). Each phase accepts:
//
//   handshake      any number of ApiVersions, then a SaslHandshake that selects the mechanism
//   tokens         SaslAuthenticate (raw tokens after handshake v0) until success or failure
//   authenticated  all requests; SaslHandshake only if the session can expire (KIP-368)
//   refused        nothing

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Refused, SaslExchange, SaslStep } from "../../../../protocol/src/sasl/exchange.ts";
import type { LoginSettings, Mechanism, ScramMechanism } from "../../../config/login-config.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { sleep } from "../../../runtime/routine.ts";
import type { Principal } from "../../../security/principal.ts";
import { ANONYMOUS } from "../../../security/principal.ts";
import type { EncodedResponse, KafkaChannel, PendingRequest } from "../connection/kafka-channel.ts";
import type { FrontDoorServices } from "../services.ts";

/** Limit for the whole login, from the first byte to the last response. */
const LOGIN_TIMEOUT_MS = 10_000;
/**
 * Minimum time between reauthentications. The first one can immediately follow the initial login.
 */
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
  /** Start of the last reauthentication. */
  #restartedMs = -Infinity;
  #exchange: SaslExchange | undefined;
  #isBare = false;
  /** Reauthentication must use the same mechanism and user as the first login. */
  #mechanism: Mechanism | undefined;
  #user: string | undefined;
  #isByToken = false;
  /** Undefined if the session never expires. */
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

  /** During a login, the connection serves one request at a time. */
  get isInProgress(): boolean {
    return this.#phase !== "authenticated";
  }

  get isLate(): boolean {
    return this.isInProgress && this.#clock.monotonicMs() - this.#startedMs > LOGIN_TIMEOUT_MS;
  }

  /** Whether the next frame is a raw token without a request header. */
  get awaitsBareToken(): boolean {
    return this.#phase === "tokens" && this.#isBare;
  }

  /** Time until the client must reauthenticate, or 0 for never. */
  get lifetimeMs(): number {
    return this.#lifetimeMs;
  }

  /** Returns the reason to close the connection if this API isn't allowed in the current phase. */
  refusalOf(apiKey: number): string | undefined {
    const isHandshake = apiKey === SASL_HANDSHAKE;
    switch (this.#phase) {
      case "handshake":
        if (isHandshake || apiKey === API_VERSIONS) return undefined;
        return "a request before the login: the client's security.protocol must start with SASL_";
      case "tokens":
        return apiKey === SASL_AUTHENTICATE ? undefined : "a request in the middle of a login";
      case "refused":
        return "a request after a failed login";
      case "authenticated": {
        const isOver = this.#endsMs !== undefined && this.#clock.monotonicMs() > this.#endsMs;
        if (!isOver || isHandshake) return undefined;
        return `${this.#user}: the session expired and the client didn't reauthenticate`;
      }
    }
  }

  /** Handles SaslHandshake and returns its error code. */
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

  /** The delegation token that the message logs in with, if any. */
  byToken(message: Uint8Array): readonly [tokenId: string, ScramMechanism] | undefined {
    const tokenId = this.#exchange?.tokenIn?.(message);
    return tokenId === undefined ? undefined : [tokenId, this.#mechanism as ScramMechanism];
  }

  lacksKeyFor(message: Uint8Array): boolean {
    return this.#exchange?.lacksKeyFor?.(message) === true;
  }

  /** Handles SaslAuthenticate or a raw token. */
  take(token: Uint8Array): SaslStep {
    const exchange = this.#exchange!;
    const step = exchange.take(token);
    if (step.is === "challenge") return step;
    this.#exchange = undefined;
    if (step.is === "refused") return this.#refuse(step);
    if (this.#user !== undefined && this.#user !== step.user) {
      const why = `${this.#user} tried to reauthenticate as ${step.user}`;
      const errorMessage = "Cannot change principals during re-authentication";
      return this.#refuse({ is: "refused", errorMessage, why });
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

  /** A session never outlives its credential, even if the settings allow longer sessions. */
  #startSession(endsAtMs = Infinity): void {
    const { reauthenticationMs } = this.settings;
    const mostMs = reauthenticationMs > 0 ? reauthenticationMs : Infinity;
    const leftMs = Math.min(mostMs, endsAtMs - this.#clock.wallMs());
    if (leftMs === Infinity) return;
    this.#lifetimeMs = Math.max(1, Math.floor(leftMs));
    this.#endsMs = this.#clock.monotonicMs() + this.#lifetimeMs;
  }
}

/** Processes one login message, from SaslAuthenticate or as a raw token. */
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
  // Slows down password guessing.
  yield* sleep(login.settings.failureDelayMs);
  return step;
}

/**
 * After SaslHandshake v0, responses are length-prefixed tokens, and a failure closes the
 * connection.
 */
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
