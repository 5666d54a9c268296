// `gofka doctor`: connects like a client, then tries every address that the brokers advertise.

import { bootstrapAddress } from "../../../protocol/src/base/bootstrap-address.ts";
import type { AdminRequests, Metadata } from "../../../clients/node/src/admin/requests.ts";
import { addressesOf } from "../../../clients/node/src/api/client-settings.ts";
import type { KafkaOptions } from "../../../clients/node/src/api/kafka-options.ts";
import { connectWith, kafkaOptionsOf } from "../frame/connect.ts";
import { CommandError, ExitCode } from "../frame/errors.ts";
import { verb } from "../frame/verb.ts";

type Finding = {
  readonly address: string;
  /** Null for a bootstrap address. */
  readonly broker: number | null;
  readonly reached: boolean;
  readonly found: string;
  readonly next: string | null;
};

type Attempt = { readonly address: string; readonly requests: AdminRequests | CommandError };

export const command = verb({
  description: "finds out why clients cannot reach a cluster, and which line to change",
  gives: {
    address: "where it tried to connect",
    broker: "which broker tells clients to come there; null: you have named it",
    reached: "whether a broker of this cluster answers",
    found: "what it found",
    next: { description: "what to change, where something has to be", isRare: true },
  },
  details:
    "A client connects to the address that it was given, and from then on to those that the brokers advertise. " +
    "Where those cannot be reached from here, clients connect and then hang.",
  examples: ["doctor", "doctor --bootstrap-server kafka.example:9092"],
  async run({ args, show, progress }) {
    const options = await kafkaOptionsOf(args);
    const named = addressesOf(options.brokers as string).map(bootstrapAddress);
    progress(`connects to ${named.join()}`);
    const tried = await Promise.all(named.map(async (address) => await attempt(options, address)));
    try {
      const first = tried.find(({ requests }) => !(requests instanceof CommandError));
      const findings = tried.map(findingOf);
      if (first !== undefined) {
        findings.push(...(await follow(options, first, progress)));
      }
      show(findings);
      if (first === undefined) return ExitCode.NO_CLUSTER;
      return findings.every(({ reached }) => reached) ? ExitCode.OK : ExitCode.UNHEALTHY;
    } finally {
      close(tried);
    }
  },
});

async function attempt(options: KafkaOptions, address: string): Promise<Attempt> {
  try {
    return { address, requests: await connectWith({ ...options, brokers: address }) };
  } catch (error) {
    if (error instanceof CommandError) return { address, requests: error };
    throw error;
  }
}

function close(tried: readonly Attempt[]): void {
  for (const { requests } of tried) {
    if (!(requests instanceof CommandError)) requests.cluster.close();
  }
}

function findingOf({ address, requests }: Attempt): Finding {
  const isReached = !(requests instanceof CommandError);
  const found = isReached ? "a broker answers" : requests.message;
  return { address, broker: null, reached: isReached, found, next: null };
}

/** Tries every advertised address from this machine. */
async function follow(
  options: KafkaOptions,
  { address, requests }: Attempt,
  progress: (what: string) => void,
): Promise<readonly Finding[]> {
  const cluster = await (requests as AdminRequests).metadata([]);
  const brokers = cluster.brokers.toSorted((a, b) => a.nodeId - b.nodeId);
  return await Promise.all(
    brokers.map(async ({ nodeId, host, port }) => {
      const announced = bootstrapAddress({ host, port });
      progress(`follows broker ${nodeId} to ${announced}`);
      const tried = await attempt(options, announced);
      try {
        return await judge(tried, { nodeId, cluster, reachedBy: address });
      } finally {
        close([tried]);
      }
    }),
  );
}

type AdvertisedBroker = {
  readonly nodeId: number;
  readonly cluster: Metadata;
  /** The bootstrap address that worked. */
  readonly reachedBy: string;
};

async function judge(
  { address, requests }: Attempt,
  { nodeId, cluster, reachedBy }: AdvertisedBroker,
): Promise<Finding> {
  const finding = { address, broker: nodeId, reached: true, next: null };
  const isOnly = cluster.brokers.length === 1;
  const next = isOnly
    ? `on broker ${nodeId}: advertised.listeners=PLAINTEXT://${reachedBy}`
    : `start broker ${nodeId}; if it runs, set there: advertised.listeners=PLAINTEXT://HOST:PORT, with the address at which clients reach it`;
  if (requests instanceof CommandError) {
    const found = `clients are sent here, and ${requests.message}`;
    return { ...finding, reached: false, found, next };
  }
  const { clusterId } = await requests.metadata([]);
  if (clusterId !== cluster.clusterId) {
    const found = `clients are sent here, and another cluster answers: ${clusterId}`;
    return { ...finding, reached: false, found, next };
  }
  return { ...finding, found: "clients are sent here, and a broker answers" };
}
