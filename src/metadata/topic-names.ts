// Validation of topic names, and the names of internal topics.

const legalCharacters = /^[a-zA-Z0-9._-]+$/;
export const topicNameLengthMax = 249;

/** Holds committed offsets and group state. */
export const OFFSETS_TOPIC = "__consumer_offsets";
export const TRANSACTIONS_TOPIC = "__transaction_state";
export const SHARE_STATE_TOPIC = "__share_group_state";

/** Topics that the broker's own coordinators write. Clients see them flagged as internal. */
const internalTopics: ReadonlySet<string> = new Set([
  OFFSETS_TOPIC,
  TRANSACTIONS_TOPIC,
  SHARE_STATE_TOPIC,
]);

export function isInternalTopic(name: string): boolean {
  return internalTopics.has(name);
}

/** Validates a topic name. Returns an error in Kafka's wording (`Topic.validate`), or undefined. */
export function topicNameProblem(name: string): string | undefined {
  if (name.length === 0) return "Topic name is invalid: the empty string is not allowed";
  if (name === "." || name === "..") return `Topic name is invalid: '${name}' is not allowed`;
  if (name.length > topicNameLengthMax) {
    return `Topic name is invalid: the length of '${name}' is longer than the max allowed length ${topicNameLengthMax}`;
  }
  if (!legalCharacters.test(name)) {
    return (
      `Topic name is invalid: '${name}' contains one or more characters other than ASCII ` +
      "alphanumerics, '.', '_' and '-'"
    );
  }
  return undefined;
}

/**
 * Names that differ only in `.` and `_` would produce the same metric names, so the second one is
 * rejected (`Topic.unifyCollisionChars`). Two names collide if their unified forms are equal.
 */
export function unifiedTopicName(name: string): string {
  return name.replaceAll(".", "_");
}

export function mayCollide(name: string): boolean {
  return name.includes(".") || name.includes("_");
}
