// The error for a request that can't be served because of its input or the cluster's state.

export class RecordsError extends Error {
  /** `replaced`: the topic was deleted and created again. */
  readonly kind: "invalid" | "missing" | "replaced" | "unavailable";

  constructor(kind: RecordsError["kind"], message: string) {
    super(message);
    this.kind = kind;
  }
}
