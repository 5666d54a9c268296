// Traffic per topic and in total: Kafka's `BrokerTopicMetrics`.

import type { TopicCounts } from "../../actors/front-door/counters/reading.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Facts } from "../facts.ts";
import type { Metric } from "../metric.ts";
import { counter } from "../metric.ts";
import { errorsOfProduce } from "./requests.ts";

/** Declares one series per topic, plus an unlabeled total. */
const byTopic = (name: string, of: keyof TopicCounts, help: string): Metric =>
  counter(`kafka_server_brokertopicmetrics_${name}_total`, help, (facts, put) => {
    put("", facts.memory.topicCounts.sum?.[of] ?? 0);
    for (const [topic, counts] of facts.topics) put(topic, counts[of]);
  });

const together = (name: string, help: string, of: (facts: Facts) => number): Metric =>
  counter(`kafka_server_brokertopicmetrics_${name}_total`, help, (facts, put) =>
    put("", of(facts)),
  );

function bulkBytes({ workers }: Facts, of: "bytesIn" | "bytesOut"): number {
  return workers.reduce((sum, { report }) => sum + report.traffic.lanes.bulk[of], 0);
}

export const topicMetrics: readonly Metric[] = [
  byTopic("bytesin", "bytesIn", "Bytes of batches that clients have written."),
  byTopic("bytesout", "bytesOut", "Bytes of batches that clients have read."),
  byTopic("bytesrejected", "bytesRejected", "Bytes of batches that were too large."),
  byTopic("messagesin", "messagesIn", "Records that clients have written."),
  byTopic(
    "totalproducerequests",
    "produceRequests",
    "Produce requests, counted for each partition that they name.",
  ),
  byTopic(
    "totalfetchrequests",
    "fetchRequests",
    "Fetch requests, counted for each partition that they read.",
  ),
  byTopic(
    "failedproducerequests",
    "failedProduceRequests",
    "Produce requests that failed on the broker.",
  ),
  byTopic(
    "failedfetchrequests",
    "failedFetchRequests",
    "Fetch requests that failed on the broker.",
  ),
  together("invalidmessagecrcrecords", "Batches that failed their checksum.", ({ apis }) =>
    errorsOfProduce(apis, ErrorCode.CORRUPT_MESSAGE),
  ),
  together("replicationbytesin", "Bytes from leaders on other nodes.", (facts) =>
    bulkBytes(facts, "bytesIn"),
  ),
  together("replicationbytesout", "Bytes to followers on other nodes.", (facts) =>
    bulkBytes(facts, "bytesOut"),
  ),
];
