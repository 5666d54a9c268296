// Counts the requests of one connection. It remembers in which rows they are counted, since a client sends
// the same few kinds of requests under the same client id.
//
// Hot.

import type { ErrorCounter } from "../../../../protocol/src/kafka/schema/error-counter.ts";
import type { Principal } from "../../../security/principal.ts";
import { apiCell, apiHistogram, userCell } from "./cells.ts";
import { OTHERS } from "./count-table.ts";
import type { Counters } from "./counters.ts";
import { observe } from "../../../base/histogram.ts";
import { nameOf } from "./reading.ts";

/** What is counted of a request that has been served. */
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
  /** Of its response. */
  readonly slot: { readonly bytes: number };
  readonly arrivedMs: number;
};

/** Clients may call themselves by 32 KiB: such are counted with the others, and nothing keeps their names. */
const CLIENT_ID_LENGTH_MAX = 255;

// Constants of this module cost nothing; properties of an object of another one do.
const { firstVersion, noError, responseBytes } = apiCell;
const { requestBytes, atOnceUs, totalUs, queueUs, remoteUs, localUs, throttledUs } = apiHistogram;
const { bytesIn, bytesOut, requestUs } = userCell;

export class ConnectionCounters {
  readonly #counters: Counters;
  readonly #listener: string;
  /** By API key, where its row begins. */
  readonly #apis: (number | undefined)[] = [];
  #principal: Principal | undefined;
  /** undefined: that of the next request is looked up. */
  #clientId: string | null | undefined;
  #userAt = 0;
  #clientAt = 0;
  #generation = -1;

  constructor(counters: Counters, listener: string) {
    this.#counters = counters;
    this.#listener = listener;
  }

  /** Of the last request. One that is too long to be kept is not known. */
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
    ofUser[userAt + bytesIn]! += frameBytes;
    ofUser[userAt + bytesOut]! += slot.bytes;
    ofUser[userAt + requestUs]! += spentUs;
    ofClient[clientAt + bytesIn]! += frameBytes;
    ofClient[clientAt + bytesOut]! += slot.bytes;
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
