// Installs third-party clients into peers/ on first use, which keeps the root's `npm ci` fast.

import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

const folder = join(import.meta.dirname, "peers");

type Manifest = { readonly dependencies: Readonly<Record<string, string>> };

function isInstalled([name, version]: readonly [string, string]): boolean {
  const file = join(folder, "node_modules", name, "package.json");
  if (!existsSync(file)) return false;
  return (JSON.parse(readFileSync(file, "utf8")) as { version: string }).version === version;
}

/**
 * Call this before starting processes that need the clients, so they don't install concurrently.
 */
export function installPeers(): void {
  const manifest = readFileSync(join(folder, "package.json"), "utf8");
  const { dependencies } = JSON.parse(manifest) as Manifest;
  if (Object.entries(dependencies).every(isInstalled)) return;
  const words = ["ci", "--no-audit", "--no-fund"];
  const { status } = spawnSync("npm", words, { cwd: folder, stdio: ["ignore", 2, 2] });
  if (status !== 0) throw new Error("npm ci failed in bench/codec/peers");
}

export function platformaticLibrary(): unknown {
  installPeers();
  return createRequire(join(folder, "package.json"))("@platformatic/kafka");
}
