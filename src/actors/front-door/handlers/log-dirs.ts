// The DescribeLogDirs handler. Gets volume space from this worker's broker actor, and log sizes
// from the partitions.
//
// Versions:
// - v2: flexible
// - v3: top-level error
// - v4: volume space (KIP-827)
// - v5: cordoned directories; here, those whose disk is full or hanging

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

/** The requested partitions that have a replica on this node. Null topics means all. */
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
      // The response has no per-partition error, so a log that can't be described is omitted.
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
