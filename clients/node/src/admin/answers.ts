// Converts the per-item error codes in broker responses to `ClientError`s.

import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { ClientError } from "../client-error.ts";

/** The code that `ClientError.ofFault` assigns to a request the broker doesn't support. */
const NOT_SERVED = "refused";

type Coded = { readonly errorCode: number; readonly errorMessage?: string | null };

/** Transient errors that are worth a retry. */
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

/** `about` is the broker's error message, or the name of the affected resource. */
export function errorOf(errorCode: number, about: string): ClientError {
  return new ClientError("refused", describeError(errorCode).name, about);
}

/** Returns null on success. */
export function errorIn({ errorCode, errorMessage }: Coded, about?: string): ClientError | null {
  if (errorCode === ErrorCode.NONE) return null;
  const { meaning } = describeError(errorCode);
  const ownWords = about === undefined ? meaning : `${about}: ${meaning}`;
  // Some brokers send an empty string instead of null.
  return errorOf(errorCode, errorMessage || ownWords);
}

/** True if the broker is too old or too new to support the request. */
export function isNotServed(error: unknown): boolean {
  return error instanceof ClientError && error.code === NOT_SERVED;
}

/** Returns the response, or throws if it has an error code. */
export function accept<T extends Coded>(answer: T, about?: string): T {
  const error = errorIn(answer, about);
  if (error !== null) throw error;
  return answer;
}

/** Error for an item that is missing from the broker's response. */
export const LACKING = new ClientError("unknown", "corrupt", "missing from the broker's response");

/** Throws the first error, with a count of the others. */
export function acceptAll(changes: readonly { readonly error: ClientError | null }[]): void {
  const errors = changes.flatMap(({ error }) => error ?? []);
  const [first] = errors;
  if (first === undefined) return;
  if (errors.length === 1) throw first;
  const about = first.message.slice(first.code.length + 2);
  throw new ClientError(first.kind, first.code, `${about} (and ${errors.length - 1} more errors)`);
}
