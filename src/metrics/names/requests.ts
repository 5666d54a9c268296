// Request metrics per API: Kafka's `RequestMetrics`. Percentiles cover the last minute or two.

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
/** Label values as Kafka's exporter rules format them. */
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

/**
 * Fetch is also reported as FetchConsumer, as in Kafka. Followers don't send Fetch requests here.
 */
export function namesOf({ apiKey }: ApiCounts): readonly string[] {
  const name = names.get(apiKey) ?? String(apiKey);
  return apiKey === FETCH ? [name, "FetchConsumer"] : [name];
}

/** Counts the partitions for which Produce returned this error. */
export function errorsOfProduce(apis: readonly ApiCounts[], errorCode: ErrorCode): number {
  return apis
    .filter(({ apiKey }) => apiKey === PRODUCE)
    .reduce((sum, api) => sum + api.errors(errorCode), 0);
}

type Measured = (api: ApiCounts) => Histogram;

/** Writes the percentiles of a histogram's recent samples. */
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
    counter(`${full}_count_total`, `Number of samples for: ${help}`, ({ apis }, put) => {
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
    "Error codes in responses, by name. NONE means success.",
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
  ...distribution("requestbytes", "Request size in bytes.", (api) => api.requestBytes, 1),
  ...time("totaltimems", "totalUs", "Milliseconds from a request to its response."),
  ...time(
    "requestqueuetimems",
    "queueUs",
    "Milliseconds that a request waited behind earlier ones from its client.",
  ),
  ...time("localtimems", "localUs", "Milliseconds that this node spent processing a request."),
  ...time(
    "remotetimems",
    "remoteUs",
    "Milliseconds that a request waited for records or for other group members.",
  ),
  ...distribution(
    "throttletimems",
    "Milliseconds that clients were throttled by their quotas.",
    throttled,
    1 / 1000,
  ),
];
