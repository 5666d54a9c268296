// Connects to the cluster named by `--bootstrap-server`, `--command-config` or a profile.

import { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import { settingsOf } from "../../../clients/node/src/api/client-settings.ts";
import type { KafkaOptions } from "../../../clients/node/src/api/kafka-options.ts";
import { Session } from "../../../clients/node/src/api/session.ts";
import { ClientError } from "../../../clients/node/src/client-error.ts";
import { tcpSockets } from "../../net/sockets.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";
import { realRandom } from "../../../protocol/src/adapters/random.ts";
import { chosenProfile } from "../profiles/choice.ts";
import type { Profile, Properties } from "../profiles/profile.ts";
import { CommandError, ExitCode, usageError } from "./errors.ts";
import type { Args } from "./given.ts";
import { readProperties } from "./text-files.ts";

const DEFAULT_SERVER = "127.0.0.1:9092";
/** Kept short, because a person is waiting. */
const CONNECT_WITHIN_MS = 10_000;

/** Builds client options, as `new Kafka()` accepts them, from the command line. */
export async function kafkaOptionsOf(
  args: Args,
  profile: Profile | undefined = chosenProfile(args),
): Promise<KafkaOptions> {
  const timeoutMs = args.durationMs("--timeout") ?? 30_000;
  const own = {
    clientId: "gofka",
    requestTimeout: timeoutMs,
    connectionTimeout: Math.min(timeoutMs, CONNECT_WITHIN_MS),
    // Fail fast. Scripts use `cluster wait` for a cluster that is still starting.
    retry: { retries: 0 },
  };
  const servers = args.text("--bootstrap-server");
  if (profile !== undefined) {
    const brokers = args.isTyped("--bootstrap-server") ? servers : profile.brokers;
    return { ...own, ...(await optionsIn(profile.file, profile.properties, brokers)) };
  }
  const file = args.text("--command-config");
  if (file === undefined) return { ...own, brokers: servers ?? DEFAULT_SERVER };
  const properties = readProperties(file);
  // Brokers in an explicitly named file override GOFKA_BOOTSTRAP_SERVER.
  const isWeaker = args.isTyped("--command-config") && !args.isTyped("--bootstrap-server");
  const brokers = isWeaker ? (properties["bootstrap.servers"] ?? servers) : servers;
  return { ...own, ...(await optionsIn(file, properties, brokers)) };
}

/** Converts client properties to options. `where` names their source in errors. */
export async function optionsIn(
  where: string,
  properties: Properties,
  brokers: string | undefined,
): Promise<KafkaOptions> {
  const { kafkaOptionsFrom } = await import("../../../clients/node/src/client-properties.ts");
  const { tokensFrom } = await import("../../../protocol/src/adapters/oauth-tokens.ts");
  const named = brokers === undefined ? {} : { brokers };
  return understood(where, () => kafkaOptionsFrom(properties, named, tokensFrom));
}

/** The client reports invalid options with a `TypeError`. Turns that into a usage error. */
export function understood<T>(where: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof TypeError) throw usageError(`${where}: ${error.message}`);
    throw error;
  }
}

export async function connect(args: Args): Promise<AdminRequests> {
  return await connectWith(await kafkaOptionsOf(args));
}

export async function connectWith(options: KafkaOptions): Promise<AdminRequests> {
  const ports = { sockets: tcpSockets, clock: realClock, random: realRandom };
  const settings = understood("--bootstrap-server", () => settingsOf(options, ports));
  const session = new Session(settings, { allowAutoTopicCreation: false });
  try {
    const cluster = await session.open();
    return new AdminRequests(cluster, { timeoutMs: settings.requestTimeoutMs });
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    throw new CommandError(inOptions(error.message), ExitCode.NO_CLUSTER);
  }
}

/**
 * The client's messages name options of `new Kafka()`. These are their command-line equivalents.
 */
const names: readonly (readonly [RegExp, string])[] = [
  [/^\w+: /, ""],
  [/check the address$/, "check --bootstrap-server"],
  [
    /it may require TLS \(ssl: true\)/,
    "it may require TLS (security.protocol=SSL in --command-config)",
  ],
  [/or authentication \(sasl\)/, "or authentication (SASL_SSL, SASL_PLAINTEXT)"],
  [/: set ssl$/, ": set security.protocol=SSL in the --command-config file"],
  [
    /: Client network socket disconnected.*$/,
    ": the port may not use TLS (try security.protocol=PLAINTEXT or SASL_PLAINTEXT)",
  ],
  [/remove the ssl option/, "set security.protocol=PLAINTEXT or SASL_PLAINTEXT"],
];

export function inOptions(sentence: string): string {
  return names.reduce((text, [option, word]) => text.replace(option, word), sentence);
}
