// `gofka compat TOOL ...`: emulates the flags and output of Kafka's own tools for existing scripts.

import type { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import type { KafkaOptions } from "../../../clients/node/src/api/kafka-options.ts";
import { kafkaOptionsFrom } from "../../../clients/node/src/client-properties.ts";
import { ClientError } from "../../../clients/node/src/client-error.ts";
import { connectWith } from "../frame/connect.ts";
import { CommandError, ExitCode, usageError } from "../frame/errors.ts";
import type { Terminal } from "../frame/terminal.ts";
import { outliveLostOutput, processTerminal } from "../frame/terminal.ts";
import { readProperties } from "../frame/text-files.ts";
import { visibleLines } from "../frame/text.ts";
import { tokensFrom } from "../../../protocol/src/adapters/oauth-tokens.ts";
import { wantsHelp } from "../options.ts";
import type { JavaOptions, JavaSpec, Tool } from "./tool.ts";
import { readJavaOptions, sentenceOf } from "./tool.ts";

const tools: Readonly<Record<string, () => Promise<{ readonly tool: Tool }>>> = {
  "kafka-topics": () => import("./kafka-topics.ts"),
  "kafka-consumer-groups": () => import("./kafka-consumer-groups.ts"),
  "kafka-console-producer": () => import("./kafka-console-producer.ts"),
  "kafka-console-consumer": () => import("./kafka-console-consumer.ts"),
};

const usage = `Usage: gofka compat TOOL [options]

Run a drop-in replacement for one of Kafka's tools, without a JVM.

Tools: ${Object.keys(tools).join(", ")}

In a script: alias kafka-topics.sh="gofka compat kafka-topics"
Run 'gofka compat TOOL --help' for the supported options.
`;

const connection: JavaSpec = { "bootstrap-server": "value", "command-config": "value" };
/** Option names that the tools use for a properties file and for a single property. */
const files = ["command-config", "consumer.config", "producer.config"];
const singles = ["command-property", "consumer-property", "producer-property"];

export async function runCompat(
  words: readonly string[],
  terminal: Terminal = processTerminal,
): Promise<number> {
  const [name = "--help", ...rest] = words;
  if (name === "--help" || name === "-h" || name === "help") {
    terminal.write(usage);
    return ExitCode.OK;
  }
  const load = Object.hasOwn(tools, name.replace(/\.sh$/, ""))
    ? tools[name.replace(/\.sh$/, "")]
    : undefined;
  if (load === undefined) {
    terminal.writeError(
      `gofka: unknown tool "${visibleLines(name)}"; available tools: ${Object.keys(tools).join(", ")}\n`,
    );
    return ExitCode.USAGE;
  }
  const { tool } = await load();
  const spec = { ...connection, ...tool.options };
  if (wantsHelp(rest)) {
    terminal.write(pageOf(name, spec));
    return ExitCode.OK;
  }
  if (terminal === processTerminal) outliveLostOutput({ changes: tool.isEndless !== true });
  let requests: AdminRequests | undefined;
  try {
    const options = readJavaOptions(rest, spec);
    const properties = propertiesOf(options);
    requests = await connectWith(connectionOf(options, properties));
    return (await tool.run({ options, properties, requests, terminal })) ?? ExitCode.OK;
  } catch (error) {
    if (!(error instanceof CommandError) && !(error instanceof ClientError)) throw error;
    const reason = error instanceof ClientError ? sentenceOf(error) : error.message;
    if (tool.formatError === undefined) terminal.writeError(`${visibleLines(reason)}\n`);
    else terminal.write(`${visibleLines(tool.formatError(reason))}\n`);
    return tool.failsWith ?? ExitCode.FAILED;
  } finally {
    requests?.cluster.close();
  }
}

function pageOf(tool: string, spec: JavaSpec): string {
  const values = { value: " VALUE", maybe: " [VALUE]", flag: "" };
  const lines = Object.entries(spec).map(([name, kind]) => `  --${name}${values[kind]}\n`);
  return `Usage: gofka compat ${tool} [options]\n\nSupported options, which work as in Kafka's tool:\n\n${lines.join("")}`;
}

type Properties = Readonly<Record<string, string>>;

function propertiesOf(options: JavaOptions): Properties {
  const read = files.flatMap((name) => options.all(name)).map(readProperties);
  return Object.assign({}, ...read, ...singles.map((name) => options.pairs(name))) as Properties;
}

function connectionOf(options: JavaOptions, properties: Properties): KafkaOptions {
  const brokers = options.text("bootstrap-server");
  if (brokers === undefined) throw usageError('Missing required argument "[bootstrap-server]"');
  const own = { clientId: "gofka-compat", retry: { retries: 0 } };
  try {
    return { ...own, ...kafkaOptionsFrom(properties, { brokers }, tokensFrom) };
  } catch (error) {
    throw usageError((error as Error).message);
  }
}
