// One worker's request counters: by topic, by API and listener, by user, and by client id.
// reading.ts adds them up for the whole node.
//
// Hot.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { ErrorCounter } from "../../../../protocol/src/kafka/schema/error-counter.ts";
import { observe } from "../../../base/histogram.ts";
import type { Principal } from "../../../security/principal.ts";
import {
  API_CELLS,
  apiCell,
  apiHistogram,
  CountTable,
  LISTENER_CELLS,
  listenerCell,
  OTHERS,
  TOPIC_CELLS,
  topicCell,
  USER_CELLS,
  userCell,
} from "./count-table.ts";
import type { CountersReading } from "./reading.ts";
import { nameOf } from "./reading.ts";

/** Row limit for each table whose names come from clients: topics, users and client ids. */
const NAMES_MAX = 10_000;

/**
 * Errors that aren't counted as failures, because they just redirect or correct the client
 * (`ReplicaManager.appendToLocalLog`, `readFromLog`).
 */
const expectedOfProduce: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.NONE,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);
const expectedOfFetch: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.NONE,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.REPLICA_NOT_AVAILABLE,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.INCONSISTENT_TOPIC_ID,
  ErrorCode.OFFSET_OUT_OF_RANGE,
]);

const {
  messagesIn,
  bytesIn,
  bytesOut,
  bytesRejected,
  produceRequests,
  failedProduceRequests,
  fetchRequests,
  failedFetchRequests,
} = topicCell;

export class Counters {
  readonly apis = new CountTable(API_CELLS, Infinity);
  readonly users = new CountTable(USER_CELLS, NAMES_MAX);
  readonly clients = new CountTable(USER_CELLS, NAMES_MAX);
  readonly #listeners = new CountTable(LISTENER_CELLS, Infinity);
  readonly #topics = new CountTable(TOPIC_CELLS, NAMES_MAX);
  /** Time of the most recent request. Cached because reading the clock costs more than counting. */
  nowMs = 0;

  ofConnection(listener: string): ConnectionCounters {
    return new ConnectionCounters(this, listener);
  }

  /** Counts a connection event on a listener. */
  connection(listener: string, what: keyof typeof listenerCell): void {
    const at = this.#listeners.at(listener, this.nowMs);
    this.#listeners.cells[at + listenerCell[what]]! += 1;
  }

  /** Counts one batch sent to an existing topic. */
  produced(topic: string, records: number, bytes: number, errorCode: ErrorCode): void {
    const at = this.#topics.at(topic, this.nowMs);
    const { cells } = this.#topics;
    cells[at + produceRequests]! += 1;
    if (errorCode === ErrorCode.NONE) {
      cells[at + messagesIn]! += records;
      cells[at + bytesIn]! += bytes;
    } else if (errorCode === ErrorCode.MESSAGE_TOO_LARGE) {
      cells[at + bytesRejected]! += bytes;
    } else if (!expectedOfProduce.has(errorCode)) {
      cells[at + failedProduceRequests]! += 1;
    }
  }

  /** Counts one partition of a fetch response. */
  fetched(topic: string, bytes: number, errorCode: ErrorCode): void {
    const at = this.#topics.at(topic, this.nowMs);
    const { cells } = this.#topics;
    cells[at + fetchRequests]! += 1;
    cells[at + bytesOut]! += bytes;
    if (!expectedOfFetch.has(errorCode)) cells[at + failedFetchRequests]! += 1;
  }

  read(): CountersReading {
    return {
      listeners: this.#listeners.read(),
      topics: this.#topics.read(),
      apis: this.apis.read(),
      users: this.users.read(),
      clients: this.clients.read(),
    };
  }
}

// ------------------------------------------------------------ per connection

export type ServedRequest = {
  readonly apiVersion: number;
  readonly clientId: string | null;
  readonly principal: Principal;
  readonly queueMs: number;
  readonly remoteMs: number;
  readonly throttleTimeMs: number;
};
export type ServedFrame = {
  readonly frameBytes: number;
  /** `bytes` is the size of the response. */
  readonly slot: { readonly bytes: number };
  readonly arrivedMs: number;
};

/**
 * Client ids can be 32 KiB long. Ids over this limit go to the overflow row and aren't retained.
 */
const CLIENT_ID_LENGTH_MAX = 255;

// Destructured because module constants are faster than properties of an imported object.
const { firstVersion, noError, responseBytes } = apiCell;
const { requestBytes, atOnceUs, totalUs, queueUs, remoteUs, localUs, throttledUs } = apiHistogram;
const { bytesIn: userBytesIn, bytesOut: userBytesOut, requestUs } = userCell;

/**
 * Counts one connection's requests. Caches row positions, since a client repeats the same few APIs
 * under the same client id.
 */
export class ConnectionCounters {
  readonly #counters: Counters;
  readonly #listener: string;
  /** Row positions by API key. */
  readonly #apis: (number | undefined)[] = [];
  #principal: Principal | undefined;
  /** Undefined forces a lookup on the next request. */
  #clientId: string | null | undefined;
  #userAt = 0;
  #clientAt = 0;
  #generation = -1;

  constructor(counters: Counters, listener: string) {
    this.#counters = counters;
    this.#listener = listener;
  }

  /** Client id of the last request, or undefined if it was too long to keep. */
  get clientId(): string | null | undefined {
    return this.#clientId;
  }

  served(apiKey: number, request: ServedRequest, frame: ServedFrame, nowMs: number): void {
    const { apis, users, clients } = this.#counters;
    const { clientId, principal, queueMs, remoteMs } = request;
    const { frameBytes, slot, arrivedMs } = frame;
    const tookUs = 1000 * (nowMs - arrivedMs);
    const waitedUs = 1000 * (queueMs + remoteMs);
    const spentUs = waitedUs === 0 ? tookUs : Math.max(0, tookUs - waitedUs);
    this.#counters.nowMs = nowMs;
    const api = this.#apis[apiKey] ?? this.#findApi(apiKey);
    const counts = apis.cells;
    counts[api + firstVersion + request.apiVersion]! += 1;
    counts[api + responseBytes]! += slot.bytes;
    observe(counts, api + requestBytes, frameBytes);
    if (request.throttleTimeMs > 0) {
      observe(counts, api + throttledUs, 1000 * request.throttleTimeMs);
    }
    if (waitedUs === 0) {
      observe(counts, api + atOnceUs, tookUs);
    } else {
      observe(counts, api + totalUs, tookUs);
      observe(counts, api + queueUs, 1000 * queueMs);
      observe(counts, api + remoteUs, 1000 * remoteMs);
      observe(counts, api + localUs, spentUs);
    }

    const generation = users.generation + clients.generation;
    const isSame = clientId === this.#clientId && principal === this.#principal;
    if (!isSame || generation !== this.#generation) this.#findClient(principal, clientId);
    const ofUser = users.cells;
    const ofClient = clients.cells;
    const userAt = this.#userAt;
    const clientAt = this.#clientAt;
    ofUser[userAt + userBytesIn]! += frameBytes;
    ofUser[userAt + userBytesOut]! += slot.bytes;
    ofUser[userAt + requestUs]! += spentUs;
    ofClient[clientAt + userBytesIn]! += frameBytes;
    ofClient[clientAt + userBytesOut]! += slot.bytes;
    ofClient[clientAt + requestUs]! += spentUs;
  }

  answered(apiKey: number, countErrors: ErrorCounter, response: unknown): void {
    const api = this.#apis[apiKey] ?? this.#findApi(apiKey);
    countErrors(response, this.#counters.apis.cells, api + noError);
  }

  #findApi(apiKey: number): number {
    const { apis, nowMs } = this.#counters;
    return (this.#apis[apiKey] = apis.at(nameOf(this.#listener, apiKey), nowMs));
  }

  #findClient(principal: Principal, clientId: string | null): void {
    const { users, clients, nowMs } = this.#counters;
    const user = `${principal.type}:${principal.name}`;
    const isLong = clientId !== null && clientId.length > CLIENT_ID_LENGTH_MAX;
    this.#principal = principal;
    this.#clientId = isLong ? undefined : clientId;
    this.#userAt = users.at(user, nowMs);
    this.#clientAt = clients.at(isLong ? OTHERS : nameOf(user, clientId), nowMs);
    this.#generation = users.generation + clients.generation;
  }
}
