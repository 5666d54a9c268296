// Keys and certificates in all supported formats. The stores were created by OpenSSL 3 and Java
// 17's keytool.

import assert from "node:assert/strict";
import { createPrivateKey } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import { DerError } from "../../protocol/src/base/der.ts";
import type { StoreSource, TlsSettings } from "../../protocol/src/base/tls-settings.ts";
import { readStore } from "../../protocol/src/adapters/key-store.ts";
import { readPkcs12 } from "../../protocol/src/adapters/pkcs12.ts";
import { readTls } from "../../src/net/tls-material.ts";
import { tlsSettings } from "../contract/tls.contract.ts";
import { Authority } from "../support/authority.ts";
import { scratchDirectory } from "../support/scratch.ts";

const stored = (name: string, password: string | null = null): StoreSource => ({
  file: join(import.meta.dirname, "certificates", name),
  password,
});
const NOW_MS = Date.parse("2027-01-01");

function outcomeOf(settings: TlsSettings): string {
  const read = readTls(settings, NOW_MS);
  return read.ok ? read.value.certificate.subject : read.detail;
}

describe("readTls", () => {
  it("reads PKCS#12 stores", () => {
    const store = tlsSettings(stored("openssl-node.p12", "secret"));
    assert.equal(outcomeOf(store), "CN=node-1");
    const trusting = { ...store, authorities: stored("keytool-trust.p12", "changeit") };
    const read = readTls(trusting, NOW_MS);
    assert.ok(read.ok);
    assert.equal((read.value.context.ca as string[]).length, 1);
  });

  it("reads single-line PEM from the settings", () => {
    const whole = readFileSync(
      join(import.meta.dirname, "certificates/authority-node.pem"),
      "utf8",
    );
    const text = { text: whole.replaceAll("\n", " "), password: null };
    assert.equal(outcomeOf(tlsSettings(text)), "CN=gofka-test-node");
  });

  it("reads an encrypted key", (t) => {
    const directory = scratchDirectory(t);
    const own = readStore(stored("authority-node.pem"), null);
    const key = createPrivateKey(own.keys[0]!);
    const locked = key.export({
      format: "pem",
      type: "pkcs8",
      cipher: "aes-256-cbc",
      passphrase: "k",
    });
    const file = join(directory, "locked.pem");
    writeFileSync(file, [locked.toString(), ...own.certificates].join(""));
    const settings = tlsSettings({ file, password: null });
    assert.equal(outcomeOf({ ...settings, keyPassword: "k" }), "CN=gofka-test-node");
    assert.match(
      outcomeOf({ ...settings, keyPassword: "x" }),
      /cannot be opened with ssl\.key\.password/,
    );
    assert.match(outcomeOf(settings), /if it is encrypted, set ssl\.key\.password/);
  });

  const wrong: readonly [string, TlsSettings, RegExp][] = [
    [
      "a wrong password",
      tlsSettings(stored("openssl-node.p12", "x")),
      /\.p12 cannot be read as PKCS#12: the password is wrong/,
    ],
    [
      "a store without a key",
      tlsSettings(stored("keytool-trust.p12", "changeit")),
      /there is no private key/,
    ],
    [
      "certificates of another key",
      { ...tlsSettings(stored("authority-node.pem")), certificates: stored("stranger-node.pem") },
      /no certificate belongs to the private key/,
    ],
    [
      "a truncated store",
      tlsSettings({ text: "-----BEGIN", password: null }),
      /contains no key or certificate/,
    ],
    [
      "unknown ciphers",
      { ...tlsSettings(stored("authority-node.pem")), ciphers: "NONE" },
      /no cipher match/i,
    ],
  ];
  for (const [what, settings, line] of wrong) {
    it(`refuses ${what}`, () => assert.match(outcomeOf(settings), line));
  }

  it("rejects a store truncated at any length", () => {
    const whole = readFileSync(join(import.meta.dirname, "certificates/openssl-node.p12"));
    for (let length = 1; length < whole.length; length += 7) {
      assert.throws(() => readPkcs12(whole.subarray(0, length), "secret"), DerError);
    }
  });

  it("warns about an expired or not yet valid certificate", async (t) => {
    const file = await (await Authority.create(scratchDirectory(t))).sign("node", { days: 1 });
    const settings = tlsSettings({ file, password: null });
    const doubtAt = (ms: number) => {
      const read = readTls(settings, Date.now() + ms);
      return read.ok ? read.value.doubt : read.detail;
    };
    assert.equal(doubtAt(0), null);
    assert.match(doubtAt(3 * 86_400_000) ?? "", /has expired/);
    assert.match(doubtAt(-3 * 86_400_000) ?? "", /not valid until/);
  });
});
