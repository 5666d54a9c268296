// Decodes the subscriptions and assignments of classic consumer groups. Each version extends the
// previous one, so a newer version is read up to the known fields. Some clients (kafka-go,
// @platformatic/kafka) omit the last fields of the version they declare; those get their defaults.

import { Reader, WireError } from "../../wire.ts";
import { ConsumerProtocolAssignment } from "./consumer-protocol-assignment.ts";
import { ConsumerProtocolSubscription } from "./consumer-protocol-subscription.ts";

export const CONSUMER_PROTOCOL_VERSION_MAX = 3;

/** Throws a `WireError` if the bytes end within a field or the version is negative. */
export function decodeSubscription(bytes: Uint8Array): ConsumerProtocolSubscription {
  const version = versionOf(bytes);
  const whole = decodeAt(version, bytes);
  if (!(whole instanceof WireError)) return whole.subscription;
  for (let earlier = version - 1; earlier >= 0; earlier--) {
    const begun = decodeAt(earlier, bytes);
    if (!(begun instanceof WireError) && begun.isAll) return begun.subscription;
  }
  throw whole;
}

/**
 * Decodes only the topics, using the version 0 layout and ignoring the version and any trailing
 * bytes (`ClassicGroup.computeSubscribedTopics`).
 */
export function decodeSubscribedTopics(bytes: Uint8Array): readonly string[] {
  const reader = new Reader(bytes);
  reader.int16();
  return ConsumerProtocolSubscription.at(0).decode(reader).topics;
}

/** A member that the leader omitted receives zero bytes, which decode as an empty assignment. */
export function decodeWholeAssignment(bytes: Uint8Array): ConsumerProtocolAssignment {
  if (bytes.byteLength === 0) return { assignedPartitions: [], userData: null };
  const version = versionOf(bytes);
  return ConsumerProtocolAssignment.at(version).decode(new Reader(bytes, 2));
}

export function decodeAssignment(
  bytes: Uint8Array,
): ConsumerProtocolAssignment["assignedPartitions"] {
  return decodeWholeAssignment(bytes).assignedPartitions;
}

function versionOf(bytes: Uint8Array): number {
  const version = new Reader(bytes).int16();
  if (version < 0) throw new WireError(`version ${version} is not supported`, 0);
  return Math.min(version, CONSUMER_PROTOCOL_VERSION_MAX);
}

function decodeAt(
  version: number,
  bytes: Uint8Array,
): { readonly subscription: ConsumerProtocolSubscription; readonly isAll: boolean } | WireError {
  const reader = new Reader(bytes, 2);
  try {
    const subscription = ConsumerProtocolSubscription.at(version).decode(reader);
    return { subscription, isAll: reader.remaining() === 0 };
  } catch (error) {
    if (error instanceof WireError) return error;
    throw error;
  }
}
