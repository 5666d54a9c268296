// Saves a version's node as one small file, so tests can run it next to the current one (see
// README.md).
//
//   node test/released/make-node.ts node-N /path/to/that/version

import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { brotliCompressSync, constants } from "node:zlib";
import { build } from "esbuild";

const [name, path] = process.argv.slice(2);
if (name === undefined || path === undefined) throw new Error("make-node.ts NAME VERSION");

/** The `gofka start` part of that version's `src/main.ts`. */
const contents = `
  import { begin } from "./src/cli/begin.ts";
  import { runCommand } from "./src/cli/command.ts";
  const { parsed, ahead } = await begin(process.argv.slice(2));
  process.exitCode = await runCommand(parsed, ahead);
`;
const { outputFiles } = await build({
  stdin: { contents, resolveDir: resolve(path) },
  absWorkingDir: resolve(path),
  bundle: true,
  minify: true,
  write: false,
  platform: "node",
  target: "node22.15",
  format: "esm",
  external: ["@grpc/grpc-js", "@node-rs/crc32", "pino-pretty", "piscina", "snappy"],
  banner: {
    js: 'import { createRequire as r } from "node:module"; const require = r(import.meta.url);',
  },
});
const script = outputFiles[0]!.contents;
const params = { [constants.BROTLI_PARAM_SIZE_HINT]: script.length };
writeFileSync(join(import.meta.dirname, `${name}.mjs.br`), brotliCompressSync(script, { params }));
