// Record input and delivery promises for the promise wrappers.

import { describeError } from "../../../protocol/src/kafka/error-codes.ts";
import type { Clock } from "../../../protocol/src/ports.ts";
import { ClientError } from "./client-error.ts";
import type { DeliveryReport, OutgoingRecord } from "./producer-batch.ts";

export type RecordInput = {
  readonly key?: Uint8Array | string | null;
  readonly value: Uint8Array | string | null;
  readonly headers?: Readonly<Record<string, Uint8Array | string | null>>;
  readonly timestampMs?: number;
  /** Default: chosen by the key, or by sticky partitioning. */
  readonly partition?: number;
};

export type Sent = { readonly partition: number; readonly offset: number };

const utf8 = new TextEncoder();

export function recordOf(
  { key = null, value, headers = {}, timestampMs }: RecordInput,
  clock: Clock,
): OutgoingRecord {
  return {
    key: bytesOf(key),
    value: bytesOf(value),
    timestampMs: timestampMs ?? clock.wallMs(),
    headers: Object.entries(headers).map(([name, each]) => ({ key: name, value: bytesOf(each) })),
  };
}

function bytesOf(value: Uint8Array | string | null): Uint8Array | null {
  return typeof value === "string" ? utf8.encode(value) : value;
}

/** The caller may ignore the promise without causing an unhandled rejection. */
export function deliveryOf(
  topic: string,
  send: (delivered: (delivery: DeliveryReport, index: number) => void) => void,
): Promise<Sent> {
  const sent = new Promise<Sent>((resolve, reject) => {
    send((delivery, index) => {
      if (delivery.kind === "ok") resolve({ partition: index, offset: delivery.offset });
      else reject(new ClientError(delivery.kind, nameOf(delivery.code), topic));
    });
  });
  sent.catch(() => {});
  return sent;
}

/** Converts a numeric error code to its Kafka name. Other codes are returned unchanged. */
export function nameOf(code: string): string {
  return /^-?\d+$/.test(code) ? describeError(Number(code)).name : code;
}
