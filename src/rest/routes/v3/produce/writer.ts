// Writes messages to one topic, with a producer that all requests of a caller share.

import type {
  KafkaProducer,
  Message,
  RecordMetadata,
} from "../../../../../clients/node/src/index.ts";
import type { Caller } from "../../../caller.ts";
import { Catalog } from "../../../catalog/catalog.ts";
import type { ApiError } from "../../../errors.ts";
import { failureOf } from "../../../errors.ts";

/** Holds the largest request, even while the topic is being looked up. */
const BUFFER_BYTES = 48 * 1024 * 1024;
const CLOSE_WITHIN_MS = 1_000;

class SharedProducer {
  readonly producer: KafkaProducer;

  constructor({ kafka }: Caller) {
    this.producer = kafka.producer({ bufferMemory: BUFFER_BYTES });
  }

  close(): Promise<void> {
    return this.producer.disconnect({ timeout: CLOSE_WITHIN_MS });
  }
}

/**
 * Returns errors as values, because each record has its own. As with Confluent, brokers create a
 * missing topic if `auto.create.topics.enable` is set.
 */
export function writerTo(
  caller: Caller,
  topic: string,
): (message: Message) => Promise<RecordMetadata | ApiError> {
  const { producer } = caller.state(SharedProducer);
  const catalog = caller.state(Catalog);
  if (!catalog.topics.known.values.has(topic)) catalog.topicChanged(topic);
  return (message) =>
    producer.send({ topic, messages: [message] }).then(([placed]) => placed!, failureOf);
}
