// Builds dist/ for the published package: type declarations, and one JavaScript bundle per process
// or thread entry point. Bundling matters because loading hundreds of small modules dominated
// startup time. In the repository, the sources run without a build.

import { spawnSync } from "node:child_process";
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, relative } from "node:path";
import { parseArgs } from "node:util";
import type { Plugin } from "esbuild";
import { build } from "esbuild";
import { bundleConsole } from "../console/bundle.ts";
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
  readonly license?: string;
  readonly author?: unknown;
  readonly dependencies?: object;
  readonly bin?: object;
  readonly main: string;
  readonly types: string;
  readonly exports: object;
};

/**
 * The bundles that startup and threads run. Each script's compiled code is cached
 * (src/library/kept-code.ts), and each of its modules gets a stub file that re-exports it.
 *
 * Scripts share little code, so each is self-contained and has one copy of every class that a
 * thread compares by identity. They all go in one folder, where modules look for thread entry
 * points.
 */
const scripts: readonly Script[] = [
  { name: "begin", modules: { begin: "src/cli/begin.ts" }, imported: "begin", hasPiscina: true },
  {
    name: "command",
    modules: { command: "src/cli/command.ts" },
    imported: "runCommand",
    asks: /^\.\/worker-main\.ts$/,
  },
  // All commands that talk to a cluster. Users wait for this to load on every invocation.
  {
    name: "run",
    modules: { run: "src/cli/frame/run.ts" },
    imported: "runTyped",
    asks: /\/(?:embedded-node|console\/serve)\.ts$/,
  },
  { name: "console", modules: { serve: "src/cli/console/serve.ts" } },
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
  { name: "api", modules: { "api-main": "src/start/api-main.ts" } },
];

type Script = {
  readonly name: string;
  readonly modules: Readonly<Record<string, string>>;
  /**
   * The export that `src/main.ts` imports. Node detects CommonJS export names by scanning the
   * source.
   */
  readonly imported?: string;
  /** Imports that stay external because another script provides them. */
  readonly asks?: RegExp;
  /** Bundles Piscina even though it's in `external`, because every start waits for it to load. */
  readonly hasPiscina?: true;
};

/**
 * Dependencies that users install, because they are native, load files relative to themselves, or
 * are rarely used. The rest are bundled so that no package with an install script gets installed
 * (ADR 0008).
 */
const external = Object.keys(readManifest(".").dependencies ?? {});

/** gRPC gets its own file, which only cluster nodes load. */
const grpcAsFile: Plugin = {
  name: "gRPC as a file",
  setup(build) {
    build.onResolve({ filter: /^@grpc\/grpc-js$/ }, () => ({ path: "./grpc.cjs", external: true }));
  },
};

/** Large packages that only the REST API and record filters need. */
const LARGE_PACKAGE = /^(?:fastify|typebox|openid-client|protobufjs|re2js)\b/;
/** The specifiers with which the scripts import each large package. */
const largeImports = new Map<string, Set<string>>();

/** Gives each large package one file, which all scripts share and load on first use. */
const largePackagesAsFiles: Plugin = {
  name: "large packages as files",
  setup(build) {
    build.onResolve({ filter: /^/, namespace: "loader" }, ({ path }) => ({ path, external: true }));
    build.onResolve({ filter: LARGE_PACKAGE }, ({ path, namespace }) => {
      return { path, namespace: namespace === "facade" ? "loader" : "facade" };
    });
    // Without this step, a default import would get all of the package's exports.
    build.onLoad({ filter: /^/, namespace: "facade" }, ({ path }) => ({
      contents: `export * from "${path}"; export { default } from "${path}";`,
    }));
    build.onLoad({ filter: /^/, namespace: "loader" }, ({ path }) => {
      const [name] = LARGE_PACKAGE.exec(path)!;
      largeImports.set(name, (largeImports.get(name) ?? new Set<string>()).add(path));
      return { contents: `module.exports = require("./package-${name}.cjs")["${path}"];` };
    });
  },
};

/** Only the sources bundle the console at runtime. The package has it built. */
const withoutConsoleBundler: Plugin = {
  name: "without the console's bundler",
  setup(build) {
    build.onResolve({ filter: /\/console\/bundle\.ts$/ }, ({ path }) => ({ path, external: true }));
  },
};

/** Bundled CommonJS code still loads Node's built-in modules with `require`. */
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

/** Redirects matching imports to the stub file that exports the module. */
const asFiles = (filter: RegExp, name?: string): Plugin => ({
  name: "scripts as files",
  setup(build) {
    let found = 0;
    build.onResolve({ filter }, ({ path }) => {
      found += 1;
      return { path: `./${name ?? basename(path, ".ts")}.cjs`, external: true };
    });
    // Fail if nothing matched: a renamed module would silently be bundled twice.
    build.onEnd(() => (found > 0 ? {} : { errors: [{ text: `no import matches ${filter}` }] }));
  },
});

/** Bundles the CLI as an ES module, with separate chunks for code that not every start needs. */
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

/** Provides `import.meta.url`, which CommonJS lacks. */
const scriptBanner = 'const importMetaUrl = require("node:url").pathToFileURL(__filename).href;';
/** Piscina finds its worker entry point relative to `__dirname`. */
const piscinaBanner = '__dirname = require("node:path").dirname(require.resolve("piscina"));';

async function bundleScript(wanted: Script): Promise<readonly string[]> {
  const { name, modules, imported, asks, hasPiscina } = wanted;
  const files = Object.entries(modules);
  const lines = files.map(([module, file]) => `export * as "${module}" from "./${file}";`);
  const { metafile } = await build({
    ...common,
    stdin: { contents: lines.join("\n"), resolveDir: "." },
    // The content hash in the name keeps V8 from using cached code for a different script.
    entryNames: `${name}-[hash]`,
    outExtension: { ".js": ".cjs" },
    external: external.filter((each) => each !== "piscina" || hasPiscina !== true),
    plugins: [
      grpcAsFile,
      largePackagesAsFiles,
      withoutConsoleBundler,
      ...(asks === undefined ? [] : [asFiles(asks)]),
    ],
    define: { "import.meta.url": "importMetaUrl" },
    banner: { js: hasPiscina === true ? `${scriptBanner} ${piscinaBanner}` : scriptBanner },
    format: "cjs",
    // Dynamic import is still experimental in `vm` scripts.
    supported: { "dynamic-import": false },
  });
  const [script] = Object.keys(metafile.outputs).map((path) => basename(path));
  keepToAscii(`${dist}/${script}`);
  for (const [module] of files) {
    const exported = `require("./kept-code.cjs").loadKept(__dirname, "${script}")["${module}"]`;
    // Piscina calls a module's default export.
    const choice = module.endsWith("-entry") ? ".default" : "";
    const names = imported === undefined ? "" : `0 && (module.exports = { ${imported} });\n`;
    writeFileSync(`${dist}/${module}.cjs`, `module.exports = ${exported}${choice};\n${names}`);
  }
  return Object.keys(metafile.inputs);
}

/**
 * Escapes non-ASCII characters. Scripts are read as one byte per character, and esbuild doesn't
 * escape regular expressions.
 */
function keepToAscii(file: string): void {
  const text = readFileSync(file, "utf8");
  const escaped = (letter: string): string =>
    `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`;
  writeFileSync(file, text.replace(/[^\0-\x7f]/g, escaped));
}

/** Bundles `src/library/index.ts` as CommonJS, because some test runners support nothing else. */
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
    // Those test runners don't support dynamic import either.
    supported: { "dynamic-import": false },
  });
  return Object.keys(metafile.inputs);
}

async function bundleGrpc(): Promise<readonly string[]> {
  const { metafile } = await build({
    ...common,
    entryPoints: { grpc: "@grpc/grpc-js" },
    outExtension: { ".js": ".cjs" },
    // Only channelz and ORCA load it, and both are off.
    external: ["@grpc/proto-loader"],
    format: "cjs",
  });
  return Object.keys(metafile.inputs);
}

/** Call this after the scripts have been bundled. */
async function bundleLargePackage(
  name: string,
  specifiers: Set<string>,
): Promise<readonly string[]> {
  const lines = [...specifiers]
    .toSorted()
    .map((each) => `exports["${each}"] = require("${each}");`);
  const { metafile } = await build({
    ...common,
    stdin: { contents: lines.join("\n"), resolveDir: "." },
    entryNames: `package-${name}`,
    outExtension: { ".js": ".cjs" },
    external,
    format: "cjs",
  });
  return Object.keys(metafile.inputs);
}

const clients = { client: "clients/node/src/index.ts", streams: "clients/streams/src/index.ts" };

/**
 * Builds one file for both `import` and `require`, so a program that uses both gets one copy of
 * each class.
 */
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

/** Bundlers that emit CommonJS leave `import.meta` empty. */
const moduleBanner =
  'import { pathToFileURL as urlOfOwnPath } from "node:url"; const importMetaUrl = import.meta.url ?? urlOfOwnPath(__filename).href;';

/**
 * Builds the clients as ES modules. Bundlers pick these for both `import` and `require` through the
 * `module` export condition.
 */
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

/**
 * Bundles the entry point of stream threads. It shares `gofka/streams` with the user modules that
 * it imports.
 */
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

/**
 * Bundles the package's entry points in syntax that old Node.js versions can parse, so they can
 * report a version error.
 */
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

/** Bundles the loader for the scripts. */
async function bundleLoader(): Promise<readonly string[]> {
  const { metafile } = await build({
    ...common,
    entryPoints: { "kept-code": "src/library/kept-code.ts" },
    outExtension: { ".js": ".cjs" },
    format: "cjs",
  });
  return Object.keys(metafile.inputs);
}

/** Writes the console's files to the folder that src/start/console-files.ts reads. */
async function writeConsole(): Promise<readonly string[]> {
  const inputs: string[] = [];
  const files = await bundleConsole({ onInputs: (paths) => inputs.push(...paths) });
  for (const [name, bytes] of files) {
    const path = join(dist, "console", name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, bytes);
  }
  return inputs.map((path) => relative(".", path));
}

/** Collects the license notices of the bundled packages. */
function notices(inputs: readonly string[]): string {
  const packages = inputs.flatMap(
    (input) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input)?.[0] ?? [],
  );
  const texts = [...new Set(packages)].toSorted().map((folder) => {
    const { name, version } = readManifest(folder);
    return `${name} ${version}\n\n${licenseOf(folder)}\n`;
  });
  return `The bundled files in this folder contain the following packages:\n\n${texts.join(`\n${"-".repeat(80)}\n\n`)}`;
}

/** Returns the license file, or else the license and author that the manifest names. */
function licenseOf(folder: string): string {
  const file = readdirSync(folder).find((each) => /^licen[cs]e/i.test(each));
  if (file !== undefined) return readFileSync(join(folder, file), "utf8").trim();
  const { license, author } = readManifest(folder);
  if (license === undefined || typeof author !== "string") {
    throw new Error(`${folder} has no license file`);
  }
  return `Copyright ${author}. Licensed under the ${license} license.`;
}

function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Manifest;
}

/**
 * Writes one declaration file per entry point, shared by `import` and `require` like the code
 * itself.
 */
function writeTypes(): void {
  const compiled = mkdtempSync(join(tmpdir(), "gofka-types-"));
  try {
    const words = ["-p", "tsconfig.build.json", "--outDir", compiled];
    const { status } = spawnSync("tsc", words, { stdio: "inherit" });
    if (status !== 0) process.exit(status ?? 1);
    // Projects with an older compile target don't have `AsyncDisposable`.
    const needed = '/// <reference lib="esnext.disposable" />\n';
    // The clients need Node's types, because keys and values are Buffers.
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

/** Returns every file named in a manifest's `exports`, including nested conditions. */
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
    writeConsole(),
    ...scripts.map(bundleScript),
  );
}
const inputs = (await Promise.all(bundles)).flat();
for (const [name, specifiers] of largeImports) {
  inputs.push(...(await bundleLargePackage(name, specifiers)));
}
if (values.client) copyFileSync("LICENSE", `${dist}/LICENSE`);
writeFileSync(`${dist}/THIRD-PARTY-NOTICES.txt`, notices(inputs));
writeTypes();

/** Maps a path in the manifest to the output folder. */
const made = (file: string): string => file.replace(/^\.\/dist(?=\/)/, dist);
const { bin = {}, main, types, exports: exported } = readManifest(packageFolder);
const absent = filesIn({ bin, main, types, exported }).filter((file) => !existsSync(made(file)));
if (absent.length > 0) {
  console.error(`package.json names files that the build didn't create: ${absent.join(", ")}`);
  process.exit(1);
}
for (const file of filesIn(bin)) chmodSync(made(file), 0o755);
