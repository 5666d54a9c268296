// Loads the native packages on first use. Each would add several milliseconds and a MiB to startup.
//
// Their binaries are optional dependencies, which are missing if npm omitted them or if
// node_modules was copied from another platform. The codecs then use a slower fallback.

import { createRequire } from "node:module";
import type * as Crc32 from "@node-rs/crc32";
import type * as Snappy from "snappy";

const load = createRequire(import.meta.url);

/** Undefined before the first use. Null if the package is missing. */
let crc32: typeof Crc32 | null | undefined;
let snappy: typeof Snappy | null | undefined;

export const nativePackages = ["@node-rs/crc32", "snappy"] as const;
type NativePackage = (typeof nativePackages)[number];

let notify: (missing: NativePackage) => void = () => {};

/** Calls `listener` when this thread first tries to use a missing package. */
export function onMissingNative(listener: (missing: NativePackage) => void): void {
  notify = listener;
}

export function nativeCrc32(): typeof Crc32 | null {
  if (crc32 === undefined) crc32 = tryLoad("@node-rs/crc32") as typeof Crc32 | null;
  return crc32;
}

export function nativeSnappy(): typeof Snappy | null {
  if (snappy === undefined) snappy = tryLoad("snappy") as typeof Snappy | null;
  return snappy;
}

function tryLoad(name: NativePackage): unknown {
  try {
    return load(name);
  } catch {
    notify(name);
    return null;
  }
}
