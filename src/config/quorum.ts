// Settings for the metadata quorum. `controller.quorum.voters` lists its nodes as `id@host:port`.
// If it's unset or names only this node, the node forms its own quorum, which others can join if it
// has a controller listener. A node can instead join an existing quorum through
// `controller.quorum.bootstrap.servers` (KIP-853), as a broker only or as a voter too.

import { bracketsAdvice } from "../../protocol/src/base/bootstrap-address.ts";
import { fnv1a32 } from "../../protocol/src/base/hash.ts";
import { uuidText } from "../../protocol/src/base/uuid.ts";
import type { QuorumTls } from "./tls-config.ts";
import type { ResolvedListeners } from "./listeners.ts";
import type { ConfigReader } from "./config-value.ts";

export type QuorumVoter = { readonly nodeId: number; readonly host: string; readonly port: number };

export type QuorumSettings = {
  /** The initial voters, sorted by id. They apply until the metadata log defines the voters. */
  readonly voters: readonly QuorumVoter[];
  /** Addresses for discovering the voters. Empty if `voters` is set. */
  readonly bootstrap: readonly Address[];
  /** The address on which this node listens for other nodes, or null for a single node. */
  readonly listen: Address | null;
  /** The address that other nodes use once this one is a voter, or null if they already know it. */
  readonly advertised: Address | null;
  /** Null if nodes don't authenticate each other. */
  readonly tls: QuorumTls | null;
  /** Whether this node asks to become a voter. */
  readonly joins: boolean;
  /** Whether `process.roles` includes `controller`. */
  readonly isController: boolean;
  /** The cluster id that the founding nodes must agree on. Null accepts any. */
  readonly clusterId: string | null;
  /** Whether the id was set explicitly. If so, a directory of another cluster is rejected. */
  readonly isNamed: boolean;
  /**
   * Whether this node may create a cluster. A joining node has to learn the cluster's id instead.
   */
  readonly begins: boolean;
};

export type ControllerListener = Pick<
  ResolvedListeners,
  "controller" | "advertisedController" | "controllerName" | "controllerTls"
>;

type Address = { readonly host: string; readonly port: number };

const VOTERS = "controller.quorum.voters";
const BOOTSTRAP = "controller.quorum.bootstrap.servers";
const AUTO_JOIN = "controller.quorum.auto.join.enable";
const VOTERS_MAX = 64;

/** Validates the quorum settings. Returns one line per problem. */
export function quorumProblems(reader: ConfigReader, nodeId: number): readonly string[] {
  const parsed = reader.list(VOTERS).map((text) => parseVoter(text));
  const problems = [
    ...parsed.filter((voter) => typeof voter === "string"),
    ...reader
      .list(BOOTSTRAP)
      .map((text) => parseAddress(text))
      .filter((address) => typeof address === "string"),
  ];
  const isController = reader.list("process.roles").includes("controller");
  if (reader.boolean(AUTO_JOIN) && !isController) {
    problems.push(
      `${AUTO_JOIN}: only controllers can become voters; add controller to process.roles`,
    );
  }
  const voters = parsed.filter((voter) => typeof voter !== "string");
  if (problems.length > 0 || voters.length === 0) return problems;
  if (voters.length > VOTERS_MAX) return [`${VOTERS}: there may be at most ${VOTERS_MAX} voters`];
  if (new Set(voters.map((voter) => voter.nodeId)).size < voters.length) {
    return [`${VOTERS}: each voter must have a different id`];
  }
  const isNamed = voters.some((voter) => voter.nodeId === nodeId);
  if (isNamed === isController) return [];
  if (!isNamed && reader.boolean(AUTO_JOIN)) return [];
  return [
    isNamed
      ? `${VOTERS} names node ${nodeId}, which isn't a controller: add controller to its process.roles`
      : `${VOTERS} does not name node ${nodeId}, which is a controller according to process.roles: ` +
        `add it there, remove controller from its roles, or set ${AUTO_JOIN}=true to join these voters`,
  ];
}

/** `name` is the setting or option to mention in the error message. */
export function parseAddress(text: string, name = BOOTSTRAP): Address | string {
  const match =
    /^(?:\[(?<v6>[0-9a-fA-F:.]+(?:%[\w.-]*)?)\]|(?<host>[^:\]]+)):(?<port>\d{1,5})$/.exec(text);
  const { v6, host, port } = match?.groups ?? {};
  if (match === null) return `${name}: ${text} is not of the form host:port${bracketsAdvice(text)}`;
  if (Number(port) === 0 || Number(port) > 65535) {
    return `${name}: ${port} in ${text} is not a valid port`;
  }
  return { host: v6 ?? host ?? "", port: Number(port) };
}

function parseVoter(text: string): QuorumVoter | string {
  const match =
    /^(?<id>\d{1,9})@(?:\[(?<v6>[0-9a-fA-F:.]+(?:%[\w.-]*)?)\]|(?<host>[^:\]]+)):(?<port>\d{1,5})$/.exec(
      text,
    );
  const { id, v6, host, port } = match?.groups ?? {};
  if (match === null)
    return `${VOTERS}: ${text} is not of the form id@host:port${bracketsAdvice(text)}`;
  if (Number(port) === 0 || Number(port) > 65535) {
    return `${VOTERS}: ${port} in ${text} is not a valid port`;
  }
  return { nodeId: Number(id), host: v6 ?? host ?? "", port: Number(port) };
}

/** Other nodes never connect to a node that doesn't vote. */
const NOWHERE: Address = { host: "127.0.0.1", port: 0 };

/** Expects validated values. */
export function quorumSettings(
  reader: ConfigReader,
  nodeId: number,
  { controller: listener, advertisedController: advertised }: ControllerListener,
  tls: QuorumTls | null,
): QuorumSettings {
  const parsed = reader.list(VOTERS).map((text) => parseVoter(text));
  const voters = parsed
    .filter((voter) => typeof voter !== "string")
    .sort((a, b) => a.nodeId - b.nodeId);
  const servers = reader.list(BOOTSTRAP).map((text) => parseAddress(text));
  const bootstrap = servers.filter((address) => typeof address !== "string");
  const named = reader.stringOrNull("gofka.cluster.id");
  const joins = reader.boolean(AUTO_JOIN);
  const isController = reader.list("process.roles").includes("controller");
  const common = { advertised, joins, isController, tls, isNamed: named !== null };
  const derived = voters.length > 1 ? clusterIdOf(voters) : null;
  const own = voters.find((voter) => voter.nodeId === nodeId);
  if (own !== undefined && voters.length > 1) {
    const { host, port } = own;
    const listen = listener ?? { host, port };
    return { ...common, voters, bootstrap: [], listen, clusterId: named ?? derived, begins: true };
  }
  const comesTo = voters.length > 0 ? own === undefined : joins || !isController;
  if (comesTo && voters.length + bootstrap.length > 0) {
    const clusterId = named ?? derived;
    const listen = listener ?? NOWHERE;
    const where = voters.length > 0 ? [] : bootstrap;
    return { ...common, voters, bootstrap: where, listen, clusterId, begins: clusterId !== null };
  }
  // Kafka's sample server.properties lists the node itself as its bootstrap server.
  const listen = isController ? listener : null;
  const { host, port } = (listen && advertised) ?? own ?? { host: "localhost", port: 0 };
  const alone = { nodeId, host, port };
  const rest = { ...common, bootstrap: [], listen, clusterId: named, begins: true };
  return { ...rest, voters: [alone], joins: false };
}

/** Derives the cluster id from the voters, so that they all agree on it without communicating. */
function clusterIdOf(voters: readonly QuorumVoter[]): string {
  const text = voters.map(({ nodeId, host, port }) => `${nodeId}@${host}:${port}`).join();
  const bytes = new Uint8Array(16);
  const view = new DataView(bytes.buffer);
  for (let word = 0; word < 4; word++) view.setUint32(4 * word, fnv1a32(`${word} ${text}`));
  return uuidText(bytes);
}

/** Whether this node is the only configured voter. */
export function isOnlyVoter({
  nodeId,
  quorum,
}: {
  nodeId: number;
  quorum: QuorumSettings;
}): boolean {
  return quorum.voters.length === 1 && quorum.voters[0]!.nodeId === nodeId;
}
