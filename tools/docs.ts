// Regenerates the generated sections of docs/, such as the API and layer tables, and the dashboards
// and alerts in deploy/, and the console's API types. test/docs.test.ts fails if they are out of date.
//
//   node tools/docs.ts

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { handlers } from "../src/actors/front-door/handlers/index.ts";
import { attributes } from "../src/actors/front-door/tracing.ts";
import { eventFields, happenings } from "../protocol/src/kafka/history-event.ts";
import { plantedBugs } from "../simulator/src/bugs/single-node.ts";
import { clusterBugs } from "../simulator/src/bugs/cluster.ts";
import { apis } from "../protocol/src/kafka/api-keys.ts";
import { mermaid } from "../test/tidy/graph.ts";
import { layers } from "../test/tidy/layers.ts";
import { readTree } from "../test/tidy/tree.ts";
import { routes } from "../src/rest/routes/index.ts";
import { needsOf } from "./access-table.ts";
import { apiTypes } from "./api-types.ts";
import { commandReference } from "./command-reference.ts";
import { clientReference } from "./client-reference.ts";
import { monitoringFiles } from "./monitoring/files.ts";
import { metricsPage } from "./monitoring/tables.ts";

const root = join(import.meta.dirname, "..");
const API_TYPES = "console/src/api/operations.ts";

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  return [line(head), line(head.map(() => "---")), ...rows.map(line)].join("\n");
}

const range = ([first, last]: readonly [number, number]): string =>
  first === last ? `${first}` : `${first}-${last}`;

function apiTable(): string {
  const rows = handlers
    .toSorted((a, b) => a.apiKey - b.apiKey)
    .map(({ apiKey, name, versions, advertised }) => [
      `${apiKey}`,
      name,
      range(versions),
      range(versions) === range(advertised) ? "the same" : range(advertised),
    ]);
  return table(["key", "API", "versions served", "advertised"], rows);
}

function needsTable(): string {
  const rows = handlers.flatMap((handler) =>
    [...needsOf(handler)].map(([need, refused]) => [handler.name, need, refused]),
  );
  return table(["API", "required permission", "if denied"], rows);
}

function declaredOnly(): string {
  const served = new Set(handlers.map(({ apiKey }) => apiKey));
  const rest = apis.filter(({ key }) => !served.has(key));
  return rest.map(({ key, name }) => `${name} (${key})`).join(", ");
}

const words = (list: readonly string[]): string => {
  if (list.length === 0) return "nothing";
  return list
    .map((each) => (each === "*" ? "all but entries and adapters" : each === "**" ? "all" : each))
    .join(", ");
};
const outside = (list: readonly string[]): string =>
  list.length === 0 ? "none" : list.includes("*") ? "all" : list.join(", ");

function layerTable(): string {
  const rows = layers.map(({ at, imports, builtins, packages }) => [
    `\`${at}\``,
    words(imports),
    outside(builtins),
    outside(packages),
  ]);
  return table(["folder", "may import, besides itself", "Node built-ins", "npm packages"], rows);
}

const clusterBugTable = (): string =>
  table(
    ["planted bug", "effect", "seed"],
    clusterBugs.map(({ name, what, seed }) => [`\`${name}\``, what, `${seed}`]),
  );
const plantedBugTable = (): string =>
  table(
    ["planted bug", "effect"],
    plantedBugs.map(({ name, what }) => [`\`${name}\``, what]),
  );

/** Renders a diff of the service in docs/examples/moving, from kafkajs to Gofka. */
function movedService(): string {
  const read = (name: string): readonly string[] =>
    readFileSync(join(root, "docs/examples/moving", name), "utf8")
      .trimEnd()
      .split("\n");
  const [before, after] = [read("with-kafkajs.mjs"), read("with-gofka.mjs")];
  const lines: string[] = [];
  let at = 0;
  for (const line of before) {
    if (line === after[at]) lines.push(`  ${after[at++]}`.trimEnd());
    else if (after.includes(line, at)) {
      while (after[at] !== line) lines.push(`+ ${after[at++]}`);
      lines.push(`  ${after[at++]}`.trimEnd());
    } else lines.push(`- ${line}`);
  }
  return `\`\`\`diff\n${lines.join("\n")}\n\`\`\``;
}

const happeningTable = (): string =>
  table(
    ["kind", "meaning"],
    Object.entries(happenings).map(([name, what]) => [`\`${name}\``, what]),
  );
const historyFieldTable = (): string =>
  table(
    ["field", "applies to", "meaning"],
    Object.entries(eventFields).map(([name, [of, what]]) => [`\`${name}\``, of, what]),
  );
const spanTable = (): string =>
  table(
    ["attribute", "meaning"],
    Object.values(attributes).map(([name, what]) => [`\`${name}\``, what]),
  );

function routeTables(): string {
  const sections = [...Map.groupBy(routes, ({ tag }) => tag)].map(([tag, tagged]) => {
    const rows = tagged.map(({ method, path, summary }) => [
      `\`${method} ${path.replace("/v3/clusters/{cluster_id}/", "…/")}\``,
      summary,
    ]);
    return `### ${tag}\n\n${table(["route", "action"], rows)}`;
  });
  return sections.join("\n\n");
}

const parts: Readonly<Record<string, Readonly<Record<string, () => string>>>> = {
  "docs/AUTHORIZATION.md": { needs: needsTable },
  "docs/COMMAND-LINE.md": commandReference,
  "docs/CLIENT-REFERENCE.md": { exports: clientReference },
  "docs/CLIENT-FROM-KAFKAJS.md": { moved: movedService },
  "docs/COMPATIBILITY.md": { apis: apiTable, "not-served": declaredOnly },
  "docs/HISTORY.md": {
    happenings: happeningTable,
    "history-fields": historyFieldTable,
    "span-attributes": spanTable,
  },
  "docs/METRICS.md": metricsPage,
  "docs/REST-API.md": { routes: routeTables },
  "docs/RELIABILITY.md": { "cluster-bugs": clusterBugTable, "planted-bugs": plantedBugTable },
  "docs/ARCHITECTURE.md": {
    layers: layerTable,
    graph: () => `\`\`\`mermaid\n${mermaid(readTree(root))}\n\`\`\``,
  },
};

/** Returns the current and the expected text of each generated file. */
export function renderedPages(): ReadonlyMap<string, { is: string; shouldBe: string }> {
  const pages = new Map<string, { is: string; shouldBe: string }>();
  for (const [page, generated] of Object.entries(parts)) {
    const is = readFileSync(join(root, page), "utf8");
    let shouldBe = is;
    for (const [name, render] of Object.entries(generated)) {
      const marked = new RegExp(`(<!-- ${name} -->\\n)[^]*?(<!-- /${name} -->)`);
      if (!marked.test(shouldBe)) throw new Error(`${page} has no marker for ${name}`);
      shouldBe = shouldBe.replace(marked, (_, open: string, close: string) => {
        return `${open}\n${render()}\n\n${close}`;
      });
    }
    pages.set(page, { is, shouldBe });
  }
  for (const [page, shouldBe] of [...monitoringFiles(), [API_TYPES, apiTypes()] as const]) {
    const path = join(root, page);
    pages.set(page, { is: existsSync(path) ? readFileSync(path, "utf8") : "", shouldBe });
  }
  return pages;
}

if (import.meta.main) {
  for (const [page, { is, shouldBe }] of renderedPages()) {
    if (is === shouldBe) continue;
    writeFileSync(join(root, page), shouldBe);
    console.log(`${page} written`);
  }
}
