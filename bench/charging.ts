// Measures the overhead of quotas: nanoseconds per request with and without a quota, on one worker
// and on four, and the memory for 100,000 clients with quotas.
//
//   node --expose-gc bench/charging.ts

import { Account, Quotas } from "../src/actors/front-door/quotas/quotas.ts";
import type { RequestContext } from "../src/actors/front-door/request-context.ts";
import { MetadataImage } from "../src/metadata/image.ts";
import { ANONYMOUS } from "../src/security/principal.ts";

const REQUESTS = 2_000;
/** Rounds are short so that many of them run without interference from other processes. */
const ROUNDS = 10_000;
const PRODUCE = 0;
const FETCH = 1;

const quotaNames = ["producer_byte_rate", "consumer_byte_rate"];
const now = performance.now.bind(performance);

function quotasOf(names: readonly string[], doorCount: number, perSecond = 1e12): Quotas {
  const out = { workerIndex: 0, run: () => {}, tell: () => {} };
  const quotas = new Quotas(out as never, doorCount, now);
  quotas.allowances.configure(10_000);
  const image = new MetadataImage();
  for (const key of names) {
    const entity = [{ entityType: "client-id", entityName: null }];
    const value = { entity, key, value: perSecond, remove: false };
    image.apply({ kind: "ClientQuotaRecord", value });
  }
  quotas.follow(image);
  return quotas;
}

function contextOf(clientId: string): RequestContext {
  const connection = { login: undefined, account: new Account() };
  const context = { connection, principal: ANONYMOUS, clientId, throttleTimeMs: 0, workMs: 0 };
  return context as unknown as RequestContext;
}

/** Mirrors the quota calls that the request pipeline and the fetch handler make. */
function serve(quotas: Quotas, context: RequestContext, apiKey: number): number {
  let served = quotas.timesRequests ? 1 : 0;
  if (apiKey === FETCH) {
    served += Math.min(50_000_000, quotas.fetchBytesMax(context));
    served += quotas.mayFetch(context, 10_000) ? 1 : 0;
  }
  if (quotas.isInForce) quotas.charge(context, apiKey, 10_000, true);
  return served;
}

function measure(what: string, quotas: Quotas, apiKey: number): void {
  const contexts = Array.from({ length: 32 }, (_, at) => contextOf(`client-${at}`));
  let served = 0;
  const rounds = Array.from({ length: ROUNDS }, () => {
    const sinceMs = now();
    for (let at = 0; at < REQUESTS; at++) served += serve(quotas, contexts[at & 31]!, apiKey);
    return (1e6 * (now() - sinceMs)) / REQUESTS;
  }).toSorted((a, b) => a - b);
  const [least, median] = [rounds[ROUNDS / 100]!, rounds[ROUNDS / 2]!];
  const api = apiKey === FETCH ? "fetch" : "produce";
  console.log(
    `${what}: ${least.toFixed(1)} ns per ${api} at best (p1), ${median.toFixed(1)} ns median`,
    served > 0 ? "" : " ",
  );
}

for (const apiKey of [PRODUCE, FETCH]) {
  measure("no quota", quotasOf([], 4), apiKey);
  measure("a quota, one worker", quotasOf(quotaNames, 1), apiKey);
  measure("a quota, four workers", quotasOf(quotaNames, 4), apiKey);
}

const quotas = quotasOf(quotaNames, 1, 1_000);
globalThis.gc?.();
const before = process.memoryUsage().heapUsed;
for (let at = 0; at < 100_000; at++) {
  quotas.charge(contextOf(`client-number-${at}`), PRODUCE, 10_000, true);
}
globalThis.gc?.();
const megabytes = (process.memoryUsage().heapUsed - before) / 2 ** 20;
const kept = quotas.allowances.size;
console.log(`100,000 clients: ${megabytes.toFixed(1)} MiB, ${kept} allowances tracked`);
