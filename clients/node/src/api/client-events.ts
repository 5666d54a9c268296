// What `producer.on` and `admin.on` tell, under the names that kafkajs has for it.

import type { RequestReport } from "../connection.ts";

type Nothing = Readonly<Record<string, never>>;

export const producerEvents = {
  CONNECT: "producer.connect",
  DISCONNECT: "producer.disconnect",
  REQUEST: "producer.network.request",
  REQUEST_TIMEOUT: "producer.network.request_timeout",
} as const;

export type ProducerEvents = {
  "producer.connect": Nothing;
  "producer.disconnect": Nothing;
  /** A broker has answered. */
  "producer.network.request": RequestReport;
  "producer.network.request_timeout": RequestReport;
};

export const adminEvents = {
  CONNECT: "admin.connect",
  DISCONNECT: "admin.disconnect",
  REQUEST: "admin.network.request",
  REQUEST_TIMEOUT: "admin.network.request_timeout",
} as const;

export type AdminEvents = {
  "admin.connect": Nothing;
  "admin.disconnect": Nothing;
  /** A broker has answered. */
  "admin.network.request": RequestReport;
  "admin.network.request_timeout": RequestReport;
};
