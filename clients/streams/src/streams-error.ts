// Why an application of streams stopped, in a sentence that names the operator and the record.

/** Its `cause` is what a function of the application has thrown, if one has. */
export class StreamsError extends Error {
  override readonly name = "StreamsError";
}
