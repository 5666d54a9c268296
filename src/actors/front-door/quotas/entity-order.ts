// The order of an entity's parts in responses. Kafka's hash map puts `client-id` before `user`, and clients that
// compare the lists depend on it.

export function inKafkasOrder<Part extends { readonly entityType: string }>(
  parts: readonly Part[],
): Part[] {
  const rank = ({ entityType }: Part): number => (entityType === "user" ? 1 : 0);
  return parts.toSorted((a, b) => rank(a) - rank(b));
}
