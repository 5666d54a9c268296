// Describes the brokers' log directories, and moves replicas between them.

import {
  AlterReplicaLogDirsRequest,
  AlterReplicaLogDirsResponse,
} from "../../../../protocol/src/kafka/messages/34-alter-replica-log-dirs.ts";
import {
  DescribeLogDirsRequest,
  DescribeLogDirsResponse,
} from "../../../../protocol/src/kafka/messages/35-describe-log-dirs.ts";
import { ClientError } from "../client-error.ts";
import { accept, errorIn } from "./answers.ts";
import type { ChangedPartition } from "./partitions.ts";
import { byTopic } from "./parts.ts";
import type { AdminRequests, TopicPartition } from "./requests.ts";
import { describeTopics } from "./topics.ts";

const describeApi = { request: DescribeLogDirsRequest, response: DescribeLogDirsResponse };
const alterApi = { request: AlterReplicaLogDirsRequest, response: AlterReplicaLogDirsResponse };

/** A partition replica in a log directory. */
export type ReplicaInDirectory = TopicPartition & {
  /** Size on disk in bytes. */
  readonly bytes: number;
  /** Number of offsets by which this copy lags, for example while it's being moved here. */
  readonly offsetLag: number;
  /** True for the destination copy of a move in progress. */
  readonly isFuture: boolean;
};

/** A log directory of a broker. */
export type LogDirectory = {
  /** Node id of the broker. */
  readonly nodeId: number;
  /** Directory path. Empty if the broker didn't respond. */
  readonly path: string;
  /** Size of the volume in bytes, or null if the broker doesn't report it. */
  readonly totalBytes: number | null;
  /** Free space on the volume in bytes, or null if the broker doesn't report it. */
  readonly usableBytes: number | null;
  /** True if the broker places no new partitions here. */
  readonly isCordoned: boolean;
  /** Replicas stored in the directory. */
  readonly replicas: readonly ReplicaInDirectory[];
  /** Error for this directory or broker, or null on success. */
  readonly error: ClientError | null;
};

/** A broker that doesn't respond gets one entry with the error. */
export async function describeLogDirs(
  requests: AdminRequests,
  { brokers = null, topics = null }: DirectoryFilter = {},
): Promise<LogDirectory[]> {
  const wanted = topics === null ? undefined : new Set(topics);
  const body = { topics: wanted === undefined ? null : await selectionOf(requests, [...wanted]) };
  const ask = async (nodeId: number) =>
    accept(await requests.broker(nodeId, describeApi, body, { mayRepeat: true }));
  const answers = await requests.everyBroker(async (nodeId) =>
    brokers === null || brokers.includes(nodeId) ? await ask(nodeId) : undefined,
  );
  return [...answers].flatMap(([nodeId, answer]) => {
    if (answer === undefined) return [];
    if (answer instanceof ClientError) return [{ ...silent, nodeId, error: answer }];
    return answer.results.map((result) => directoryOf(nodeId, result, wanted));
  });
}

/**
 * The request selects partitions by number. Returns null, which selects all, if a topic can't be
 * described: the caller may still be allowed to see its replicas.
 */
async function selectionOf(requests: AdminRequests, names: readonly string[]) {
  const topics = await describeTopics(requests, names);
  if (topics.some(({ error }) => error?.code === "TOPIC_AUTHORIZATION_FAILED")) return null;
  return topics.map(({ name: topic, partitions }) => ({
    topic,
    partitions: partitions.map(({ partition }) => partition),
  }));
}

/** Filter for `describeLogDirs`. */
export type DirectoryFilter = {
  /** Node ids to query. Default: all brokers. */
  readonly brokers?: readonly number[] | null;
  /** Topics whose replicas to list. Default: all topics. */
  readonly topics?: readonly string[] | null;
};

const silent = { path: "", totalBytes: null, usableBytes: null, isCordoned: false, replicas: [] };

function directoryOf(
  nodeId: number,
  result: DescribeLogDirsResponse["results"][number],
  wanted: ReadonlySet<string> | undefined,
): LogDirectory {
  const known = (bytes: number): number | null => (bytes < 0 ? null : bytes);
  const replicas = result.topics
    .filter(({ name }) => wanted?.has(name) !== false)
    .flatMap(({ name: topic, partitions }) =>
      partitions.map((each) => ({
        topic,
        partition: each.partitionIndex,
        bytes: each.partitionSize,
        offsetLag: each.offsetLag,
        isFuture: each.isFutureKey,
      })),
    );
  return {
    nodeId,
    path: result.logDir,
    totalBytes: known(result.totalBytes),
    usableBytes: known(result.usableBytes),
    isCordoned: result.isCordoned,
    replicas,
    error: errorIn(result, result.logDir),
  };
}

/** Moves a broker's replicas to its other log directories. */
export async function alterReplicaLogDirs(
  requests: AdminRequests,
  nodeId: number,
  moves: readonly (TopicPartition & { readonly path: string })[],
): Promise<ChangedPartition[]> {
  const paths = new Set(moves.map(({ path }) => path));
  const dirs = [...paths].map((path) => ({
    path,
    topics: [...byTopic(moves.filter((move) => move.path === path))].map(([name, some]) => ({
      name,
      partitions: some.map(({ partition }) => partition),
    })),
  }));
  const answer = await requests.broker(nodeId, alterApi, { dirs });
  return answer.results.flatMap(({ topicName: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, errorCode }) => ({
      ...{ topic, partition },
      error: errorIn({ errorCode }, `${topic}-${partition}`),
    })),
  );
}
