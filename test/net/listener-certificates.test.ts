// Certificate expiry is reported for the certificate in use, whatever its file contains now.

import { strict as assert } from "node:assert";
import { writeFileSync } from "node:fs";
import { it } from "node:test";
import { ListenerCertificates } from "../../src/net/tls-material.ts";
import { tlsSettings } from "../contract/tls.contract.ts";
import { Authority } from "../support/authority.ts";
import { scratchDirectory } from "../support/scratch.ts";

const DAY_MS = 24 * 60 * 60 * 1000;

it("keeps reporting the old certificate if its replacement is unusable", async (t) => {
  const authority = await Authority.create(scratchDirectory(t));
  const file = await authority.sign("node", { days: 10 });
  const authorities = { file: authority.file, password: null };
  const tls = tlsSettings({ file, password: null }, { authorities, clientAuth: "none" });
  const shown = new ListenerCertificates([{ listener: "OUTSIDE", tls }], Date.now());
  const daysLeft = (): number => {
    const [{ listener, expiresMs }] = shown.ends(Date.now()) as [
      { listener: string; expiresMs: number },
    ];
    assert.equal(listener, "OUTSIDE");
    return Math.round((expiresMs - Date.now()) / DAY_MS);
  };
  assert.equal(daysLeft(), 10);
  await authority.sign("node", { days: 90, hosts: ["elsewhere.example"] });
  assert.equal(daysLeft(), 10);
  writeFileSync(file, "half of a cert");
  assert.equal(daysLeft(), 10);
  await authority.sign("node", { days: 60 });
  assert.equal(daysLeft(), 60);
});
