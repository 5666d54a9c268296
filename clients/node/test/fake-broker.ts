// A minimal broker on a simulated network, for the client's tests. It keeps topics in memory,
// checks sequence numbers like Kafka, and lets a test inject a fault into any request.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Api } from "../../../protocol/src/kafka/api-keys.ts";
import { apiOf, apis } from "../../../protocol/src/kafka/api-keys.ts";
import {
  beginFrame,
  endFrame,
  readRequestHeader,
  writeResponseHeader,
} from "../../../protocol/src/kafka/frame.ts";
import type { ProduceRequest } from "../../../protocol/src/kafka/messages/00-produce.ts";
import type { FetchRequest } from "../../../protocol/src/kafka/messages/01-fetch.ts";
import type { ListOffsetsRequest } from "../../../protocol/src/kafka/messages/02-list-offsets.ts";
import type { MetadataRequest } from "../../../protocol/src/kafka/messages/03-metadata.ts";
import type { OffsetForLeaderEpochRequest } from "../../../protocol/src/kafka/messages/23-offset-for-leader-epoch.ts";
import { Reader } from "../../../protocol/src/kafka/wire.ts";
import type { Connection, SocketAddress, Sockets } from "../../../src/runtime/ports.ts";
import { FrameReader } from "../src/frame-reader.ts";
import { FakeFetches } from "./fake-fetches.ts";
import { FakePartition } from "./fake-partition.ts";

const uuid = (number: number) => String(number).padStart(21, "A") + "A";

/**
 * A fault to inject: none, a reset before or after handling the request, no response, or an error.
 */
export type Spoil =
  | undefined
  | "reset before"
  | "reset after"
  | "silence"
  | { readonly errorCode: number };

export class FakeBroker {
  readonly address: SocketAddress;
  readonly nodeId: number;
  readonly topics = new Map<string, FakePartition[]>();
  /** Every request received, in order. */
  readonly received: { readonly name: string; readonly version: number; readonly body: unknown }[] =
    [];
  /** This broker's view of leaders and epochs, which may be stale. */
  leaderOf = (_topic: string, _index: number) => this.nodeId;
  epochOf = (topic: string, index: number) => this.partition(topic, index).leaderEpoch;
  /** Returns the replica that consumers in a rack are redirected to (KIP-392). */
  nearestTo: (rackId: string) => number | undefined = () => undefined;
  /** Lets consumers fetch partitions that this broker doesn't lead. */
  servesReaders = false;
  readonly fetches: FakeFetches;
  brokers: { nodeId: number; host: string; port: number }[];
  spoil: (api: Api, body: unknown) => Spoil = () => undefined;
  /** Throttle time for a request. The broker reads nothing from the connection during it. */
  throttledMs: (api: Api) => number = () => 0;
  /** Overrides the advertised version ranges, by API key. */
  readonly served = new Map<number, readonly [number, number]>();
  /** Handlers for additional APIs, by name. */
  readonly others = new Map<string, (body: never, errorCode: number, version: number) => object>();
  readonly features = new Map<string, number>();
  /** Newest supported version of ApiVersions. */
  apiVersionsMax = 4;
  connections = 0;
  private nextProducerId = 1000;
  private readonly after: (delayMs: number, run: () => void) => void;

  constructor(
    sockets: Sockets,
    address: SocketAddress,
    nodeId: number,
    after: (delayMs: number, run: () => void) => void,
  ) {
    this.address = address;
    this.nodeId = nodeId;
    this.after = after;
    this.fetches = new FakeFetches(this, after);
    this.brokers = [{ nodeId, ...address }];
    sockets.listen(
      { ...address, shared: false },
      {
        listening: () => {},
        failed: (fault) => {
          throw new Error(JSON.stringify(fault));
        },
        connection: (connection) => this.accept(connection),
      },
    );
  }

  partition(topic: string, index: number): FakePartition {
    return this.topics.get(topic)![index]!;
  }

  addTopic(name: string, partitions: number): void {
    this.topics.set(
      name,
      Array.from({ length: partitions }, () => new FakePartition()),
    );
  }

  private accept(connection: Connection) {
    this.connections += 1;
    const frames = new FrameReader(2 ** 30);
    // Like Kafka, respond in request order.
    const answers: { ready: readonly Uint8Array[] | undefined }[] = [];
    const flush = () => {
      while (answers[0]?.ready !== undefined) connection.write(answers.shift()!.ready!);
    };
    const unread: Uint8Array[] = [];
    let isMuted = false;
    const read = () => {
      while (!isMuted && unread.length > 0) {
        const slot: { ready: readonly Uint8Array[] | undefined } = { ready: undefined };
        answers.push(slot);
        this.answer(unread.shift()!, connection, (ready, throttledMs) => {
          slot.ready = ready;
          flush();
          // Older brokers delay the response instead, and keep reading.
          if (throttledMs === 0 || (this.served.get(0)?.[1] ?? 6) < 6) return;
          isMuted = true;
          this.after(throttledMs, () => {
            isMuted = false;
            read();
          });
        });
      }
    };
    return {
      bytes: (chunk: Uint8Array) => {
        unread.push(...frames.push(chunk));
        read();
      },
      drained: () => {},
      closed: () => {},
    };
  }

  private answer(
    frame: Uint8Array,
    connection: Connection,
    done: (chunks: readonly Uint8Array[], throttledMs: number) => void,
  ): void {
    const reader = new Reader(frame);
    const { apiKey, apiVersion, correlationId } = readRequestHeader(reader);
    const api = apiOf(apiKey)!;
    const isUnknown = apiKey === 18 && apiVersion > this.apiVersionsMax;
    const body: unknown = isUnknown ? {} : api.request.at(apiVersion).decode(reader);
    this.received.push({ name: api.name, version: apiVersion, body });
    const spoil = this.spoil(api, body);
    if (spoil === "silence") return;
    if (spoil === "reset before") return connection.destroy();
    this.handle(api, isUnknown ? -1 : apiVersion, body, spoil, (response) => {
      if (spoil === "reset after") return connection.destroy();
      const throttleTimeMs = this.throttledMs(api);
      const writer = beginFrame();
      writeResponseHeader(writer, apiKey, apiVersion, correlationId);
      api.response
        .at(isUnknown ? 0 : apiVersion)
        .encode(writer, { throttleTimeMs, ...(response as object) } as never);
      done(endFrame(writer), throttleTimeMs);
    });
  }

  private handle(
    api: Api,
    version: number,
    body: unknown,
    spoil: Spoil,
    done: (response: unknown) => void,
  ): void {
    const errorCode = typeof spoil === "object" ? spoil.errorCode : undefined;
    switch (api.name) {
      case "ApiVersions":
        return done(this.versions(version));
      case "Metadata":
        return done(this.metadata(body as MetadataRequest));
      case "InitProducerId":
        return done(
          errorCode === undefined
            ? { producerId: this.nextProducerId++, producerEpoch: 0, errorCode: 0 }
            : { producerId: -1, producerEpoch: -1, errorCode },
        );
      case "Produce":
        return this.produce(body as ProduceRequest, errorCode, done);
      case "Fetch":
        return this.fetches.answer(body as FetchRequest, errorCode, done);
      case "OffsetForLeaderEpoch":
        return done(this.epochEnds(body as OffsetForLeaderEpochRequest, errorCode));
      case "ListOffsets":
        return done(this.listOffsets(body as ListOffsetsRequest, errorCode));
      default: {
        const other = this.others.get(api.name);
        if (other === undefined) throw new Error(`the fake broker doesn't implement ${api.name}`);
        return done(other(body as never, errorCode ?? ErrorCode.NONE, version));
      }
    }
  }

  private versions(version: number) {
    const errorCode = version === -1 ? ErrorCode.UNSUPPORTED_VERSION : ErrorCode.NONE;
    const others = apis.filter(({ name }) => this.others.has(name)).map(({ key }) => key);
    const keys = version === -1 ? [18] : [0, 1, 2, 3, 18, 22, 23, ...others];
    const apiKeys = keys.map((apiKey) => {
      const declared = apiOf(apiKey)!.request.versions;
      const [minVersion, maxVersion] = this.served.get(apiKey) ?? declared;
      return { apiKey, minVersion, maxVersion: apiKey === 18 ? this.apiVersionsMax : maxVersion };
    });
    const finalizedFeatures = [...this.features].map(([name, level]) => ({
      ...{ name, maxVersionLevel: level, minVersionLevel: level },
    }));
    return { errorCode, apiKeys, finalizedFeatures };
  }

  private metadata({ topics }: MetadataRequest) {
    const names = topics?.map(({ name }) => name!) ?? [...this.topics.keys()];
    return {
      brokers: this.brokers,
      controllerId: this.nodeId,
      topics: names.map((name) => ({
        errorCode: this.topics.has(name) ? ErrorCode.NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        name,
        topicId: this.idOf(name),
        partitions: (this.topics.get(name) ?? []).map((_, partitionIndex) => ({
          errorCode: 0,
          partitionIndex,
          leaderId: this.leaderOf(name, partitionIndex),
          leaderEpoch: this.epochOf(name, partitionIndex),
          replicaNodes: [],
          isrNodes: [],
        })),
      })),
    };
  }

  idOf(name: string): string {
    return uuid(1 + [...this.topics.keys()].indexOf(name));
  }

  nameOf(topic: string, topicId: string): string {
    if (topic !== "") return topic;
    return [...this.topics.keys()].find((name) => this.idOf(name) === topicId) ?? "";
  }

  private produce(
    { acks, topicData }: ProduceRequest,
    errorCode: number | undefined,
    done: (response: unknown) => void,
  ): void {
    const responses = topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index, records }) => ({
        index,
        logAppendTimeMs: -1,
        ...(errorCode === undefined
          ? this.append(this.nameOf(name, topicId), index, records!)
          : { errorCode, baseOffset: -1 }),
      })),
    }));
    this.fetches.wake();
    if (acks !== 0) done({ responses, nodeEndpoints: this.brokers });
  }

  private append(topic: string, index: number, batch: Uint8Array) {
    const partition = this.topics.get(topic)?.[index];
    if (partition === undefined) {
      return { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, baseOffset: -1 };
    }
    const refusal = this.refusalOf(topic, index);
    return refusal === undefined ? partition.append(batch) : { ...refusal, baseOffset: -1 };
  }

  /**
   * Returns the error for a client with this leader epoch, along with the current leader (KIP-951).
   */
  refusalOf(topic: string, index: number, knownEpoch = -1) {
    const currentLeader = {
      leaderId: this.leaderOf(topic, index),
      leaderEpoch: this.epochOf(topic, index),
    };
    const { leaderId, leaderEpoch } = currentLeader;
    if (knownEpoch > leaderEpoch) return { errorCode: ErrorCode.UNKNOWN_LEADER_EPOCH };
    if (knownEpoch >= 0 && knownEpoch < leaderEpoch) {
      return { errorCode: ErrorCode.FENCED_LEADER_EPOCH, currentLeader };
    }
    if (leaderId === this.nodeId) return undefined;
    return { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, currentLeader };
  }

  private epochEnds({ topics }: OffsetForLeaderEpochRequest, errorCode?: number) {
    return {
      topics: topics.map(({ topic, partitions }) => ({
        topic,
        partitions: partitions.map(({ partition, currentLeaderEpoch, leaderEpoch }) => {
          const refusal = this.refusalOf(topic, partition, currentLeaderEpoch);
          const code = errorCode ?? refusal?.errorCode ?? ErrorCode.NONE;
          if (code !== ErrorCode.NONE) return { partition, errorCode: code };
          return {
            partition,
            errorCode: code,
            ...this.partition(topic, partition).endOf(leaderEpoch),
          };
        }),
      })),
    };
  }

  private listOffsets({ topics }: ListOffsetsRequest, errorCode: number = ErrorCode.NONE) {
    return {
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex, timestamp }) => ({
          partitionIndex,
          errorCode,
          timestamp: -1,
          offset: timestamp === -2n ? 0 : this.partition(name, partitionIndex).end,
        })),
      })),
    };
  }
}
