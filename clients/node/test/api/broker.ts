// The broker for the client's tests: an in-process node, or the address in `GOFKA_TEST_BROKER`.
// test/foreign/own-client.ts sets that to run the tests against Apache Kafka.

import { Gofka } from "../../../../src/library/index.ts";

export type TestedBroker = { readonly bootstrapServers: string; stop(): Promise<void> };

export async function testedBroker(): Promise<TestedBroker> {
  const named = process.env["GOFKA_TEST_BROKER"];
  if (named !== undefined) return { bootstrapServers: named, stop: async () => {} };
  return await Gofka.start({ config: { "auto.create.topics.enable": false } });
}
