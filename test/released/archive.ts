// Packs and unpacks the sample directories of released versions.

import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { join } from "node:path";

const ending = ".tar.gz";

function tar(...words: readonly string[]): void {
  const { status, stderr } = spawnSync("tar", words, { encoding: "utf8" });
  assert.equal(status, 0, stderr);
}

/** Omits `spare-room`, 64 KiB of random bytes that a node recreates. */
export function pack(name: string, folder: string): void {
  const owner = ["--owner=0", "--group=0", "--numeric-owner"];
  const options = ["--sort=name", ...owner, "--mtime=@0", "--exclude=spare-room"];
  tar(...options, "-czf", join(import.meta.dirname, name + ending), "-C", folder, ".");
}

export function unpack(name: string, folder: string): void {
  tar("-xzf", join(import.meta.dirname, name + ending), "-C", folder);
}
