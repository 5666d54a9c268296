// Tracks when the listeners' certificates expire. Rereads the files on every call, but ignores a
// replacement that the listener would refuse, since the old certificate then stays in use.

import type { TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import type { TlsMaterial } from "./tls-material.ts";
import { readTls, renewalRefused } from "./tls-material.ts";

type Listener = { readonly listener: string; readonly tls: TlsSettings };

export class ShownCertificates {
  readonly #listeners: readonly Listener[];
  readonly #shown = new Map<string, TlsMaterial>();

  constructor(listeners: readonly Listener[], nowMs: number) {
    this.#listeners = listeners;
    this.ends(nowMs);
  }

  ends(nowMs: number): readonly { readonly listener: string; readonly expiresMs: number }[] {
    for (const { listener, tls } of this.#listeners) {
      const read = readTls(tls, nowMs);
      const before = this.#shown.get(listener);
      if (!read.ok || (before && renewalRefused(tls, before, read.value) !== undefined)) continue;
      this.#shown.set(listener, read.value);
    }
    return [...this.#shown].map(([listener, { certificate }]) => {
      return { listener, expiresMs: Date.parse(certificate.validTo) };
    });
  }
}
