// IPv6 addresses are shown in brackets, and can be typed as they are shown.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { parseSecureArguments } from "../../../src/cli/secure/arguments.ts";
import { Gofka } from "../../../src/library/index.ts";
import { hasIpv6 } from "../../support/ipv6.ts";
import { freePorts } from "../../support/node-cluster.ts";
import { gofka, gofkaAt, rowsOf } from "./stage.ts";

describe("IPv6 addresses", () => {
  it(
    "cluster info shows an address that --bootstrap-server accepts",
    { skip: !hasIpv6 },
    async () => {
      await using node = await Gofka.start({ config: { listeners: "PLAINTEXT://[::1]:0" } });
      const [info] = await rowsOf(gofkaAt(node.bootstrapServers), "cluster info");
      const [{ address }] = info!["brokers"] as [{ address: string }];
      assert.equal(address, `[::1]:${node.port}`);
      assert.equal((await gofka(`topics list -b ${address}`)).code, 0);
    },
  );

  it("errors show the address in brackets", { skip: !hasIpv6 }, async () => {
    const [port] = await freePorts(1);
    const { err } = await gofka(`topics list -b [::1]:${port}`);
    assert.ok(err.includes(`nothing is listening at [::1]:${port} `), err);
    assert.ok(!err.includes(` ::1:${port}`), err);
  });

  for (const [typed, meant] of [
    ["fd00::5:9092", "[fd00::5]:9092"],
    ["::1:19092", "[::1]:19092"],
    ["fd00::5", "[fd00::5]:9092"],
    ["::1", "[::1]:9092"],
    ["fd00::9092", "[fd00::9092]:9092"],
    ["[fd00::5]", "[fd00::5]:9092"],
    ["PLAINTEXT://[fd00::5]:9093", "[fd00::5]:9093"],
  ] as const) {
    it(`suggests ${meant} for ${typed}`, async () => {
      const { code, err } = await gofka(`topics list -b ${typed}`);
      assert.equal(code, 2);
      assert.ok(err.endsWith(`write it like "${meant}"\n`), err);
    });
  }

  it("settings accept an address with a zone ID", async () => {
    const config = { "advertised.listeners": "PLAINTEXT://[::1%lo]:9092" };
    await using node = await Gofka.start({ config });
    assert.ok(node.port > 0);
  });

  it("a host without a port may be in brackets", { skip: !hasIpv6 }, async () => {
    const [port] = await freePorts(1);
    const config = { "gofka.http.host": "[::1]", "gofka.http.port": port! };
    await using _node = await Gofka.start({ config });
    assert.equal((await fetch(`http://[::1]:${port}/health/live`)).status, 200);
    const secure = parseSecureArguments(["--dir", "d", "--host", "[fd00::5]"]);
    assert.partialDeepStrictEqual(secure, { hosts: ["fd00::5"] });
  });

  for (const config of [
    { listeners: "PLAINTEXT://::1:9092" },
    { "advertised.listeners": "PLAINTEXT://::1:9092" },
    { "controller.quorum.voters": "1@::1:9092" },
    { "controller.quorum.bootstrap.servers": "::1:9092" },
  ]) {
    it(`${Object.keys(config).join()} requires brackets`, async () => {
      await assert.rejects(Gofka.start({ config }), /put an IPv6 address in brackets/);
    });
  }
});
