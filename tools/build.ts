// Makes dist/ for the published package: declarations by the compiler, and JavaScript as one file for
// each place where a process or a thread begins, with what they share in chunks beside them. Loading
// hundreds of small modules was most of a node's start. In the repository the sources run as they are.

import { spawnSync } from "node:child_process";
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { parseArgs } from "node:util";
import type { Plugin } from "esbuild";
import { build } from "esbuild";
import { gatherDeclarations } from "./declarations.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { client: { type: "boolean", default: false } },
});
const packageFolder = values.client ? "clients/node" : ".";
/** The output folder. It's emptied first. */
const dist = positionals[0] ?? join(packageFolder, "dist");

type Manifest = {
  readonly name: string;
  readonly version: string;
  readonly dependencies?: object;
  readonly bin?: object;
  readonly main: string;
  readonly types: string;
  readonly exports: object;
};

/**
 * What every start runs first, and what threads run: a script each, whose compiled code is kept
 * (src/library/kept-code.ts), and for each of its modules a file that exports what is asked for.
 * They have little in common, so each has all that it needs: classes that a thread compares by identity
 * are one within a script. All in one folder, where a module finds those that threads begin with.
 */
const scripts: readonly Script[] = [
  { name: "begin", modules: { begin: "src/cli/begin.ts" }, imported: "begin", hasPiscina: true },
  {
    name: "command",
    modules: { command: "src/cli/command.ts" },
    imported: "runCommand",
    asks: /^\.\/worker-main\.ts$/,
  },
  // All that asks a cluster: people wait for it at every line that they type.
  {
    name: "run",
    modules: { run: "src/cli/frame/run.ts" },
    imported: "runTyped",
    asks: /\/embedded-node\.ts$/,
  },
  {
    name: "embedded",
    modules: { "embedded-node": "src/cli/embedded-node.ts" },
    asks: /^\.\/worker-main\.ts$/,
  },
  {
    name: "worker",
    modules: {
      "worker-main": "src/start/worker-main.ts",
      "worker-entry": "src/runtime/threads/worker-entry.ts",
    },
  },
  {
    name: "job",
    modules: {
      "job-main": "src/start/job-main.ts",
      "job-entry": "src/runtime/threads/job-entry.ts",
    },
  },
  { name: "http", modules: { "http-main": "src/start/http-main.ts" } },
];

type Script = {
  readonly name: string;
  readonly modules: Readonly<Record<string, string>>;
  /** What `src/main.ts` asks it for. Node reads such names off the text. */
  readonly imported?: string;
  /** Imports that stay so, of a file that exports another script. */
  readonly asks?: RegExp;
  /** It comes with Piscina, though that is `external`: every start waits for it. */
  readonly hasPiscina?: true;
};

/**
 * Packages that users install: they are native, find files beside themselves, or are loaded by few. All others are
 * bundled, so that no package with an install script is installed (ADR 0008).
 */
const external = Object.keys(readManifest(".").dependencies ?? {});

/** gRPC has a file of its own, which only nodes of a cluster load. */
const grpcAsFile: Plugin = {
  name: "gRPC as a file",
  setup(build) {
    build.onResolve({ filter: /^@grpc\/grpc-js$/ }, () => ({ path: "./grpc.cjs", external: true }));
  },
};

/** CommonJS that is bundled still asks for Node's own modules by `require`. */
const banner =
  'import { createRequire as requireFrom } from "node:module"; const require = requireFrom(import.meta.url);';

const common = {
  outdir: dist,
  bundle: true,
  platform: "node",
  target: "node22.15",
  logLevel: "warning",
  metafile: true,
} as const;

/** Whoever asks for such a module is given the file that exports it. */
const asFiles = (filter: RegExp, name?: string): Plugin => ({
  name: "scripts as files",
  setup(build) {
    let found = 0;
    build.onResolve({ filter }, ({ path }) => {
      found += 1;
      return { path: `./${name ?? basename(path, ".ts")}.cjs`, external: true };
    });
    // A module that has another name by now would be bundled a second time, without a word.
    build.onEnd(() => (found > 0 ? {} : { errors: [{ text: `no import is like ${filter}` }] }));
  },
});

/** The command: a module, with chunks beside it of what not every start needs. */
async function bundleCommand(): Promise<readonly string[]> {
  const { metafile } = await build({
    ...common,
    entryPoints: { main: "src/main.ts" },
    splitting: true,
    chunkNames: "chunk-[hash]",
    external,
    plugins: [asFiles(/^\.\/cli\/(?:begin|command|frame\/run)\.ts$/)],
    banner: { js: banner },
    format: "esm",
  });
  return Object.keys(metafile.inputs);
}

/** What modules have and scripts have not. */
const scriptBanner = 'const importMetaUrl = require("node:url").pathToFileURL(__filename).href;';
/** Piscina looks beside itself for what its threads begin with. */
const piscinaBanner = '__dirname = require("node:path").dirname(require.resolve("piscina"));';

async function bundleScript(wanted: Script): Promise<readonly string[]> {
  const { name, modules, imported, asks, hasPiscina } = wanted;
  const files = Object.entries(modules);
  const lines = files.map(([module, file]) => `export * as "${module}" from "./${file}";`);
  const { metafile } = await build({
    ...common,
    stdin: { contents: lines.join("\n"), resolveDir: "." },
    // The name changes with the content: by it V8 is given the code that belongs to it.
    entryNames: `${name}-[hash]`,
    outExtension: { ".js": ".cjs" },
    external: external.filter((each) => each !== "piscina" || hasPiscina !== true),
    plugins: asks === undefined ? [grpcAsFile] : [grpcAsFile, asFiles(asks)],
    define: { "import.meta.url": "importMetaUrl" },
    banner: { js: hasPiscina === true ? `${scriptBanner} ${piscinaBanner}` : scriptBanner },
    format: "cjs",
    // In a script it is still an experiment of Node's.
    supported: { "dynamic-import": false },
  });
  const [script] = Object.keys(metafile.outputs).map((path) => basename(path));
  keepToAscii(`${dist}/${script}`);
  for (const [module] of files) {
    const exported = `require("./kept-code.cjs").loadKept(__dirname, "${script}")["${module}"]`;
    // Piscina calls what a module exports by default.
    const choice = module.endsWith("-entry") ? ".default" : "";
    const names = imported === undefined ? "" : `0 && (module.exports = { ${imported} });\n`;
    writeFileSync(`${dist}/${module}.cjs`, `module.exports = ${exported}${choice};\n${names}`);
  }
  return Object.keys(metafile.inputs);
}

/** Scripts are read as one byte a letter, and esbuild leaves regular expressions as they are written. */
function keepToAscii(file: string): void {
  const text = readFileSync(file, "utf8");
  const escaped = (letter: string): string =>
    `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`;
  writeFileSync(file, text.replace(/[^\0-\x7f]/g, escaped));
}

/** `src/library/index.ts` as one file. CommonJS, because there are test runners that read nothing else. */
async function bundleLibrary(): Promise<readonly string[]> {
  const { metafile } = await build({
    ...common,
    entryPoints: { library: "src/library/index.ts" },
    outExtension: { ".js": ".cjs" },
    external,
    plugins: [grpcAsFile, asFiles(/^\.\/worker-main\.ts$/)],
    define: { "import.meta.url": "importMetaUrl" },
    banner: { js: scriptBanner },
    format: "cjs",
    // Those test runners do not know it either.
    supported: { "dynamic-import": false },
  });
  return Object.keys(metafile.inputs);
}

async function bundleGrpc(): Promise<readonly string[]> {
  const { metafile } = await build({
    ...common,
    entryPoints: { grpc: "@grpc/grpc-js" },
    outExtension: { ".js": ".cjs" },
    // Loaded for channelz and ORCA only, which are off.
    external: ["@grpc/proto-loader"],
    format: "cjs",
  });
  return Object.keys(metafile.inputs);
}

const clients = { client: "clients/node/src/index.ts", streams: "clients/streams/src/index.ts" };

/** One file for Node's `import` and `require`, so that a program that uses both has each class once. */
async function bundleShared(name: "client" | "streams"): Promise<readonly string[]> {
  const { metafile } = await build({
    ...common,
    entryPoints: { [name]: clients[name] },
    outExtension: { ".js": ".cjs" },
    external,
    define: { "import.meta.url": "importMetaUrl" },
    banner: { js: scriptBanner },
    format: "cjs",
    supported: { "dynamic-import": false },
  });
  writeFileSync(`${dist}/${name}.js`, `export * from "./${name}.cjs";\n`);
  return Object.keys(metafile.inputs);
}

/** A bundler that writes CommonJS leaves `import.meta` empty. */
const moduleBanner =
  'import { pathToFileURL as urlOfOwnPath } from "node:url"; const importMetaUrl = import.meta.url ?? urlOfOwnPath(__filename).href;';

/** The same as an ES module. Bundlers take it for `import` and `require` alike, by the export condition `module`. */
async function bundleForBundlers(): Promise<readonly string[]> {
  const { metafile } = await build({
    ...common,
    entryPoints: clients,
    splitting: true,
    chunkNames: "client-[hash]",
    outExtension: { ".js": ".mjs" },
    define: { "import.meta.url": "importMetaUrl" },
    banner: { js: moduleBanner },
    format: "esm",
  });
  return Object.keys(metafile.inputs);
}

/** What threads of streams begin with. The modules that they import share `gofka/streams` with it. */
async function bundleStreamsThread(): Promise<readonly string[]> {
  const { metafile } = await build({
    ...common,
    entryPoints: { "streams-thread-main": "clients/streams/src/streams-thread-main.ts" },
    outExtension: { ".js": ".cjs" },
    external,
    plugins: [asFiles(/^\.\/index\.ts$/, "streams")],
    format: "cjs",
  });
  return Object.keys(metafile.inputs);
}

/** What `import` and `require` find, in JavaScript that an old Node reads as well, so that it can be told. */
async function bundleEntries(format: "esm" | "cjs"): Promise<readonly string[]> {
  const { metafile } = await build({
    ...common,
    entryPoints: { index: "src/library/library-entry.ts", testing: "src/library/library-entry.ts" },
    target: "node14",
    format,
    ...(format === "cjs" && {
      outExtension: { ".js": ".cjs" },
      define: { "import.meta.url": "importMetaUrl" },
      banner: { js: scriptBanner },
    }),
  });
  return Object.keys(metafile.inputs);
}

async function bundleSimulator(): Promise<readonly string[]> {
  const { metafile } = await build({
    ...common,
    entryPoints: { simulator: "simulator/src/main.ts" },
    external,
    banner: { js: banner },
    format: "esm",
  });
  return Object.keys(metafile.inputs);
}

/** What loads them. */
async function bundleLoader(): Promise<readonly string[]> {
  const { metafile } = await build({
    ...common,
    entryPoints: { "kept-code": "src/library/kept-code.ts" },
    outExtension: { ".js": ".cjs" },
    format: "cjs",
  });
  return Object.keys(metafile.inputs);
}

/** What their licences ask of whoever passes their code on. */
function notices(inputs: readonly string[]): string {
  const packages = inputs.flatMap(
    (input) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input)?.[0] ?? [],
  );
  const texts = [...new Set(packages)].toSorted().map((folder) => {
    const { name, version } = readManifest(folder);
    const file = readdirSync(folder).find((each) => /^licen[cs]e/i.test(each));
    if (file === undefined) throw new Error(`${folder} has no licence to pass on`);
    return `${name} ${version}\n\n${readFileSync(join(folder, file), "utf8").trim()}\n`;
  });
  return `Contained in the bundled files of this folder:\n\n${texts.join(`\n${"-".repeat(80)}\n\n`)}`;
}

function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Manifest;
}

/** One file for all that is exported, which `import` and `require` share as they share the library. */
function writeTypes(): void {
  const compiled = mkdtempSync(join(tmpdir(), "gofka-types-"));
  try {
    const words = ["-p", "tsconfig.build.json", "--outDir", compiled];
    const { status } = spawnSync("tsc", words, { stdio: "inherit" });
    if (status !== 0) process.exit(status ?? 1);
    // Programs that compile for an older target have no `AsyncDisposable` of their own.
    const needed = '/// <reference lib="esnext.disposable" />\n';
    // Keys and values are Node's buffers there.
    for (const [name, entry] of Object.entries(clients)) {
      const shared = gatherDeclarations(join(compiled, entry.replace(/\.ts$/, ".d.ts")));
      writeFileSync(`${dist}/${name}.d.cts`, `/// <reference types="node" />\n${needed}${shared}`);
      writeFileSync(`${dist}/${name}.d.ts`, `export * from "./${name}.cjs";\n`);
    }
    if (values.client) return;
    const gathered = gatherDeclarations(join(compiled, "src/library/index.d.ts"));
    writeFileSync(`${dist}/index.d.cts`, needed + gathered);
    writeFileSync(`${dist}/index.d.ts`, 'export * from "./index.cjs";\n');
    const testing = readFileSync(join(compiled, "src/library/testing.d.ts"), "utf8");
    const fromIndex = testing.replaceAll('"./index.ts"', '"./index.cjs"');
    for (const file of ["testing.d.ts", "testing.d.cts"])
      writeFileSync(`${dist}/${file}`, fromIndex);
  } finally {
    rmSync(compiled, { recursive: true });
  }
}

/** All files that a manifest's `exports` name, however deep its conditions are. */
function filesIn(exported: unknown): readonly string[] {
  if (typeof exported === "string") return [exported];
  return Object.values(exported as Record<string, unknown>).flatMap(filesIn);
}

rmSync(dist, { recursive: true, force: true });
const bundles = [
  bundleShared("client"),
  bundleShared("streams"),
  bundleForBundlers(),
  bundleStreamsThread(),
];
if (!values.client) {
  bundles.push(
    bundleCommand(),
    bundleEntries("esm"),
    bundleEntries("cjs"),
    bundleLibrary(),
    bundleGrpc(),
    bundleLoader(),
    bundleSimulator(),
    ...scripts.map(bundleScript),
  );
}
const inputs = (await Promise.all(bundles)).flat();
if (values.client) copyFileSync("LICENSE", `${dist}/LICENSE`);
writeFileSync(`${dist}/THIRD-PARTY-NOTICES.txt`, notices(inputs));
writeTypes();

/** By a manifest's name of it. */
const made = (file: string): string => file.replace(/^\.\/dist(?=\/)/, dist);
const { bin = {}, main, types, exports: exported } = readManifest(packageFolder);
const absent = filesIn({ bin, main, types, exported }).filter((file) => !existsSync(made(file)));
if (absent.length > 0) {
  console.error(`package.json names files that the build did not make: ${absent.join(", ")}`);
  process.exit(1);
}
for (const file of filesIn(bin)) chmodSync(made(file), 0o755);
