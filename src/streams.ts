// `gofka/streams`: stream processing with the semantics of Kafka Streams.
//
// Lives on: main thread, worker threads of other programs.

import * as comlink from "comlink";
import { tcpSockets } from "./net/sockets.ts";
import { realClock } from "./runtime/threads/clock.ts";
import { controlEndpoint } from "./runtime/threads/control-endpoint.ts";
import { interning } from "./runtime/threads/interning.ts";
import { realRandom } from "./runtime/threads/random.ts";
import { siblingUrl } from "./runtime/threads/sibling-url.ts";
import { bootIdAt } from "./storage/real-disk/boot-id.ts";
import type { StreamsOptions, StreamsPorts } from "./streams/app/streams.ts";
import { StreamsOver } from "./streams/app/streams.ts";
import { JsonNumber } from "./streams/json-numbers.ts";
import type { JsonOptions, JsonSerde } from "./streams/serdes.ts";
import { jsonSerde } from "./streams/serdes.ts";
import type { StreamThread } from "./streams/threads/thread-messages.ts";
import type { ThreadedOptions } from "./streams/threads/threaded-streams.ts";
import { StreamThreads } from "./streams/threads/threaded-streams.ts";
import type { Topology } from "./streams/topology/topology.ts";
import { joinStateDirectory, openStateDirectory } from "./streams/state/disk/state-directory.ts";
import { MemoryStateDirectory } from "./streams/state/memory-back-end.ts";

const nothing = (): void => {};
const warn = (text: string): void => process.emitWarning(text, "StreamsWarning");
const ports: StreamsPorts = {
  sockets: tcpSockets,
  clock: realClock,
  random: realRandom,
  forgetsWritten: true,
  logger: { debug: nothing, info: nothing, warn, error: warn },
  openStates: ({ path, applicationId, ...options }) =>
    path === undefined
      ? new MemoryStateDirectory()
      : openStateDirectory(path, applicationId, { ...options, kernelAt: bootIdAt }),
};

/** An application that runs a topology, beside others of the same `applicationId` that share its work. */
export class Streams extends StreamsOver {
  /** Throws for options that cannot be meant; connects to nobody. */
  constructor(topology: Topology, options: StreamsOptions, identity?: StreamsPorts["identity"]) {
    super(topology, options, identity === undefined ? ports : portsOfThread(identity));
  }
}

/** The directory is its process's already. */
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

/** The same on several threads, each of which imports the module with the topology. */
export class ThreadedStreams extends StreamThreads {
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

/** JSON in UTF-8; numbers keep their digits. Nothing checks that what other programs have written is a `T`. */
export function json<T>(options: JsonOptions = {}): JsonSerde<T> {
  return jsonSerde(options, numberOf);
}

export type { ThreadedOptions } from "./streams/threads/threaded-streams.ts";

export type { StreamsOptions, StreamsState } from "./streams/app/streams.ts";
export type { Processor, ProcessorContext, Punctuator, Schedule } from "./streams/processor.ts";
export type { RecordHeader, RecordPlace, StreamRecord } from "./streams/record.ts";
export type { JsonOptions, JsonSerde, Serde, SerdeOf } from "./streams/serdes.ts";
export { bytes, float64, int64, text } from "./streams/serdes.ts";
export { StreamsError } from "./streams/streams-error.ts";
export type { Duration } from "./streams/duration.ts";
export type { Windowed } from "./streams/windowed.ts";
export { sessionWindowed, timeWindowed } from "./streams/windowed.ts";
export type { SessionWindows, SlidingWindows, TimeWindows } from "./streams/windows.ts";
export { hopping, session, sliding, tumbling, unlimited } from "./streams/windows.ts";
export { CogroupedStream } from "./streams/dsl/cogrouped-stream.ts";
export { GroupedStream } from "./streams/dsl/grouped-stream.ts";
export { GroupedTable } from "./streams/dsl/grouped-table.ts";
export { GlobalTable } from "./streams/dsl/global-table.ts";
export { Stream } from "./streams/dsl/stream.ts";
export { StreamsBuilder } from "./streams/dsl/streams-builder.ts";
export type { RowTransformer, TableOptions, TableRow } from "./streams/dsl/table.ts";
export { Table } from "./streams/dsl/table.ts";
export type { StreamJoinOptions } from "./streams/dsl/stream-stream-join.ts";
export type { SuppressOptions } from "./streams/dsl/suppress.ts";
export type { LateRecord } from "./streams/operators/late-records.ts";
export type { WindowedOptions } from "./streams/dsl/windowed-table.ts";
export { SessionStream, WindowedStream } from "./streams/dsl/windowed-stream.ts";
export type { TestDriverOptions } from "./streams/driver/topology-test-driver.ts";
export { TopologyTestDriver } from "./streams/driver/topology-test-driver.ts";
export { keyValueStore } from "./streams/state/key-value-store.ts";
export type { KeyValueStore } from "./streams/state/key-value-store.ts";
export type { VersionedStore } from "./streams/state/versioned-store.ts";
export { versionedStore } from "./streams/state/versioned-store.ts";
export { sessionStore, windowStore } from "./streams/state/window-store.ts";
export type { WindowStore } from "./streams/state/window-store.ts";
export { Topology } from "./streams/topology/topology.ts";
