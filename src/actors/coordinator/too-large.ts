// The words for a coordinator's record that exceeds `max.message.bytes` of its topic. Kafka answers
// UNKNOWN_SERVER_ERROR then, so the code alone doesn't help anyone.

export function tooLargeFor(topic: string): string {
  const raise = `gofka topics alter ${topic} --set max.message.bytes=BYTES`;
  return `the record is larger than max.message.bytes; raise the limit with: ${raise}`;
}
