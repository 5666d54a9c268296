// What becomes of records that fail, the same in applications and in the test driver: the application stops, or goes on
// without them. Either way they can be kept in a topic of dead letters, with the headers that Kafka Streams gives them.

import type { Rule } from "../../../node/src/api/given-options.ts";
import type { RecordHeader } from "../processor.ts";
import { StreamsError } from "../streams-error.ts";
import type { Failure, OutgoingStreamRecord, TaskEnvironment } from "./environment.ts";

export type Verdict = "continue" | "fail";

export type ErrorOptions = {
  /** `continue`: without the record. `fail`: the application stops, and comes back to it. Left out: `fail`. */
  readonly onFailure?: Verdict | ((failure: Failure) => Verdict) | undefined;
  /** Gets each record that fails as it was read, and late ones if `onLate` says so. */
  readonly deadLetterTopic?: string | undefined;
};

/** One of these words, or a function that returns one. */
export function aVerdict(...words: readonly unknown[]): Rule {
  return {
    wanted: `${words.join(", ")} or a function that says so`,
    fits: (value) => typeof value === "function" || words.includes(value),
  };
}

const PREFIX = "__streams.errors.";

export function errorPolicy(
  { onFailure = "fail", deadLetterTopic }: ErrorOptions,
  send: (record: OutgoingStreamRecord) => void,
  /** For the letter of a record that stops the application: what was sent before it may be given up. */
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
        `${failure.operator} has a dead letter and nowhere to keep it: name a topic, as { deadLetterTopic }`,
      );
    },
  };
}

/** Undefined: no record is to blame. */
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
