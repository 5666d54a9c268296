// The certificates of `gofka secure`, as OpenSSL reads them.

import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { test } from "node:test";
import { makeIdentity } from "../../src/cli/secure/certificates.ts";

const authority = await makeIdentity({ name: [["CN", "authority"]], days: 1, isAuthority: true });

async function issue(hosts: readonly string[]): Promise<X509Certificate> {
  const { certificate } = await makeIdentity({ name: [["CN", "node"]], days: 1, hosts }, authority);
  return new X509Certificate(certificate);
}

test("a certificate is signed by its authority and can't sign others", async () => {
  const [leaf, root] = [await issue([]), new X509Certificate(authority.certificate)];
  assert.ok(leaf.checkIssued(root) && leaf.verify(root.publicKey));
  assert.deepEqual([root.ca, leaf.ca], [true, false]);
});

test("a certificate matches its host names and addresses, including IPv4-mapped ones", async () => {
  const addresses = ["127.0.0.1", "::1", "fd00::", "::ffff:192.0.2.1"];
  const certificate = await issue(["*.example.com", ...addresses]);
  assert.equal(certificate.checkHost("kafka.example.com"), "*.example.com");
  for (const address of addresses) assert.equal(certificate.checkIP(address), address);
});
