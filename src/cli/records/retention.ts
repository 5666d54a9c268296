// Protects old records that are written to a topic again. Retention uses their timestamps, so
// brokers would otherwise delete a restored backup at their next check.

import { unitsMs } from "../../../protocol/src/base/time-units.ts";
import { alterConfigs, describeConfigs } from "../../../clients/node/src/admin/configs.ts";
import type { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import { ClientError } from "../../../clients/node/src/client-error.ts";
import { CommandError, withAdvice } from "../frame/errors.ts";
import { spanText } from "../../reports/text.ts";

export const RETENTION_KEY = "retention.ms";
const keys = [RETENTION_KEY, "cleanup.policy", "message.timestamp.type"];

/** Returns the age in milliseconds at which the topic deletes records, or Infinity. */
export async function retentionOf(requests: AdminRequests, topic: string): Promise<number> {
  const [described] = await describeConfigs(requests, [{ type: "topic", name: topic, keys }]);
  if (described?.error) throw described.error;
  const values = new Map(described?.configs.map(({ name, value }) => [name, value ?? ""]));
  const deletes = values.get("cleanup.policy")?.includes("delete") === true;
  const isStamped = values.get("message.timestamp.type") === "LogAppendTime";
  const retentionMs = Number(values.get(RETENTION_KEY) ?? -1);
  return deletes && !isStamped && retentionMs >= 0 ? retentionMs : Infinity;
}

/** Younger records aren't worth an extra request. */
const SUSPICIOUS_MS = unitsMs.m;

/** Returns a warning if retention will delete records, the oldest of which is from `oldestMs`. */
export async function deletionWarning(
  requests: AdminRequests,
  topic: string,
  oldestMs: number,
): Promise<string | undefined> {
  const ageMs = requests.cluster.ports.clock.wallMs() - oldestMs;
  // -1 means no timestamp.
  if (oldestMs < 0 || ageMs < SUSPICIOUS_MS) return undefined;
  try {
    const retentionMs = await retentionOf(requests, topic);
    if (ageMs < retentionMs) return undefined;
    const why = `some records are older than the topic's retention of ${spanText(retentionMs)}`;
    return `${why} and will be deleted; to keep them, run 'gofka topics alter ${topic} --set ${RETENTION_KEY}=-1'`;
  } catch (error) {
    // The records are already written, and many producers aren't allowed to read topic settings.
    if (error instanceof ClientError) return undefined;
    throw error;
  }
}

/** Returns the age of the oldest record in milliseconds, or 0 if none has a timestamp. */
export function ageOf(records: readonly { readonly timestamp: number }[], nowMs: number): number {
  const ages = records.map(({ timestamp }) => (timestamp < 0 ? 0 : nowMs - timestamp));
  return ages.reduce((max, ageMs) => Math.max(max, ageMs), 0);
}

/** Raises a new topic's retention before writing records that it would delete. */
export class Retention {
  private readonly requests: AdminRequests;
  private readonly topic: string;
  private readonly ownMs: number;
  private readonly isFixed: boolean;
  private raisedMs: number;
  private ageMs = 0;

  /** `isFixed` means that the user chose the retention, so it is never raised. */
  constructor(requests: AdminRequests, topic: string, retentionMs: number, isFixed: boolean) {
    this.requests = requests;
    this.topic = topic;
    this.ownMs = retentionMs;
    this.raisedMs = retentionMs;
    this.isFixed = isFixed;
  }

  /** Raises the retention so the oldest record is kept as long as a new one would have been. */
  async makeRoomFor(records: readonly { readonly timestamp: number }[]): Promise<void> {
    const ageMs = ageOf(records, this.requests.cluster.ports.clock.wallMs());
    this.ageMs = Math.max(this.ageMs, ageMs);
    if (ageMs < this.raisedMs || this.isFixed) return;
    // Round up to whole days, so a slightly older record needs no further change.
    this.raisedMs = Math.ceil((ageMs + this.ownMs) / unitsMs.d) * unitsMs.d;
    const configs = [
      { name: RETENTION_KEY, value: String(this.raisedMs), operation: "set" },
    ] as const;
    const { requests, topic } = this;
    const [changed] = await alterConfigs(requests, [{ type: "topic", name: topic, configs }]);
    if (!changed?.error) return;
    throw new CommandError(
      withAdvice(
        `${this.why}, and its retention can't be raised: ${changed.error.message}`,
        `run 'gofka topics delete ${topic}' and try again with --config ${RETENTION_KEY}=${this.raisedMs}`,
      ),
    );
  }

  /** Message for the user, or undefined if no record exceeded the original retention. */
  get report(): string | undefined {
    if (this.ageMs < this.ownMs) return undefined;
    const { topic, ownMs } = this;
    if (this.isFixed) {
      const again = `run 'gofka topics delete ${topic}' and try again with --config ${RETENTION_KEY}=-1`;
      return `${this.why}, and will be deleted; to keep them, ${again}`;
    }
    const raised = `it now keeps records for ${spanText(this.raisedMs)}`;
    return `${this.why}, so ${raised}; to delete them, run 'gofka topics alter ${topic} --set ${RETENTION_KEY}=${ownMs}'`;
  }

  private get why(): string {
    return `${this.topic} has records that are older than its retention of ${spanText(this.ownMs)}`;
  }
}
