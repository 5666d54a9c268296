// Events of `producer.on` and `admin.on`. The names match kafkajs.

import type { RequestReport } from "../connection.ts";

type Nothing = Readonly<Record<string, never>>;

export const producerEvents = {
  CONNECT: "producer.connect",
  DISCONNECT: "producer.disconnect",
  REQUEST: "producer.network.request",
  REQUEST_TIMEOUT: "producer.network.request_timeout",
} as const;

/** Payloads of producer events, by event name. */
export type ProducerEvents = {
  /** `connect()` succeeded. */
  "producer.connect": Nothing;
  /** `disconnect()` finished. */
  "producer.disconnect": Nothing;
  /** A broker responded to a request. */
  "producer.network.request": RequestReport;
  /** A request timed out. */
  "producer.network.request_timeout": RequestReport;
};

export const adminEvents = {
  CONNECT: "admin.connect",
  DISCONNECT: "admin.disconnect",
  REQUEST: "admin.network.request",
  REQUEST_TIMEOUT: "admin.network.request_timeout",
} as const;

/** Payloads of admin client events, by event name. */
export type AdminEvents = {
  /** `connect()` succeeded. */
  "admin.connect": Nothing;
  /** `disconnect()` finished. */
  "admin.disconnect": Nothing;
  /** A broker responded to a request. */
  "admin.network.request": RequestReport;
  /** A request timed out. */
  "admin.network.request_timeout": RequestReport;
};
