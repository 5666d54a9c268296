// Tests the client files that `gofka secure` writes, unmodified. A node is secured and started from
// the command line, and each client uses its file to send and read back a record, or to list
// topics. @platformatic/kafka and franz-go don't read files, so they get the values from the
// librdkafka file.
//
//   node test/foreign/secured-clients.ts

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { KafkaConfig } from "kafkajs";
import { Kafka as Kafkajs, logLevel } from "kafkajs";
import { freePort } from "../../bench/broker.ts";
import { classPath } from "../../bench/peer/kafka.ts";
import type { KafkaOptions } from "../../clients/node/src/index.ts";
import { Kafka, kafkaOptionsFrom } from "../../clients/node/src/index.ts";
import { findPython } from "../../tools/python.ts";
import { Checks, must, scratch } from "./harness.ts";
import { franzGo } from "./logins/franz-go.ts";
import { platformatic, withKafka } from "./logins/javascript.ts";
import type { Login } from "./logins/login.ts";
import { inPython, pythonRoundTrip } from "./logins/python.ts";
import { rdkafkaRoundTrip } from "./logins/rdkafka.ts";

const TOPIC = "secured";
const main = join(import.meta.dirname, "../../src/main.ts");
const secrets = join(scratch, "secrets");
const port = await freePort();
const bootstrap = `localhost:${port}`;
await must(process.execPath, [main, "secure", "--dir", secrets, "--port", String(port)]);

const settings = join(secrets, "node-1/server.properties");
const words = ["start", settings, "--data-dir", join(scratch, "data")];
const node = spawn(process.execPath, [main, ...words], { stdio: ["ignore", "pipe", "inherit"] });
for await (const line of createInterface(node.stdout)) if (line.includes("ready at")) break;

const fileFor = (client: string): string => join(secrets, `client-${client}`);

async function makeTopic(): Promise<void> {
  await using admin = new Kafka(javaOptions()).admin();
  await admin.createTopics({ topics: [{ topic: TOPIC, numPartitions: 1 }] });
}

/** The Java file has no bootstrap.servers, because the tools take it as an argument. */
const javaOptions = (): KafkaOptions =>
  kafkaOptionsFrom(
    `${readFileSync(fileFor("java.properties"), "utf8")}\nbootstrap.servers=${bootstrap}`,
  );

function withKafkajs(): Promise<void> {
  const given = JSON.parse(readFileSync(fileFor("kafkajs.json"), "utf8")) as Partial<KafkaConfig>;
  const kafka = new Kafkajs({ brokers: [bootstrap], logLevel: logLevel.NOTHING, ...given });
  return withKafka(kafka, TOPIC);
}

function librdkafka(): Readonly<Record<string, string>> {
  const lines = readFileSync(fileFor("librdkafka.properties"), "utf8").trim().split("\n");
  return Object.fromEntries(lines.map((line) => line.split(/=(.*)/, 2) as [string, string]));
}

function login(): Login {
  const given = librdkafka();
  return {
    ...{ bootstrap, topic: TOPIC, token: "" },
    authority: given["ssl.ca.location"]!,
    mechanism: given["sasl.mechanisms"]!,
    user: given["sasl.username"]!,
    password: given["sasl.password"]!,
  };
}

async function withKcat(): Promise<void> {
  const common = ["-F", fileFor("librdkafka.properties"), "-b", bootstrap, "-t", TOPIC];
  await must("kcat", ["-P", ...common], { input: "kcat" });
  const read = await must("kcat", ["-C", "-e", "-q", "-o", "-1", ...common]);
  assert.equal(read.trim(), "kcat");
}

async function withJava(): Promise<void> {
  const connection = ["--bootstrap-server", bootstrap];
  const tool = ["-cp", classPath(), "org.apache.kafka.tools.TopicCommand", ...connection];
  const file = fileFor("java.properties");
  assert.match(await must("java", [...tool, "--command-config", file, "--list"]), /^secured$/m);
}

const python = findPython();
const withPython = (client: (typeof inPython)[number]) => (): Promise<void> => {
  const given = JSON.parse(readFileSync(fileFor("python.json"), "utf8")) as object;
  return pythonRoundTrip(client, TOPIC, { bootstrap_servers: bootstrap, ...given });
};

async function withExample(): Promise<void> {
  const client = join(import.meta.dirname, "../../clients/python");
  const environment = [
    `PYTHONPATH=${join(client, "src")}`,
    `GOFKA_BOOTSTRAP=${bootstrap}`,
    `GOFKA_SETTINGS=${fileFor("python.json")}`,
  ];
  const example = [python!, "-B", join(client, "examples/secured.py")];
  assert.match(await must("env", [...environment, ...example]), /^admin can log in$/m);
}

const checks = new Checks();
try {
  await makeTopic();
  await checks.check("kafkajs", withKafkajs);
  await checks.check("our TypeScript client", () => withKafka(new Kafka(javaOptions()), TOPIC));
  await checks.check("kcat", withKcat);
  await checks.check("node-rdkafka", () => rdkafkaRoundTrip(bootstrap, TOPIC, librdkafka(), ""));
  await checks.check("Java", withJava);
  await checks.check("@platformatic/kafka", () => platformatic(login()));
  await checks.check("franz-go", () => franzGo(login()));
  if (python !== undefined) await checks.check("the Python example", withExample);
  for (const client of inPython) await checks.check(`${client} in Python`, withPython(client));
} finally {
  node.kill("SIGTERM");
  await once(node, "exit");
}
checks.finish();
