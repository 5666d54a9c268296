// The end of a topology: records become bytes again and leave for their topics.

import type { Processor } from "../processor.ts";
import type { StreamRecord } from "../record.ts";
import type { RepartitionTopic, SinkNode } from "../topology/nodes.ts";
import type { TaskSurroundings } from "./surroundings.ts";

export class SinkProcessor implements Processor {
  readonly #node: SinkNode;
  readonly #surroundings: TaskSurroundings;
  /** With the application's id in front if it is one of its own. */
  readonly #topic: string | undefined;

  constructor(
    node: SinkNode,
    ownTopics: ReadonlyMap<string, RepartitionTopic>,
    surroundings: TaskSurroundings,
  ) {
    this.#node = node;
    this.#surroundings = surroundings;
    const { topic } = node;
    if (typeof topic !== "string") return;
    this.#topic = ownTopics.has(topic) ? `${surroundings.applicationId}-${topic}` : topic;
  }

  process(record: StreamRecord): void {
    const { key: keySerde, value: valueSerde, partitionOf, topic: topicOf } = this.#node;
    const { collector } = this.#surroundings;
    const topic = this.#topic ?? (typeof topicOf === "string" ? topicOf : topicOf(record));
    const { key, value, timestamp, headers } = record;
    const bytes = key === null ? null : keySerde.serialize(key);
    const partitionBytes = key === null ? undefined : keySerde.partitionBytes?.(key);
    const outgoing = {
      topic,
      key: bytes,
      value: value === null ? null : valueSerde.serialize(value),
      timestamp,
      headers,
      ...(partitionBytes && { partitionBytes }),
    };
    const partitions = partitionOf?.(record, topic, collector.partitionCount(topic));
    if (partitions === undefined) return collector.send(outgoing);
    for (const partition of typeof partitions === "number" ? [partitions] : partitions) {
      collector.send({ ...outgoing, partition });
    }
  }
}
