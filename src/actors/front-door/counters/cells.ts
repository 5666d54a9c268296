// What is counted of a topic, of an API on a listener, and of a user or client id: the name of each number
// and its place in the row of a table.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { HISTOGRAM_CELLS } from "../../../base/histogram.ts";

/** Requests are counted for each partition that they name, as Kafka does. */
export const topicCell = {
  /** Records that were appended. */
  messagesIn: 0,
  bytesIn: 1,
  bytesOut: 2,
  /** Of batches that were too large. */
  bytesRejected: 3,
  produceRequests: 4,
  failedProduceRequests: 5,
  fetchRequests: 6,
  failedFetchRequests: 7,
} as const;
export const TOPIC_CELLS = Object.keys(topicCell).length;

export const userCell = {
  /** Of whole requests and responses. */
  bytesIn: 0,
  bytesOut: 1,
  /** From requests to their responses, less the time in which they waited for others. */
  requestUs: 2,
} as const;
export const USER_CELLS = Object.keys(userCell).length;

export const listenerCell = {
  opened: 0,
  closed: 1,
  loggedIn: 2,
  loginsFailed: 3,
  /** For having been idle too long. */
  expired: 4,
} as const;
export const LISTENER_CELLS = Object.keys(listenerCell).length;

/** More than any API has. */
const VERSIONS = 32;
const ERROR_CODES = Math.max(...Object.values(ErrorCode)) + 2;

/** Requests by version, and errors by code: one cell for each. */
export const apiCell = {
  responseBytes: 0,
  firstVersion: 1,
  /** That of code -1 is before it. */
  noError: 1 + VERSIONS + 1,
} as const;

const FIRST_HISTOGRAM = 1 + VERSIONS + ERROR_CODES;

/** Histograms of an API, and where each begins. */
export const apiHistogram = {
  requestBytes: FIRST_HISTOGRAM,
  /** From the last byte of a request that had to wait for nobody to its response. */
  atOnceUs: FIRST_HISTOGRAM + HISTOGRAM_CELLS,
  /** The same of one that had to wait, and three parts of it: */
  totalUs: FIRST_HISTOGRAM + 2 * HISTOGRAM_CELLS,
  /** before it was looked at, because of what the client had asked earlier; */
  queueUs: FIRST_HISTOGRAM + 3 * HISTOGRAM_CELLS,
  /** for records, or for the other members of a group; */
  remoteUs: FIRST_HISTOGRAM + 4 * HISTOGRAM_CELLS,
  /** and what is left. */
  localUs: FIRST_HISTOGRAM + 5 * HISTOGRAM_CELLS,
  /** For which clients above their quota had to pause. */
  throttledUs: FIRST_HISTOGRAM + 6 * HISTOGRAM_CELLS,
} as const;
export const API_CELLS = FIRST_HISTOGRAM + 7 * HISTOGRAM_CELLS;
