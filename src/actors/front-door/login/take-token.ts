// One message of a login, whichever way it came.

import type { Routine } from "../../../runtime/routine.ts";
import { sleep } from "../../../runtime/routine.ts";
import type { SaslStep } from "../../../../protocol/src/sasl/exchange.ts";
import type { KafkaChannel, PendingRequest } from "../kafka-channel.ts";
import type { Answer } from "../response-queue.ts";
import type { FrontDesk } from "../front-desk.ts";
import type { Login } from "./login.ts";

export function* takeToken(
  connection: KafkaChannel,
  login: Login,
  token: Uint8Array,
  { tokens, tokenKeys }: FrontDesk,
): Routine<SaslStep> {
  const delegated = login.byToken(token);
  if (delegated !== undefined) yield* tokens.makeKeys(...delegated);
  if (login.lacksKeyFor(token)) yield* tokenKeys.lookAnew(connection.facts.listener);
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
  desk: FrontDesk,
): Routine<void> {
  const step = yield* takeToken(connection, login, pending.frame.bytes, desk);
  connection.answer(
    pending,
    step.is === "refused" ? "close" : framed(step.bytes),
    desk.environment.monotonicMs(),
  );
}

function framed(token: Uint8Array): Answer {
  const length = new Uint8Array(4);
  new DataView(length.buffer).setInt32(0, token.length);
  return [length, token];
}
