// The directories of brokers: what lies in them, and how much room is left.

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

const describeApi = { request: DescribeLogDirsRequest, response: DescribeLogDirsResponse };
const alterApi = { request: AlterReplicaLogDirsRequest, response: AlterReplicaLogDirsResponse };

export type ReplicaInDirectory = TopicPartition & {
  readonly bytes: number;
  /** How many records it is behind the one in use, while it is moved here. */
  readonly offsetLag: number;
  readonly isFuture: boolean;
};

export type LogDirectory = {
  readonly nodeId: number;
  /** Empty: the broker has not answered. */
  readonly path: string;
  /** Of the volume; null: not told. */
  readonly totalBytes: number | null;
  readonly usableBytes: number | null;
  /** The broker puts no new partitions here. */
  readonly isCordoned: boolean;
  readonly replicas: readonly ReplicaInDirectory[];
  readonly error: ClientError | null;
};

/** Null: of all brokers, and of all topics. One that does not answer has its error. */
export async function describeLogDirs(
  requests: AdminRequests,
  { brokers = null, topics = null }: DirectoryFilter = {},
): Promise<LogDirectory[]> {
  // All partitions of a topic cannot be asked for without their numbers, so all there are come.
  const wanted = topics === null ? undefined : new Set(topics);
  const body = { topics: topics?.length === 0 ? [] : null };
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

export type DirectoryFilter = {
  readonly brokers?: readonly number[] | null;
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

/** Moves replicas of one broker into another of its directories. */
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
