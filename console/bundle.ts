// Bundles the console in memory. Each screen and the chart library become a chunk of their own,
// which the browser loads on first use.

import { basename, join } from "node:path";
import type { Metafile } from "esbuild";
import { build } from "esbuild";

const ENTRY = "src/main.tsx";

type BundleOptions = {
  /** Code that runs at the start of each chunk. */
  readonly prelude?: string;
  /** Receives the absolute paths of the bundled sources, for the list of licenses. */
  readonly onInputs?: (paths: readonly string[]) => void;
};

/** Returns the files by their path below `/console/`. */
export async function bundleConsole({ prelude = "", onInputs }: BundleOptions = {}): Promise<
  ReadonlyMap<string, Uint8Array>
> {
  const { outputFiles, metafile } = await build({
    absWorkingDir: import.meta.dirname,
    entryPoints: [ENTRY, "src/icon.svg"],
    outdir: "assets",
    entryNames: "[name]-[hash]",
    chunkNames: "[name]-[hash]",
    loader: { ".svg": "copy" },
    banner: { js: prelude },
    format: "esm",
    target: ["chrome123", "firefox124", "safari17.5"],
    bundle: true,
    splitting: true,
    minify: true,
    metafile: true,
    write: false,
    logLevel: "silent",
  });
  onInputs?.(Object.keys(metafile.inputs).map((path) => join(import.meta.dirname, path)));
  const page = pageOf(metafile);
  const files = new Map<string, Uint8Array>([["index.html", Buffer.from(page)]]);
  for (const { path, contents } of outputFiles) {
    const name = `assets/${basename(path)}`;
    // The entry's style sheet includes those of all screens.
    if (!name.endsWith(".css") || page.includes(name)) files.set(name, contents);
  }
  return files;
}

function pageOf({ outputs }: Metafile): string {
  const [script, { cssBundle }] = Object.entries(outputs).find(
    ([, { entryPoint }]) => entryPoint === ENTRY,
  )!;
  // Iterating a Set also visits the entries that are added on the way.
  const needed = new Set([script]);
  for (const file of needed) {
    for (const { path, kind } of outputs[file]!.imports) {
      if (kind === "import-statement") needed.add(path);
    }
  }
  const icon = Object.keys(outputs).find((path) => path.endsWith(".svg"))!;
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<base href="/console/">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Gofka</title>
<link rel="icon" href="${icon}">
<link rel="stylesheet" href="${cssBundle!}">
${[...needed].map((path) => `<link rel="modulepreload" href="${path}">`).join("\n")}
<script type="module" src="${script}"></script>
</head>
<body><noscript>The console needs JavaScript.</noscript></body>
</html>
`;
}
