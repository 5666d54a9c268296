// DescribeLogDirs: v1-5. What lies in each data directory: the size of each partition, and the space on
// its volume. The volumes are asked of this worker's broker, the sizes of the partitions themselves.
//
// Version notes:
// - v2: flexible
// - v3: an error of the whole request
// - v4: space on the volume (KIP-827)
// - v5: whether the directory takes no more partitions: here, while its disk is full or hangs

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeLogDirsRequest,
  DescribeLogDirsResponse,
} from "../../../../protocol/src/kafka/messages/35-describe-log-dirs.ts";
import { ask, askAll, askEffect } from "../../../runtime/routine.ts";
import { onCluster } from "../../../security/authorizer.ts";
import { brokerRef } from "../../broker/messages.ts";
import { controllerRef } from "../../controller/messages.ts";
import type { PartitionProtocol } from "../../partition/messages.ts";
import { findReplica, mergedTopics } from "../ask-partition.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

type LogReply = PartitionProtocol["describeLog"]["reply"];
type TopicPartitions = { readonly name: string; readonly indexes: readonly number[] };

const CORDONED_FROM_VERSION = 5;

export const describeLogDirs = handler({
  request: DescribeLogDirsRequest,
  response: DescribeLogDirsResponse,
  versions: [1, 5],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("DESCRIBE"),
      refused: (errorCode) => ({ errorCode, results: [] }),
    }),
  ],

  *handle(context, request) {
    const { services, config } = context;
    const place = brokerRef(services.out.workerIndex);
    const asked = yield* ask(place, "describeLogDirectories", {}, config.requestTimeoutMs);
    if (!asked.ok) {
      return { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, results: [] };
    }
    const topicsIn = yield* describeTopics(context, wantedOf(context, request));
    const blocked =
      context.apiVersion >= CORDONED_FROM_VERSION
        ? yield* ask(controllerRef(), "blockedDirectories", {}, config.requestTimeoutMs)
        : undefined;
    const results = asked.value.directories.map((directory) => {
      const { path: logDir, failed, totalBytes, freeBytes: usableBytes } = directory;
      if (failed) return { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, logDir, topics: [] };
      const topics = topicsIn(logDir);
      const isCordoned = blocked?.ok === true && blocked.value.includes(logDir);
      return { errorCode: ErrorCode.NONE, logDir, topics, totalBytes, usableBytes, isCordoned };
    });
    return { errorCode: ErrorCode.NONE, results };
  },
});

/** Partitions with a replica here; null in the request means all of them. */
function wantedOf(context: RequestContext, { topics }: DescribeLogDirsRequest): TopicPartitions[] {
  const { image } = context;
  const isHere = (name: string) => (index: number) =>
    typeof findReplica(context, image.topicByName(name), index) !== "number";
  const named =
    topics === null
      ? image.topics().map(({ name, partitions }) => ({
          name,
          indexes: partitions.map(({ partitionId }) => partitionId),
        }))
      : mergedTopics(
          topics.map(({ topic, partitions }) => ({ name: topic, partitions })),
          (index) => index,
        ).map(({ name, partitions }) => ({ name, indexes: partitions }));
  return named
    .map(({ name, indexes }) => ({ name, indexes: indexes.filter(isHere(name)) }))
    .filter(({ indexes }) => indexes.length > 0);
}

function* describeTopics(context: RequestContext, wanted: readonly TopicPartitions[]) {
  const { image, services, config } = context;
  const questions = wanted.flatMap(({ name, indexes }) => {
    const topic = image.topicByName(name)!;
    return indexes.map((index) =>
      askEffect(services.refs.of(topic, index), "describeLog", {}, config.requestTimeoutMs),
    );
  });
  const answers = yield* askAll<LogReply>(questions);
  let place = 0;
  const described = wanted.map(({ name, indexes }) => ({
    name,
    partitions: indexes.flatMap((partitionIndex) => {
      const answer = answers[place++]!;
      // A log that cannot be described just now is left out; the response has no place for its error.
      if (!answer.ok || answer.value.errorCode !== ErrorCode.NONE) return [];
      const { logDirectory, sizeBytes: partitionSize, offsetLag } = answer.value;
      return [{ logDirectory, partitionIndex, partitionSize, offsetLag, isFutureKey: false }];
    }),
  }));
  return (logDir: string) =>
    described
      .map(({ name, partitions }) => ({
        name,
        partitions: partitions.filter(({ logDirectory }) => logDirectory === logDir),
      }))
      .filter(({ partitions }) => partitions.length > 0);
}
