// `gofka.flush.policy` defines what an acknowledgement guarantees. Kafka's `flush.messages` and
// `flush.ms` map onto it, so a topic configured for Kafka behaves the same.

import { assert } from "../../protocol/src/base/assert.ts";

/**
 * `intervalMs` acknowledges from the page cache and syncs at that interval. `auto` acts like `os`
 * while two or more replicas are in sync, and like `group` while the leader is alone.
 */
export type FlushPolicy = "os" | "auto" | "group" | "each" | { readonly intervalMs: number };

const automatic = "auto";
export const flushPolicyDefault = automatic;

export function flushPolicyProblem(text: string): string | undefined {
  if (/^(auto|os|group|each|interval:[1-9]\d{0,8})$/.test(text)) return undefined;
  return "String must be one of: auto, os, group, each, interval:MS";
}

/** The flush settings of one level, topic or broker. Unset keys are undefined. */
export type FlushKeys = {
  readonly policy: string | undefined;
  readonly messages: number | undefined;
  readonly ms: number | undefined;
};

/**
 * Returns the policy of the first level that sets one. Within a level, `gofka.flush.policy`
 * overrides Kafka's two keys. A sole replica has no peer to recover lost bytes from, so by default
 * its acks wait for the disk.
 */
export function resolveFlushPolicy(
  levels: readonly FlushKeys[],
  replicationFactor: number,
): FlushPolicy {
  for (const level of levels) {
    const chosen = policyOf(level);
    if (chosen !== undefined) return chosen;
  }
  return replicationFactor === 1 ? "group" : automatic;
}

function policyOf({ policy, messages, ms }: FlushKeys): FlushPolicy | undefined {
  if (policy !== undefined && policy !== automatic) {
    if (policy === "os" || policy === "group" || policy === "each") return policy;
    assert(policy.startsWith("interval:"), "the flush policy must be validated first");
    return { intervalMs: Number(policy.slice("interval:".length)) };
  }
  // Syncing every message is how Kafka makes acknowledged records durable. Group commit guarantees
  // the same.
  if (messages === 1 || ms === 0) return "group";
  if (ms !== undefined && ms < Number.MAX_SAFE_INTEGER) return { intervalMs: ms };
  if (messages !== undefined && messages < Number.MAX_SAFE_INTEGER) return "os";
  return undefined;
}
