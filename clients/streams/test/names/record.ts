// Records the names of all chains. Needs Java 17, Maven, and a checkout of 63d4abd:
//
//   node clients/streams/test/names/record.ts /path/to/that/version

import { execFileSync } from "node:child_process";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { classPath } from "../../../../bench/peer/kafka.ts";
import * as library from "../../src/index.ts";
import { chainsOf, topicsOf, topologyOf } from "./chains.ts";
import type { RecordedNames } from "./recorded.ts";
import { writeRecordedNames } from "./recorded.ts";

const checkout = process.argv[2];
if (checkout === undefined) throw new TypeError("pass the path of a checkout of 63d4abd");
const entry = pathToFileURL(resolve(checkout, "src/streams.ts"));
const releasedLibrary = (await import(entry.href)) as typeof library;

const chains = chainsOf(library);
const quiet = "-Dorg.slf4j.simpleLogger.defaultLogLevel=off";
const program = join(import.meta.dirname, "Names.java");
const lines = execFileSync("java", [quiet, "-cp", classPath("kafka-streams"), program], {
  input: chains.map((chain) => JSON.stringify(chain)).join("\n"),
  encoding: "utf8",
  maxBuffer: 2 ** 26,
}).split("\n");

writeRecordedNames(
  chains.map((chain, at) => {
    const kafka = JSON.parse(lines[at]!) as RecordedNames["kafka"];
    if (chain.steps.some(({ isMaterialized }) => isMaterialized)) return { chain, kafka };
    const topology = topologyOf(releasedLibrary, chain);
    const stores = [...topology.stores.keys()].sort();
    return { chain, kafka, released: { stores, topics: topicsOf(topology) } };
  }),
);
console.log(`${chains.length} chains recorded`);
