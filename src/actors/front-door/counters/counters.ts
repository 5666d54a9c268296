// What one worker counts of its clients' requests, as plain numbers that only grow: by topic, by API and
// listener, by user, and by client id. Quotas and metrics read it; who wants to know of the node adds up what
// its workers have (reading.ts).
//
// Hot.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  API_CELLS,
  LISTENER_CELLS,
  listenerCell,
  TOPIC_CELLS,
  topicCell,
  USER_CELLS,
} from "./cells.ts";
import { ConnectionCounters } from "./connection-counters.ts";
import { CountTable } from "./count-table.ts";
import type { CountersReading } from "./reading.ts";

/** Names that clients bring along: of topics, of users and of client ids each. */
const NAMES_MAX = 10_000;

/**
 * A produce or fetch request counts as failed when the broker could not carry it out, and not for what a client
 * is told so that it goes on elsewhere or otherwise (`ReplicaManager.appendToLocalLog`, `readFromLog`).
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
  /** Of a request that was counted lately: reading the clock would cost more than counting. */
  nowMs = 0;

  ofConnection(listener: string): ConnectionCounters {
    return new ConnectionCounters(this, listener);
  }

  /** What becomes of connections to a listener. */
  connection(listener: string, what: keyof typeof listenerCell): void {
    const at = this.#listeners.at(listener, this.nowMs);
    this.#listeners.cells[at + listenerCell[what]]! += 1;
  }

  /** One batch for a topic that there is, and what became of it. */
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

  /** What one partition gave to a fetch. */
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
