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
  description: "diagnose why clients can't connect to a cluster",
  gives: {
    address: "address that was tried",
    broker: "broker that advertises the address; null for a bootstrap address",
    reached: "whether a broker of this cluster responded",
    found: "result of the attempt",
    next: { description: "suggested fix, if one is needed", isRare: true },
  },
  details: `Clients connect to a bootstrap address first, then to the addresses that the brokers advertise.
If those are unreachable, clients connect and then hang. This command tries all of them.`,
  examples: ["doctor", "doctor --bootstrap-server kafka.example:9092"],
  async run({ args, show, progress }) {
    const options = await kafkaOptionsOf(args);
    const named = addressesOf(options.brokers as string).map(bootstrapAddress);
    progress(`connecting to ${named.join()}`);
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
  const found = isReached ? "connected" : requests.message;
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
      progress(`connecting to broker ${nodeId} at ${announced}`);
      const tried = await attempt(options, announced);
      try {
        return await diagnose(tried, { nodeId, cluster, reachedBy: address });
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

async function diagnose(
  { address, requests }: Attempt,
  { nodeId, cluster, reachedBy }: AdvertisedBroker,
): Promise<Finding> {
  const finding = { address, broker: nodeId, reached: true, next: null };
  const isOnly = cluster.brokers.length === 1;
  const next = isOnly
    ? `on broker ${nodeId}: advertised.listeners=PLAINTEXT://${reachedBy}`
    : `start broker ${nodeId}; if it is running, set advertised.listeners=PLAINTEXT://HOST:PORT to an address that clients can reach`;
  if (requests instanceof CommandError) {
    const found = `advertised address failed: ${requests.message}`;
    return { ...finding, reached: false, found, next };
  }
  const { clusterId } = await requests.metadata([]);
  if (clusterId !== cluster.clusterId) {
    const found = `advertised address belongs to another cluster: ${clusterId}`;
    return { ...finding, reached: false, found, next };
  }
  return { ...finding, found: "connected to the advertised address" };
}
