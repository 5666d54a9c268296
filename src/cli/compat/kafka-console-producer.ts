// kafka-console-producer.sh.

import { codecNames } from "../../../protocol/src/codec/compression.ts";
import { CommandError } from "../frame/errors.ts";
import type { Header } from "../../records/json-line.ts";
import { asUtf8, linesOf } from "../records/lines.ts";
import { ensureWritable, RecordSender } from "../records/sender.ts";
import type { JavaOptions, Tool } from "./tool.ts";

export const tool: Tool = {
  options: {
    ...{ topic: "value", "reader-property": "value", property: "value" },
    ...{ "compression-codec": "maybe", "request-required-acks": "value", sync: "flag" },
    ...{ timeout: "value", "batch-size": "value", "message-send-max-retries": "value" },
    ...{ "command-property": "value", "producer-property": "value", "producer.config": "value" },
    // Accepted, but ignored.
    "max-block-ms": "value",
    ...{
      "retry-backoff-ms": "value",
      "request-timeout-ms": "value",
      "metadata-expiry-ms": "value",
    },
    ...{ "max-memory-bytes": "value", "max-partition-memory-bytes": "value" },
    "socket-buffer-size": "value",
  },
  async run({ options, properties, requests, terminal }) {
    const topic = options.text("topic");
    if (topic === undefined) throw new CommandError('Missing required argument "[topic]"');
    const read = readerOf(options);
    const compression = options.has("compression-codec")
      ? (options.text("compression-codec") ?? "gzip")
      : (properties["compression.type"] ?? "none");
    const sender = new RecordSender(requests.cluster, {
      acks: acksOf(options.text("request-required-acks") ?? properties["acks"] ?? "-1"),
      compression: codecNames.find((name) => name === compression) ?? "none",
      lingerMs: options.number("timeout") ?? 0,
    });
    await ensureWritable(requests, topic);
    let failure: string | undefined;
    try {
      for await (const lines of linesOf(asUtf8(terminal.input()))) {
        for (const { number, bytes } of lines) {
          const record = read(Buffer.from(bytes).toString(), number);
          const sent = { ...record, partition: undefined, timestampMs: undefined };
          sender.send(topic, sent, (problem) => (failure ??= problem?.message));
        }
        await (options.has("sync") ? sender.settled() : sender.hasRoom());
      }
    } finally {
      await sender.settled();
    }
    if (failure !== undefined) {
      throw new CommandError(`Error when sending message to topic ${topic}: ${failure}`);
    }
  },
};

function acksOf(text: string): number {
  const acks = text === "all" ? -1 : Number(text);
  if (acks === -1 || acks === 0 || acks === 1) return acks;
  throw new CommandError(`request-required-acks must be all, -1, 0 or 1, got "${text}"`);
}

type Parts = {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly Header[];
};

/** Emulates Kafka's LineMessageReader: headers, key and value, each with its own separator. */
function readerOf(options: JavaOptions): (line: string, number: number) => Parts {
  const supplied = { ...options.pairs("property"), ...options.pairs("reader-property") };
  const has = (name: string): boolean => supplied[name]?.toLowerCase() === "true";
  const between = (name: string, fallback: string): string => supplied[name] ?? fallback;
  const nullMarker = supplied["null.marker"];
  const bytesOf = (text: string): Uint8Array | null => {
    return text === nullMarker ? null : Buffer.from(text);
  };
  const cut = (text: string, separator: string, what: string, number: number): [string, string] => {
    const at = text.indexOf(separator);
    if (at >= 0) return [text.slice(0, at), text.slice(at + separator.length)];
    if (has("ignore.error")) return ["", text];
    throw new CommandError(`No ${what} separator found on line number ${number}: '${text}'`);
  };
  return (line, number) => {
    let rest = line;
    let headers: readonly Header[] = [];
    let key: Uint8Array | null = null;
    if (has("parse.headers")) {
      const [named, more] = cut(rest, between("headers.delimiter", "\t"), "headers", number);
      rest = more;
      const pairs = named === "" ? [] : named.split(between("headers.separator", ","));
      headers = pairs.map((pair) => {
        const sign = between("headers.key.separator", ":");
        const [name, value] = cut(pair, sign, "header key", number);
        return { key: name, value: bytesOf(value) };
      });
    }
    if (has("parse.key")) {
      const [named, more] = cut(rest, between("key.separator", "\t"), "key", number);
      key = bytesOf(named);
      rest = more;
    }
    return { key, value: bytesOf(rest), headers };
  };
}
