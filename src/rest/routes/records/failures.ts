// Converts the failures of src/records to error responses.

import { RecordsError } from "../../../records/records-error.ts";
import { ApiError, apiErrorOf } from "../../errors.ts";

const statuses = { invalid: 400, missing: 404, replaced: 409, unavailable: 503 } as const;

/** Throws `error` again if it's a bug in the server. */
export function failureOf(error: unknown): ApiError {
  if (error instanceof RecordsError) return new ApiError(statuses[error.kind], error.message);
  const known = apiErrorOf(error);
  if (known === undefined) throw error;
  return known;
}

/** Wraps a function so that it rejects with an `ApiError`. */
export function reporting<Args extends readonly unknown[], Result>(
  work: (...args: Args) => Promise<Result>,
): (...args: Args) => Promise<Result> {
  return (...args) =>
    work(...args).catch((error: unknown) => {
      throw failureOf(error);
    });
}
