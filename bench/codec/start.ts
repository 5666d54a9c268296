// Measures the startup cost of the message declarations: evaluating them, and compiling codecs on
// first use. Prints CPU milliseconds as JSON.
//
//   node bench/codec/start.ts

import { loadedMs } from "./start-mark.ts";
import { apis } from "../../protocol/src/kafka/api-keys.ts";
import { messagesByName } from "../../protocol/src/kafka/registry.ts";
import { cpuMs } from "./cpu.ts";

export type Started = {
  readonly declareMs: number;
  readonly clientMs: number;
  readonly allMs: number;
  readonly codecs: { readonly client: number; readonly all: number };
};

/** The APIs that a producer and a group consumer use. A node compiles both directions. */
const clientApis = [
  "ApiVersions",
  "Metadata",
  "InitProducerId",
  "Produce",
  "FindCoordinator",
  "JoinGroup",
  "SyncGroup",
  "Heartbeat",
  "OffsetFetch",
  "OffsetCommit",
  "ListOffsets",
  "Fetch",
];

function compileClients(): number {
  const used = apis.filter(({ name }) => clientApis.includes(name));
  const messages = used.flatMap(({ request, response }) => [request, response]);
  for (const message of messages) message.at(message.versions[1]);
  return messages.length;
}

function compileAll(): number {
  let count = 0;
  for (const message of messagesByName.values()) {
    const [min, max] = message.versions;
    for (let version = min; version <= max; version++, count++) message.at(version);
  }
  return count;
}

const declaredMs = cpuMs();
const client = compileClients();
const clientMs = cpuMs();
const all = compileAll();
const started: Started = {
  declareMs: declaredMs - loadedMs,
  clientMs: clientMs - declaredMs,
  allMs: cpuMs() - declaredMs,
  codecs: { client, all },
};
console.log(JSON.stringify(started));
