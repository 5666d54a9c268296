// Picks a random first correlation ID for requests to other nodes. A reply to a dead process can
// reach its successor, which must not mistake it for the reply to one of its own requests.

/** Minimum distance between two different starting IDs. */
const APART = 2 ** 16;

export function firstCorrelationId({ uint32 }: { readonly uint32: () => number }): number {
  return uint32() * APART + 1;
}
