// Records the public interface of a version of Gofka (see README.md).
//
//   node test/released/record.ts programs-N /path/to/that/version

import { spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { ConfigDefinition } from "../../src/config/definition.ts";
import type * as Keys from "../../src/config/keys.ts";
import type * as Library from "../../src/library/index.ts";
import { gatherDeclarations } from "../../tools/declarations.ts";
import { readRows } from "../config/kafka/rows.ts";
import { valuesFor } from "../config/values.ts";
import { cases, parsersOf } from "./commands.ts";
import { describeHttp } from "./http.ts";
import { describePython } from "./python.ts";
import { modules, recorded } from "./recorded.ts";
import type { Level, Setting } from "./settings-judge.ts";
import { judgeOf } from "./settings-judge.ts";
import { describeVerbs } from "./verbs.ts";

const [name, path] = process.argv.slice(2);
if (name === undefined || path === undefined) throw new Error("record.ts NAME VERSION");
const root = resolve(path);
const folder = join(import.meta.dirname, name);

/** Members that aren't public. */
const internals: readonly RegExp[] = [
  /^ *\/\*\*[^]*?\*\/\n/gm,
  /^ +(?:private|#private)\b.*\n/gm,
  /, identity\?: StreamsPorts\["identity"\]/g,
  /^ +constructor\((?!.*\b(?:Kafka|Streams|Threaded|StreamsBuilder|TestDriver)Options\)).*\n/gm,
  /^ +readonly (?:flow|rows|repartitionName)\b.*\n/gm,
  // A topology's parts, which `describe()` shows.
  /^ +readonly (?:nodes|stores|globalStores|repartitionTopics|sourceChangelogs|copartitioned|merged): (?:Map|GlobalStore|\(readonly string).*\n/gm,
];

/** Returns the types of each module in the package. */
function types(): Readonly<Record<string, string>> {
  const compiled = mkdtempSync(join(tmpdir(), "released-types-"));
  const words = ["-p", join(root, "tsconfig.build.json"), "--outDir", compiled];
  const { status, stdout } = spawnSync("tsc", words, { encoding: "utf8" });
  if (status !== 0) throw new Error(stdout);
  const texts = Object.entries(modules).map(([file, module]) => {
    const declarations = join(compiled, `${module.split("/")[1] ?? "index"}.d.ts`);
    const gathered = gatherDeclarations(declarations);
    const shown = internals.reduce((text, internal) => text.replaceAll(internal, ""), gathered);
    // Gather again, to drop the types that only internal members needed.
    writeFileSync(declarations, shown);
    return [file, gatherDeclarations(declarations).replaceAll("    ", "  ")];
  });
  rmSync(compiled, { recursive: true });
  return Object.fromEntries(texts);
}

/** Values that Kafka rejects. Some versions of Gofka accepted them by mistake. */
const refusedByKafka = new Set(
  ["starts.tsv", "changes.tsv"]
    .flatMap((file) => readRows(join(import.meta.dirname, "../config/kafka", file)))
    .filter(({ verdict }) => verdict !== "ok")
    .map(({ level, name: key, value }) => [level, key, value].join("\t")),
);

/** Valid values that the generic candidates don't cover. */
const special: Readonly<Record<string, string>> = {
  "advertised.listeners": "PLAINTEXT://127.0.0.1:9092",
  "gofka.cluster.id": "4L6g3nShT-eMCtK--X86sw",
  "inter.broker.listener.name": "PLAINTEXT",
};
/** Keys without their own definition: per-listener, passed through, or ignored. */
const undefinedKeys: readonly (readonly [key: string, text: string])[] = [
  ["config.providers.env.class", "org.apache.kafka.common.config.provider.EnvVarConfigProvider"],
  ["inter.broker.protocol.version", "3.6"],
  ["listener.name.plaintext.max.connections", "100"],
  ["log.message.format.version", "3.0-IV1"],
  ["port", "9092"],
  ["rlmm.config.replication.factor", "1"],
  ["rsm.config.bucket", "logs"],
  ["zookeeper.connect", "localhost:2181"],
];
const TEXTS_MAX = 3;

/** Returns the default, and the first and last accepted candidates. */
function textsOf(
  definition: ConfigDefinition,
  level: Level,
  isTaken: (setting: Setting) => boolean,
): readonly string[] {
  const { name: key, defaultValue } = definition;
  const texts = [defaultValue ?? "", special[key] ?? "", ...valuesFor(definition)];
  const taken = [...new Set(texts)].filter((text) => isTaken({ level, key, text }));
  const usual = taken.filter((text) => !refusedByKafka.has([level, key, text].join("\t")));
  const chosen = usual.length > 0 ? usual : taken;
  return [...new Set([...chosen.slice(0, TEXTS_MAX - 1), ...chosen.slice(-1)])];
}

async function settings(): Promise<string> {
  const judge = await judgeOf(root);
  const keys = (await import(join(root, "src/config/keys.ts"))) as typeof Keys;
  const valueOf = (setting: Setting): string | undefined => {
    try {
      const verdict = judge(setting);
      return "value" in verdict ? verdict.value : undefined;
    } catch {
      // That version crashed on this value.
      return undefined;
    }
  };
  const tables = [
    ["start", keys.brokerKeys],
    ["broker", keys.brokerKeys],
    ["all brokers", keys.brokerKeys],
    ["topic", keys.topicKeys],
    ["group", keys.groupKeys],
  ] as const;
  const chosen = tables.flatMap(([level, definitions]) =>
    [...definitions.values()].flatMap((definition) =>
      textsOf(definition, level, (setting) => valueOf(setting) !== undefined).map((text) => {
        return { level, key: definition.name, text };
      }),
    ),
  );
  const others = undefinedKeys.map(([key, text]) => ({ level: "start", key, text }) as const);
  return [...chosen, ...others]
    .map((setting) => `${[...Object.values(setting), valueOf(setting)].join("\t")}\n`)
    .join("");
}

function isInvalid(parsed: unknown): boolean {
  return (parsed as { readonly command?: unknown }).command === "invalid";
}

async function commands(): Promise<string> {
  const parse = await parsersOf(root);
  return cases
    .map((words) => ({ words, parsed: parse(words) }))
    .filter(({ parsed }) => typeof parsed !== "string" && !isInvalid(parsed))
    .map((line) => `${JSON.stringify(line)}\n`)
    .join("");
}

/** Files that commands, systemd units and Compose files name. */
function paths(): string {
  const { bin, exports: exported } = JSON.parse(
    readFileSync(join(root, "package.json"), "utf8"),
  ) as { bin: Readonly<Record<string, string>>; exports: unknown };
  const made = JSON.stringify([bin, exported]).match(/dist\/[\w.]+/g) ?? [];
  const deploy = readdirSync(join(root, "deploy")).map((file) => `deploy/${file}`);
  return [...new Set([...made, "src/main.ts", ...deploy])].map((path) => `${path}\n`).join("");
}

/** Users have their own copies of these files. */
function copySettingsFiles(): void {
  const files = readdirSync(join(root, "deploy")).filter((file) => file.endsWith(".properties"));
  for (const file of files) cpSync(join(root, "deploy", file), join(folder, file));
}

/** Writes only the lines that no earlier version has, since those are already tested. */
function writeNew(file: string, text: string): void {
  const earlier = new Set(
    recorded(file).flatMap(([version, lines]) => (version === name ? [] : lines)),
  );
  const lines = text.split("\n").filter((line) => line === "" || !earlier.has(line));
  writeFileSync(join(folder, file), lines.join("\n"));
}

/** Lists the runtime exports of each module. */
async function exportedValues(): Promise<string> {
  const sources = {
    gofka: "src/library/index.ts",
    "gofka/client": "clients/node/src/index.ts",
    "gofka/streams": "clients/streams/src/index.ts",
    "gofka/testing": "src/library/testing.ts",
  };
  const names = Object.entries(sources).map(async ([module, source]) => {
    const values = Object.keys((await import(join(root, source))) as object);
    return values.map((value) => `${module} ${value}\n`);
  });
  return (await Promise.all(names)).flat().join("");
}

mkdirSync(folder, { recursive: true });
copySettingsFiles();
for (const [file, text] of Object.entries(types())) writeFileSync(join(folder, file), text);
writeNew("exports.txt", await exportedValues());
writeNew("paths.txt", paths());
writeNew("settings.tsv", await settings());
writeNew("commands.jsonl", await commands());
writeNew("verbs.jsonl", await describeVerbs(root));
writeNew("python.jsonl", describePython(join(root, "clients/python/src")));
const library = (await import(join(root, "src/library/index.ts"))) as typeof Library;
writeNew("http.jsonl", await describeHttp(library));
