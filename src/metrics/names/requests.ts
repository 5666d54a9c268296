// Requests by API: Kafka's `RequestMetrics`. Times are of the last minute or two.

import type { ApiCounts } from "../../actors/front-door/counters/reading.ts";
import type { Histogram } from "../../base/histogram.ts";
import { apis as declared } from "../../../protocol/src/kafka/api-keys.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Facts } from "../facts.ts";
import type { Metric, Put } from "../metric.ts";
import { counter, gauge, labels } from "../metric.ts";

const PRODUCE = 0;
const FETCH = 1;
const VERSIONS_MAX = 32;
/** As Kafka's exporter rules write them. */
export const quantiles: readonly (readonly [string, number])[] = [
  ["0.50", 0.5],
  ["0.75", 0.75],
  ["0.95", 0.95],
  ["0.98", 0.98],
  ["0.99", 0.99],
  ["0.999", 0.999],
];

const names = new Map(declared.map(({ key, name }) => [key, name]));
const errors = Object.entries(ErrorCode);

/** Fetches are told twice, as in Kafka: followers do not fetch by requests here, so all are consumers'. */
export function namesOf({ apiKey }: ApiCounts): readonly string[] {
  const name = names.get(apiKey) ?? String(apiKey);
  return apiKey === FETCH ? [name, "FetchConsumer"] : [name];
}

/** Of how many partitions the answer to a Produce request was this. */
export function errorsOfProduce(apis: readonly ApiCounts[], errorCode: ErrorCode): number {
  return apis
    .filter(({ apiKey }) => apiKey === PRODUCE)
    .reduce((sum, api) => sum + api.errors(errorCode), 0);
}

type Measured = (api: ApiCounts) => Histogram;

/** Percentiles of what a histogram has got lately. */
export function putQuantiles(
  { memory }: Facts,
  put: Put,
  key: string,
  measured: Histogram,
  { scale = 1, ...more }: { readonly scale?: number; readonly request?: string } = {},
): void {
  const recent = memory.recent.histogram(key, measured);
  for (const [quantile, share] of quantiles) {
    put(labels({ quantile, ...more }), scale * recent.percentile(share));
  }
}

function distribution(name: string, help: string, of: Measured, scale: number): readonly Metric[] {
  const full = `kafka_network_requestmetrics_${name}`;
  return [
    gauge(full, help, (facts, put) => {
      for (const api of facts.apis) {
        for (const request of namesOf(api)) {
          putQuantiles(facts, put, `${name} ${request}`, of(api), { scale, request });
        }
      }
    }),
    counter(`${full}_count_total`, `How often that was measured: ${help}`, ({ apis }, put) => {
      for (const api of apis) {
        for (const request of namesOf(api)) put(labels({ request }), of(api).count);
      }
    }),
  ];
}

const time = (name: string, part: Parameters<ApiCounts["time"]>[0], help: string) =>
  distribution(name, help, (api) => api.time(part), 1 / 1000);

const throttled = (api: ApiCounts): Histogram => api.throttled;

export const requestMetrics: readonly Metric[] = [
  counter(
    "kafka_network_requestmetrics_requests_total",
    "Requests by API and version.",
    ({ apis }, put) => {
      for (const api of apis) {
        for (let version = 0; version < VERSIONS_MAX; version++) {
          const count = api.requests(version);
          if (count === 0) continue;
          for (const request of namesOf(api)) put(labels({ request, version }), count);
        }
      }
    },
  ),
  counter(
    "kafka_network_requestmetrics_errors_total",
    "Error codes in responses, each of them by its name; NONE is none.",
    ({ apis }, put) => {
      for (const api of apis) {
        for (const [error, code] of errors) {
          const count = api.errors(code);
          if (count === 0) continue;
          for (const request of namesOf(api)) put(labels({ error, request }), count);
        }
      }
    },
  ),
  ...distribution("requestbytes", "Bytes of a request.", (api) => api.requestBytes, 1),
  ...time("totaltimems", "totalUs", "Milliseconds from a request to its response."),
  ...time(
    "requestqueuetimems",
    "queueUs",
    "Milliseconds for which a request waited for earlier ones of its client.",
  ),
  ...time("localtimems", "localUs", "Milliseconds in which this node worked on a request."),
  ...time(
    "remotetimems",
    "remoteUs",
    "Milliseconds for which a request waited for records, or for other members of a group.",
  ),
  ...distribution(
    "throttletimems",
    "Milliseconds for which clients had to pause because of their quotas.",
    throttled,
    1 / 1000,
  ),
];
