// Handles records that fail, in applications and in the test driver: either stop or skip them. In
// both cases they can go to a dead-letter topic, with the headers that Kafka Streams adds.

import type { Rule } from "../../../node/src/api/given-options.ts";
import type { RecordHeader } from "../processor.ts";
import { StreamsError } from "../streams-error.ts";
import type { Failure, OutgoingStreamRecord, TaskEnvironment } from "./environment.ts";

export type Verdict = "continue" | "fail";

export type ErrorOptions = {
  /**
   * Action when a record fails: `continue` skips it, and `fail` stops the application, which
   * retries the record on its next start. A function can decide for each record. Default: `fail`.
   */
  readonly onFailure?: Verdict | ((failure: Failure) => Verdict) | undefined;
  /**
   * Topic that receives the original bytes of each failed record, and of late records that `onLate`
   * sends there. Default: none.
   */
  readonly deadLetterTopic?: string | undefined;
};

/** Option rule that accepts one of these words or a function. */
export function aVerdict(...words: readonly unknown[]): Rule {
  return {
    wanted: `${words.join(", ")} or a function that returns one of them`,
    fits: (value) => typeof value === "function" || words.includes(value),
  };
}

const PREFIX = "__streams.errors.";

export function errorPolicy(
  { onFailure = "fail", deadLetterTopic }: ErrorOptions,
  send: (record: OutgoingStreamRecord) => void,
  /**
   * Sends the dead letter of a record that stops the application, when regular writes may be
   * aborted.
   */
  sendLast = send,
): Required<Pick<TaskEnvironment, "failed" | "sendDeadLetter">> {
  const keep = (topic: string, failure: Failure, verdict: Verdict): void => {
    const letter = deadLetter(topic, failure);
    if (letter === undefined) return;
    if (verdict === "continue") send(letter);
    else sendLast(letter);
  };
  return {
    failed(failure) {
      const verdict = typeof onFailure === "string" ? onFailure : onFailure(failure);
      if (deadLetterTopic !== undefined) keep(deadLetterTopic, failure, verdict);
      return verdict;
    },
    sendDeadLetter(failure) {
      if (deadLetterTopic !== undefined) return keep(deadLetterTopic, failure, "continue");
      throw new StreamsError(
        `${failure.operator} has a dead letter but no topic to send it to; set deadLetterTopic`,
      );
    },
  };
}

/** Returns undefined if the failure has no input record. */
function deadLetter(topic: string, failure: Failure): OutgoingStreamRecord | undefined {
  const { source, place, reason } = failure;
  if (source === undefined || place === undefined) return undefined;
  const isError = reason instanceof Error;
  const values = {
    exception: isError ? reason.name : typeof reason,
    message: isError ? reason.message : String(reason),
    stacktrace: (isError ? reason.stack : undefined) ?? "",
    topic: place.topic,
    partition: String(place.partition),
    offset: String(place.offset),
  };
  const headers = Object.entries(values).map(([name, value]): RecordHeader => ({
    key: `${PREFIX}${name}`,
    value: Buffer.from(value),
  }));
  const { key, value, timestamp } = source;
  return { topic, key, value, timestamp, headers: [...source.headers, ...headers] };
}
