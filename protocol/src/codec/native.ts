// The packages of native code, each loaded when it is first called for: a start needs neither, and each
// would be several milliseconds and a MiB of it.
//
// Their binaries are optional packages of their own, and missing where npm was told to leave those out or the
// modules were copied from another system. The same is then done in JavaScript.

import { createRequire } from "node:module";
import type * as Crc32 from "@node-rs/crc32";
import type * as Snappy from "snappy";

const load = createRequire(import.meta.url);

/** Undefined until it is called for; null: it is missing. */
let crc32: typeof Crc32 | null | undefined;
let snappy: typeof Snappy | null | undefined;

export const nativePackages = ["@node-rs/crc32", "snappy"] as const;
type NativePackage = (typeof nativePackages)[number];

let tell: (missing: NativePackage) => void = () => {};

/** Hears of each that is missing, when this thread would have used it first. */
export function onMissingNative(listener: (missing: NativePackage) => void): void {
  tell = listener;
}

export function nativeCrc32(): typeof Crc32 | null {
  if (crc32 === undefined) crc32 = loadOrTell("@node-rs/crc32") as typeof Crc32 | null;
  return crc32;
}

export function nativeSnappy(): typeof Snappy | null {
  if (snappy === undefined) snappy = loadOrTell("snappy") as typeof Snappy | null;
  return snappy;
}

function loadOrTell(name: NativePackage): unknown {
  try {
    return load(name);
  } catch {
    tell(name);
    return null;
  }
}
