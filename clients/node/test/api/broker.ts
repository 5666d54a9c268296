// The broker that the client's tests talk to: a node in this process, or whatever `GOFKA_TEST_BROKER` names, as
// test/foreign/own-client.ts does with real Kafka.

import { Gofka } from "../../../../src/library/index.ts";

export type TestedBroker = { readonly bootstrapServers: string; stop(): Promise<void> };

export async function testedBroker(): Promise<TestedBroker> {
  const named = process.env["GOFKA_TEST_BROKER"];
  if (named !== undefined) return { bootstrapServers: named, stop: async () => {} };
  return await Gofka.start({ config: { "auto.create.topics.enable": false } });
}
