// Readers and writers for the Kafka protocol's primitive types. All are big-endian. A "compact"
// length is an unsigned varint of the length plus one, with 0 for null (KIP-482).

export { DraftError, WireError } from "./wire/errors.ts";
export { Reader } from "./wire/reader.ts";
export { fitsString, Writer } from "./wire/writer.ts";
