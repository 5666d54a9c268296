// Entry point of `gofka/streams`: stream processing with the semantics of Kafka Streams.

import * as comlink from "comlink";
import { tcpDialer } from "../../../protocol/src/adapters/tcp.ts";
import { realClock } from "../../../protocol/src/adapters/clock.ts";
import { controlEndpoint } from "../../../protocol/src/adapters/control-endpoint.ts";
import { interning } from "../../../protocol/src/adapters/interning.ts";
import { realRandom } from "../../../protocol/src/adapters/random.ts";
import { siblingUrl } from "../../../protocol/src/adapters/sibling-url.ts";
import { bootIdAt } from "../../../protocol/src/adapters/boot-id.ts";
import type { StreamsOptions, StreamsPorts } from "./app/streams.ts";
import { StreamsBase } from "./app/streams.ts";
import { JsonNumber } from "./json-numbers.ts";
import type { JsonOptions, JsonSerde } from "./serdes.ts";
import { jsonSerde } from "./serdes.ts";
import type { StreamThread, ThreadedOptions } from "./threads/threaded-streams.ts";
import { StreamThreads } from "./threads/threaded-streams.ts";
import type { Topology } from "./topology/topology.ts";
import { joinStateDirectory, openStateDirectory } from "./state/disk/state-directory.ts";
import { MemoryStateDirectory } from "./state/backend.ts";

const nothing = (): void => {};
const warn = (text: string): void => process.emitWarning(text, "StreamsWarning");
const ports: StreamsPorts = {
  sockets: tcpDialer,
  clock: realClock,
  random: realRandom,
  forgetsWritten: true,
  logger: { debug: nothing, info: nothing, warn, error: warn },
  openStates: ({ path, applicationId, ...options }) =>
    path === undefined
      ? new MemoryStateDirectory()
      : openStateDirectory(path, applicationId, { ...options, kernelAt: bootIdAt }),
};

/**
 * Runs a topology against a cluster. Instances with the same `applicationId` share the work.
 *
 *     const app = new Streams(topology, { applicationId: "counts", brokers: ["localhost:9092"] });
 *     await app.start();
 */
export class Streams extends StreamsBase {
  /**
   * Validates the options and throws if one is invalid. Doesn't connect until `start()`. `identity`
   * is for the threads of `ThreadedStreams`; leave it out.
   */
  constructor(topology: Topology, options: StreamsOptions, identity?: StreamsPorts["identity"]) {
    super(topology, options, identity === undefined ? ports : portsOfThread(identity));
  }
}

/** Ports for a worker thread, whose process has already locked the state directory. */
function portsOfThread(identity: NonNullable<StreamsPorts["identity"]>): StreamsPorts {
  const openStates: StreamsPorts["openStates"] = ({ path, warn: warned }) =>
    path === undefined
      ? new MemoryStateDirectory()
      : joinStateDirectory(path, {
          processId: identity.processId,
          warn: warned,
          kernelAt: bootIdAt,
        });
  return { ...ports, identity, openStates };
}

/**
 * Runs a topology on several worker threads. Each thread imports the topology's module and joins
 * the application's group as a separate member.
 */
export class ThreadedStreams extends StreamThreads {
  /**
   * `module` exports the topology as its default. Functions can't be sent to a thread, so the
   * module also exports `options` that are functions, and the `questions` that `ask()` calls.
   */
  constructor(module: URL, options: ThreadedOptions) {
    super(module, options, {
      entry: new URL(siblingUrl(import.meta.url, "streams-thread-main")),
      takeProcess: ({ stateDirectory: path, applicationId }) => {
        const processId = Buffer.from(realRandom.bytes(16)).toString("hex");
        const states = ports.openStates({ path, applicationId, processId, warn });
        return { processId: states.processId ?? processId, close: () => states.close() };
      },
      reach: (port) => comlink.wrap<StreamThread>(controlEndpoint(port)),
    });
  }
}

const numberOf = interning((text) => new JsonNumber(text));

/**
 * Serde for UTF-8 JSON that preserves the digits of numbers. It doesn't validate that the data is a
 * `T`.
 */
export function json<T>(options: JsonOptions = {}): JsonSerde<T> {
  return jsonSerde(options, numberOf);
}

export type { ThreadedOptions } from "./threads/threaded-streams.ts";

export type { StreamsOptions, StreamsState } from "./app/streams.ts";
export type { Processor, ProcessorContext, Punctuator, Schedule } from "./processor.ts";
export type { RecordHeader, RecordPlace, StreamRecord } from "./processor.ts";
export type { JsonOptions, JsonSerde, Serde, SerdeOf } from "./serdes.ts";
export { bytes, float64, int64, text } from "./serdes.ts";
export { StreamsError } from "./streams-error.ts";
export type { Duration } from "./check-options.ts";
export type { Windowed } from "./windows.ts";
export { sessionWindowed, timeWindowed } from "./windows.ts";
export type { SessionWindows, SlidingWindows, TimeWindows } from "./windows.ts";
export { hopping, session, sliding, tumbling, unlimited } from "./windows.ts";
export { CogroupedStream } from "./dsl/cogrouped-stream.ts";
export { GroupedStream } from "./dsl/grouped-stream.ts";
export { GroupedTable } from "./dsl/grouped-table.ts";
export { GlobalTable } from "./dsl/source-tables.ts";
export { Stream } from "./dsl/stream.ts";
export { StreamsBuilder } from "./dsl/streams-builder.ts";
export type { RowTransformer, TableOptions, TableRow } from "./dsl/table.ts";
export { Table } from "./dsl/table.ts";
export type { StreamJoinOptions } from "./dsl/stream-joins.ts";
export type { SuppressOptions } from "./dsl/suppress.ts";
export type { LateRecord } from "./operators/window-results.ts";
export type { WindowedOptions } from "./dsl/windowed-stream.ts";
export { SessionStream, WindowedStream } from "./dsl/windowed-stream.ts";
export type { TestDriverOptions } from "./driver/topology-test-driver.ts";
export { TopologyTestDriver } from "./driver/topology-test-driver.ts";
export { keyValueStore } from "./state/key-value-store.ts";
export type { KeyValueStore } from "./state/key-value-store.ts";
export type { VersionedStore } from "./state/versioned-store.ts";
export { versionedStore } from "./state/versioned-store.ts";
export { sessionStore, windowStore } from "./state/window-store.ts";
export type { WindowStore } from "./state/window-store.ts";
export { Topology } from "./topology/topology.ts";
