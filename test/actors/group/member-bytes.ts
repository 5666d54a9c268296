// Builders for the opaque bytes that group members send.

import { ConsumerProtocolSubscription } from "../../../protocol/src/kafka/records/consumer-protocol/consumer-protocol-subscription.ts";
import { Writer } from "../../../protocol/src/kafka/wire.ts";

const utf8 = new TextEncoder();

export function bytes(text: string): Uint8Array {
  return utf8.encode(text);
}

export function text(of: Uint8Array): string {
  return new TextDecoder().decode(of);
}

/** Encodes a consumer's subscription. */
export function subscription(...topics: readonly string[]): Uint8Array {
  const writer = new Writer();
  writer.int16(0);
  ConsumerProtocolSubscription.at(0).encode(writer, { topics, userData: null });
  return writer.finish();
}
