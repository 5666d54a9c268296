// Runs Offsets.java against Kafka 4.3.1 and saves the coordinator's log as offsets.bin. Requires
// Java.
//
//   node test/actors/group/kafka/record.ts

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { classPath, startKafka } from "../../../../bench/peer/kafka.ts";
import { must } from "../../../foreign/harness.ts";

const here = import.meta.dirname;
const settings = { "offsets.topic.num.partitions": "1" };
const kafka = await startKafka({ settings });
await must("java", ["-cp", classPath(), join(here, "Offsets.java"), kafka.bootstrap]);
await kafka.kill();
const log = readFileSync(
  join(kafka.dataDirectory, "__consumer_offsets-0", `${"0".repeat(20)}.log`),
);
writeFileSync(join(here, "offsets.bin"), log);
console.log(`${log.length} bytes`);
