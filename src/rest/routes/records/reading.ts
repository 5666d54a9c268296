// Sets up a request that reads records: admits it, and opens its topic, decoders and filter.

import type { KafkaReader } from "../../../../clients/node/src/index.ts";
import type { Decoders } from "../../../records/decoder.ts";
import { Decoder } from "../../../records/decoder.ts";
import { compileFilter } from "../../../records/filter/filter.ts";
import { TopicLog } from "../../../records/scan/topic-log.ts";
import type { Caller } from "../../caller.ts";
import type { Cluster } from "../../cluster.ts";
import { ApiError } from "../../errors.ts";
import type { ClusterRequest } from "../../route.ts";
import { registryOf } from "./registry.ts";
import type { SelectionQuery } from "./schemas.ts";

export type TopicRequest<Query> = ClusterRequest<{ readonly topic_name: string }, Query>;

/** Requests that may run at once on one cluster. One caller gets at most half. */
const runningMax = { reads: 32, tails: 64 } as const;
type Kind = keyof typeof runningMax;

/** Keeps one record from holding the thread for much more than half a second. */
const FILTER_STEPS_MAX = 30_000_000;

const running = new WeakMap<Cluster | Caller, Record<Kind, number>>();

/** A caller's reads share one set of connections. */
class SharedReader {
  readonly reader: KafkaReader;

  constructor(caller: Caller) {
    this.reader = caller.kafka.reader();
  }

  async close(): Promise<void> {
    await this.reader.disconnect();
  }
}

/** Counts the request as running until its response ends. */
function admit({ caller, signal, reply }: TopicRequest<unknown>, kind: Kind): void {
  signal.throwIfAborted();
  const counts = [caller.cluster, caller].map((owner) => {
    if (!running.has(owner)) running.set(owner, { reads: 0, tails: 0 });
    return running.get(owner)!;
  });
  if (counts[0]![kind] >= runningMax[kind] || counts[1]![kind] >= runningMax[kind] / 2) {
    void reply.header("retry-after", "1");
    throw new ApiError(429, `too many ${kind} of records are running; stop one or try again`);
  }
  for (const count of counts) count[kind]++;
  signal.addEventListener("abort", () => counts.forEach((count) => count[kind]--), { once: true });
}

export async function startReading(request: TopicRequest<SelectionQuery>, kind: Kind = "reads") {
  admit(request, kind);
  const { caller, params, query, signal } = request;
  const registry = registryOf(caller.cluster);
  const decoders: Decoders = {
    key: new Decoder(query.key_format, registry),
    value: new Decoder(query.value_format, registry),
  };
  const filter = await compileFilter(query.filter ?? "", decoders, FILTER_STEPS_MAX);
  const log = await TopicLog.open({
    admin: caller.admin,
    reader: caller.state(SharedReader).reader,
    topic: params.topic_name,
    partitions: query.partition,
    readCommitted: query.isolation === "read_committed",
    signal,
  });
  return { log, decoders, filter };
}

/** Headers that make a browser save the response, and never render it. */
export function attachment(name: string, type: string): Record<string, string> {
  return {
    "content-type": type,
    "content-disposition": `attachment; filename="${name.replaceAll(/[^\w.-]/g, "_")}"`,
  };
}
