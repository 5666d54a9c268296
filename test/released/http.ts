// Describes a version's HTTP routes: status, content type, JSON fields, and metrics with their
// types and labels.

import { once } from "node:events";
import { request } from "node:http";
import type * as Library from "../../src/library/index.ts";
import { parseMetrics } from "../support/metrics-text.ts";
import { clientOf, Load } from "./load.ts";

type Question = readonly [method: string, path: string, headers?: Readonly<Record<string, string>>];

const openMetrics = { accept: "application/openmetrics-text; version=1.0.0" };
const questions: readonly Question[] = [
  ["GET", "/health/live"],
  ["GET", "/health/ready"],
  ["HEAD", "/health/ready"],
  ["GET", "/metrics"],
  ["GET", "/metrics", openMetrics],
  ["GET", "/metrics", { "accept-encoding": "gzip" }],
  ["GET", "/api/history"],
  ["GET", "/api/history?topic=orders"],
  ["GET", "/api/history?group=readers&limit=5"],
  ["GET", "/api/history?node=1&fromMs=0&toMs=1"],
  ["GET", "/api/history?unknown=1"],
  ["GET", "/unknown"],
  ["POST", "/metrics"],
  ["GET", "/metrics", { host: "unknown.example" }],
];

/** Starts a node of that version, uses it, and returns lines for offers.ts. */
export async function describeHttp({ Gofka }: typeof Library): Promise<string> {
  await using node = await Gofka.start({ config: { "gofka.http.port": 0 }, logLevel: "silent" });
  await use(node.port);
  const { port } = node["node"].http!;
  const routes = questions.map(async (question) => await answerTo(port, question));
  return (await Promise.all(routes)).map((each) => `${JSON.stringify(each)}\n`).join("");
}

/** Creates a topic with records and settings, and a group that has read them. */
async function use(port: number): Promise<void> {
  const client = clientOf([port]);
  await client.createTopic({ name: "orders", partitions: 2, configs: { "retention.ms": "-1" } });
  client.close();
  const load = new Load([port], "orders", 2);
  await load.goesOn();
  await load.stop();
  load.close();
}

async function answerTo(port: number, [method, path, headers = {}]: Question): Promise<object> {
  const asked = request({ host: "127.0.0.1", port, method, path, headers });
  asked.end();
  const [answer] = await once(asked, "response");
  const text = Buffer.concat(await answer.toArray()).toString();
  const { "content-type": type, "content-encoding": encoding, allow } = answer.headers;
  const given = Object.entries(headers).map((each) => ` ${each.join(": ")}`);
  const found = { status: answer.statusCode, type, encoding, allow };
  const offer = { name: [method, " ", path, ...given].join(""), kind: "route", ...found };
  // Request headers don't change the field names.
  if (given.length > 0 || text === "") return offer;
  const names = type?.startsWith("application/json")
    ? fieldsIn(JSON.parse(text), "")
    : metricsIn(text);
  return { ...offer, names: [...new Set(names)] };
}

/** Returns field paths such as `events[].atMs`. */
function fieldsIn(value: unknown, path: string): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((each) => fieldsIn(each, `${path}[]`));
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) => {
    const field = path === "" ? name : `${path}.${name}`;
    return [field, ...fieldsIn(inner, field)];
  });
}

/** Returns descriptions such as `gauge kafka_log_log_size{partition,topic}`. */
function metricsIn(text: string): readonly string[] {
  const { types, samples } = parseMetrics(text);
  const typeOf = (series: string): string | undefined =>
    types.get(series) ?? types.get(series.replace(/_(?:bucket|sum|count)$/, ""));
  return [...samples].flatMap(([series, found]) =>
    found.map(({ labels }) => `${typeOf(series)} ${series}{${Object.keys(labels).join()}}`),
  );
}
