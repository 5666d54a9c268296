// The error type for failures at run time.

/**
 * An error that stops an application. If one of your functions threw, the message names the
 * operator and the record, and `cause` is the original error.
 */
export class StreamsError extends Error {
  override readonly name = "StreamsError";
}
