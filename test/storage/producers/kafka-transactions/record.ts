// Makes Kafka 4.3.1 write a log with committed, aborted and open transactions. Saves its files, and
// what a `read_committed` consumer gets, to log.json.gz.
//
//   node test/storage/producers/kafka-transactions/record.ts [SEED] [STEPS] [FILE]
//
// Requires Java and the Maven artifacts.

import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { classPath, startKafka } from "../../../../bench/peer/kafka.ts";

const here = import.meta.dirname;
const [seed = "1", steps = "120", file = join(here, "log.json.gz")] = process.argv.slice(2);

const kafka = await startKafka();
const address = `127.0.0.1:${kafka.port}`;
const program = join(here, "Transactions.java");
const quiet = "-Dorg.slf4j.simpleLogger.defaultLogLevel=error";
const words = [quiet, "-cp", classPath(), program, address, seed, steps];
const { stdout, stderr, status } = spawnSync("java", words, { encoding: "utf8" });
await kafka.stop();
if (status !== 0) throw new Error(stderr);

const [end, ...committed] = stdout.trim().split("\n");
const directory = join(kafka.dataDirectory, "log-0");
const files = readdirSync(directory).map((name) => [
  name,
  readFileSync(join(directory, name)).toString("base64"),
]);
const recorded = { lastStableOffset: Number(end!.split(" ")[1]), committed };
writeFileSync(file, gzipSync(JSON.stringify({ ...recorded, files: Object.fromEntries(files) })));
console.log(`${files.length} files, ${committed.length} committed records`);
