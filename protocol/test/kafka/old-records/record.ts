// Generates records.jsonl.gz: message sets in formats 0 and 1, as Kafka's own classes write and
// read them.
//
//   node protocol/test/kafka/old-records/record.ts
//
// Needs Java 17 and Maven.

import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { classPath } from "../../../../bench/peer/kafka.ts";

const here = import.meta.dirname;
const quiet = "-Dorg.slf4j.simpleLogger.defaultLogLevel=error";
const words = [quiet, "-cp", classPath(), join(here, "OldRecords.java")];
const { stdout, stderr, status } = spawnSync("java", words, { encoding: "utf8" });
if (status !== 0) throw new Error(stderr);
writeFileSync(join(here, "records.jsonl.gz"), gzipSync(stdout, { level: 9 }));
console.log(`${stdout.trimEnd().split("\n").length} message sets`);
