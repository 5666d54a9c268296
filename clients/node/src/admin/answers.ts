// What brokers answer about each of several things, made into values and errors.

import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { ClientError } from "../client-error.ts";

/** `ClientError.ofFault` makes this code of a request that never left. */
const NOT_SERVED = "refused";

type Coded = { readonly errorCode: number; readonly errorMessage?: string | null };

/** The same question may get another answer in a moment. */
const passing: ReadonlySet<number> = new Set([
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.BROKER_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.NOT_CONTROLLER,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.OFFSET_NOT_AVAILABLE,
  ErrorCode.UNSTABLE_OFFSET_COMMIT,
]);

export function isPassing(errorCode: number): boolean {
  return passing.has(errorCode);
}

/** `about`: what the broker says, or what was asked about. */
export function errorOf(errorCode: number, about: string): ClientError {
  return new ClientError("refused", describeError(errorCode).name, about);
}

/** Null: it is done. */
export function errorIn({ errorCode, errorMessage }: Coded, about?: string): ClientError | null {
  if (errorCode === ErrorCode.NONE) return null;
  const { meaning } = describeError(errorCode);
  const ownWords = about === undefined ? meaning : `${about}: ${meaning}`;
  // Some brokers say nothing in as many words.
  return errorOf(errorCode, errorMessage || ownWords);
}

/** The broker doesn't serve the request: it's too old, or too new. */
export function isNotServed(error: unknown): boolean {
  return error instanceof ClientError && error.code === NOT_SERVED;
}

/** Throws what the broker has refused. */
export function accept<T extends Coded>(answer: T, about?: string): T {
  const error = errorIn(answer, about);
  if (error !== null) throw error;
  return answer;
}

/** The broker's answer says nothing of something that was asked about. */
export const LACKING = new ClientError("unknown", "corrupt", "the broker's answer lacks it");

/** Throws the first error of several changes, and says how many there are. */
export function acceptAll(changes: readonly { readonly error: ClientError | null }[]): void {
  const errors = changes.flatMap(({ error }) => error ?? []);
  const [first] = errors;
  if (first === undefined) return;
  if (errors.length === 1) throw first;
  const about = first.message.slice(first.code.length + 2);
  throw new ClientError(first.kind, first.code, `${about} (and ${errors.length - 1} more errors)`);
}
