// The layer table: which folder may import what. docs/ARCHITECTURE.md shows a generated copy.

import { within } from "../../tools/products.ts";
import type { Import, Source } from "./source.ts";
import { resolvePath } from "./source.ts";

export type Layer = {
  /** A folder or file. The longest match applies. */
  readonly at: string;
  /**
   * Folders or files that the layer may import besides its own. `type x` allows only the types of
   * `x`. `*` allows everything except entry points and adapters, and `**` allows those too.
   */
  readonly imports: readonly string[];
  readonly builtins: readonly string[];
  readonly packages: readonly string[];
};

const sharedBase = "protocol/src/base";
const sharedPorts = "type protocol/src/ports.ts";
const sharedAdapters = "protocol/src/adapters";
const codec = "protocol/src/codec";
const kafka = "protocol/src/kafka";
const sasl = "protocol/src/sasl";
const properties = "protocol/src/properties";
const publicClient = "clients/node/src/index.ts";
const base = [sharedBase, "src/base"];

/** Real implementations of the ports: the only code that touches the outside world. */
const adapters = [
  sharedAdapters,
  "src/storage/real-disk",
  "src/storage/directory-lock",
  "src/net",
  "src/http",
  "src/rest",
  "src/records",
  "src/reports",
  "console/src",
  "src/tracing",
  "src/runtime/threads",
  "clients/streams/src/state/disk",
  "clients/streams/src/threads",
];

const nodeEntries = ["src/main.ts", "src/cli", "src/start", "src/library"];
const streamsEntries = ["index.ts", "streams-thread-main.ts"].map(
  (file) => `clients/streams/src/${file}`,
);
/** Entry points of processes, threads and packages. Only other entry points may import them. */
const entries = [
  ...nodeEntries,
  ...streamsEntries,
  "clients/node/src/index.ts",
  "simulator/src/main.ts",
];

/** Building blocks for all coordinators. Not an actor, so any actor may import it. */
const coordinatorKit = "src/actors/coordinator";

const all = ["*"];
const layer = (
  at: string,
  imports: readonly string[],
  builtins: readonly string[] = [],
  packages: readonly string[] = [],
): Layer => ({ at, imports, builtins, packages });
const node = (...names: readonly string[]): string[] => names.map((name) => `node:${name}`);

const actorBasics = [...base, kafka, "src/runtime/actor.ts", "src/runtime/routine.ts"];

/** The two halves of a replicator share these files, and don't import each other. */
const replicatorHalf = (half: string): Layer =>
  layer(`src/actors/replication/${half}`, [
    ...actorBasics,
    "src/actors/partition/messages.ts",
    "src/actors/replication/wire.ts",
    "src/actors/replication/events.ts",
    "src/actors/replication/messages.ts",
  ]);

export const layers: readonly Layer[] = [
  layer(sharedBase, []),
  layer(`${sharedBase}/sqlite.ts`, [], node("sqlite")),
  layer("protocol/src/ports.ts", [`type ${sharedBase}`]),
  layer(codec, [sharedBase], node("zlib", "buffer", "module"), ["@node-rs/crc32", "snappy"]),
  layer(kafka, [sharedBase, codec], node("buffer")),
  layer(sasl, [sharedBase], node("crypto")),
  layer(properties, [sharedBase]),
  layer(
    sharedAdapters,
    [sharedBase, sharedPorts],
    node("net", "tls", "crypto", "fs", "worker_threads"),
    ["comlink"],
  ),

  layer("src/base", [sharedBase]),
  layer("src/config", [...base, properties]),
  layer("src/metadata", [...base, kafka, "src/config", "src/security/acl.ts"]),
  // Its uses of node:crypto are pure functions of their arguments.
  layer("src/security", [...base, sasl, "type src/config/authorizer-config.ts"], node("crypto")),
  layer("src/runtime", [...base, sharedPorts]),
  layer("src/runtime/envelope.ts", [...base, "src/runtime"], [], ["msgpackr"]),
  layer(
    "src/runtime/threads",
    [...base, sharedAdapters, "src/runtime"],
    node("fs", "worker_threads", "diagnostics_channel", "os", "url", "crypto").concat(
      node("perf_hooks", "v8", "vm", "tty", "module", "path"),
    ),
    ["piscina", "comlink", "pino", "pino-pretty"],
  ),
  layer("src/storage", [
    ...base,
    `${kafka}/record-batch.ts`,
    `${kafka}/record-batch`,
    "src/runtime/ports.ts",
    "src/runtime/routine.ts",
  ]),
  layer(
    "src/storage/real-disk",
    [...base, sharedAdapters, "src/runtime"],
    node("fs", "fs/promises", "path"),
    ["pino"],
  ),
  layer(
    "src/storage/directory-lock",
    [...base, "src/runtime"],
    node("fs", "net", "os", "path", "sqlite"),
  ),
  layer(
    "src/net",
    [...base, sharedAdapters, "src/runtime", `${kafka}/frame.ts`],
    node("net", "tls", "crypto", "dns/promises", "fs", "os"),
    ["@grpc/grpc-js", "pino"],
  ),
  layer("src/metrics", [
    ...base,
    `${kafka}/api-keys.ts`,
    `${kafka}/error-codes.ts`,
    "src/actors/front-door/counters/reading.ts",
    "src/actors/meter/rows.ts",
    "type src/actors",
    "type src/node/node-report.ts",
    "type src/runtime",
  ]),
  // Runs on its own thread and reaches the node only through messages.
  layer(
    "src/http",
    [
      ...base,
      "src/metrics",
      "type src/config/http-config.ts",
      `${kafka}/history-query.ts`,
      "type src/node/health.ts",
      "type src/node/node-report.ts",
      "type src/runtime",
      "type src/actors",
    ],
    node("fs", "http", "net", "os", "stream", "tls", "worker_threads", "zlib"),
  ),
  // Connects the REST API to its node, on the API thread.
  layer(
    "src/http/api",
    [
      ...base,
      publicClient,
      "src/rest",
      "src/actors/internal-link/messages.ts",
      "src/config/principal-rules.ts",
      "type src/config/http-config.ts",
      "type src/http",
      "type src/runtime",
    ],
    node("crypto", "stream"),
  ),
  // These three are clients of a cluster, and use only what `gofka/client` exports.
  layer("src/records", [sharedBase, publicClient], node("buffer"), ["avsc", "protobufjs", "re2js"]),

  layer("src/reports", [
    sharedBase,
    "src/base",
    publicClient,
    `${kafka}/history-event.ts`,
    `${kafka}/curves.ts`,
    "src/metadata/features.ts",
    "src/metadata/replicas.ts",
    "src/metadata/topic-names.ts",
    "src/storage/data-directory/disk-reserve.ts",
  ]),

  layer(
    "src/rest",
    [sharedBase, publicClient, "src/records", "src/reports"],
    node("http", "stream", "crypto", "events", "net", "tls", "util", "zlib"),
    ["fastify", "typebox", "openid-client"],
  ),

  layer("console/src", ["src/records/json-text.ts"], [], ["preact", "@preact/signals", "uplot"]),
  layer("console/bundle.ts", [], node("path"), ["esbuild"]),

  layer(
    "src/tracing",
    [...base, "type src/config/monitoring-config.ts", "type src/runtime"],
    node("http", "https"),
  ),
  layer("src/actors", [
    ...actorBasics,
    sasl,
    properties,
    "src/storage",
    "src/config",
    "src/metadata",
    "src/security",
    "src/runtime/pace.ts",
    "src/runtime/serial-queue.ts",
    "type src/runtime/ports.ts",
  ]),
  layer(coordinatorKit, [...actorBasics, "src/actors/partition/messages.ts"]),
  replicatorHalf("leader"),
  replicatorHalf("follower"),
  layer("src/node", ["protocol/src", "src"]),
  ...nodeEntries.map((at) => layer(at, ["**"], all, all)),

  layer("clients/node/src", [sharedBase, sharedPorts, codec, kafka, sasl, properties]),
  layer("clients/node/src/index.ts", ["protocol/src", sharedAdapters, "clients/node/src"]),
  layer("clients/streams/src", [sharedBase, sharedPorts, kafka, "clients/node/src"]),
  layer("clients/streams/src/threads", [sharedBase, "clients/streams/src"], node("worker_threads")),
  layer(
    "clients/streams/src/state/disk",
    [sharedBase, "clients/streams/src/state", "clients/streams/src/streams-error.ts"],
    node("fs", "path", "sqlite"),
  ),
  ...streamsEntries.map((at) =>
    layer(
      at,
      [
        "protocol/src",
        "clients",
        ...adapters.filter((place) => !within(place, "src")),
        "clients/streams/src/index.ts",
      ],
      node("worker_threads"),
      ["comlink"],
    ),
  ),

  layer("simulator/src", all),
  layer("simulator/src/main.ts", all, all),
];

function layerOf(path: string): Layer | undefined {
  const fits = layers.filter(({ at }) => within(path, at));
  return fits.sort((a, b) => b.at.length - a.at.length)[0];
}

/** Returns true for adapters and entry points, which may use the outside world directly. */
export function touchesOutside(path: string): boolean {
  return [...adapters, ...entries].some((place) => within(path, place));
}

/** `src/actors/partition` for `src/actors/partition/actor.ts`; undefined outside of actors. */
function actorFolder(path: string): string | undefined {
  if (within(path, coordinatorKit)) return undefined;
  return /^src\/actors\/[^/]+(?=\/)/.exec(path)?.[0];
}

/** Real timers. All code but adapters and entry points uses the Clock port instead. */
export const realTimers = `${sharedBase}/timers.ts`;

function mayImportFile(from: string, own: Layer, to: string, typeOnly: boolean): boolean {
  if (to === realTimers) return touchesOutside(from);
  const ownActor = actorFolder(from);
  const otherActor = actorFolder(to);
  if (ownActor !== undefined && otherActor !== undefined && otherActor !== ownActor) {
    return to === `${otherActor}/messages.ts`;
  }
  if (layerOf(to) === own) return true;
  if (within(to, "simulator") && !within(from, "simulator")) return false;
  return [own.at, ...own.imports].some((allowed) => {
    if (allowed === "**") return true;
    if (allowed === "*") return !touchesOutside(to);
    if (allowed.startsWith("type ")) return typeOnly && within(to, allowed.slice("type ".length));
    // Allowing a folder doesn't allow the adapters and entry points inside it.
    return within(to, allowed) && (!touchesOutside(to) || touchesOutside(allowed));
  });
}

function allows(list: readonly string[], name: string): boolean {
  return list.includes("*") || list.includes(name);
}

function packageOf(specifier: string): string {
  return specifier.split("/", specifier.startsWith("@") ? 2 : 1).join("/");
}

/** Returns the reason why an import is forbidden, or undefined if it's allowed. */
export function whyForbidden({ path }: Source, found: Import): string | undefined {
  const own = layerOf(path);
  if (own === undefined) return `${path} isn't in any layer of the table`;
  const { specifier, typeOnly } = found;
  if (specifier.startsWith(".")) {
    const to = resolvePath(path, specifier);
    if (layerOf(to) !== undefined && mayImportFile(path, own, to, typeOnly)) return undefined;
    return `${own.at} may not import ${to}${typeOnly ? " (not even types)" : ""}`;
  }
  if (specifier.startsWith("node:")) {
    return allows(own.builtins, specifier) ? undefined : `${own.at} may not use ${specifier}`;
  }
  const name = packageOf(specifier);
  return allows(own.packages, name) ? undefined : `${own.at} may not use the package ${name}`;
}
