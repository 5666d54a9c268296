// `gofka doctor` with correct and wrong advertised addresses.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { freePorts } from "../../support/node-cluster.ts";
import { gofka } from "./stage.ts";

const asJson = async (server: string) => {
  const { code, out, err } = await gofka(`doctor --format json --bootstrap-server ${server}`);
  return { code, err, rows: JSON.parse(out) as Record<string, string | null | boolean>[] };
};

describe("gofka doctor", () => {
  it("reports that every address is reachable", async () => {
    await using node = await Gofka.start();
    const { code, rows } = await asJson(node.bootstrapServers);
    assert.equal(code, 0);
    assert.deepEqual(
      rows.map(({ broker, reached, next }) => [broker, reached, next]),
      [
        [null, true, null],
        [1, true, null],
      ],
    );
  });

  it("suggests advertised.listeners if the advertised address is unreachable", async () => {
    const [port, nowhere] = await freePorts(2);
    const config = {
      listeners: `PLAINTEXT://127.0.0.1:${port}`,
      "advertised.listeners": `PLAINTEXT://127.0.0.1:${nowhere}`,
    };
    await using node = await Gofka.start({ config });
    const { code, rows } = await asJson(`127.0.0.1:${node.port}`);
    assert.equal(code, 3);
    const [, reported] = rows;
    assert.equal(reported!["address"], `127.0.0.1:${nowhere}`);
    assert.match(String(reported!["found"]), /advertised address failed: nothing is listening/);
    const line = `on broker 1: advertised.listeners=PLAINTEXT://127.0.0.1:${node.port}`;
    assert.equal(reported!["next"], line);
  });

  it("detects an advertised address that belongs to another cluster", async () => {
    await using other = await Gofka.start();
    const config = {
      listeners: "PLAINTEXT://127.0.0.1:0",
      "advertised.listeners": `PLAINTEXT://127.0.0.1:${other.port}`,
    };
    await using node = await Gofka.start({ config });
    const { code, rows } = await asJson(`127.0.0.1:${node.port}`);
    assert.equal(code, 3);
    assert.match(String(rows[1]!["found"]), /belongs to another cluster/);
  });

  it("explains why the bootstrap address is unreachable", async () => {
    const [port] = await freePorts(1);
    const { code, rows } = await asJson(`127.0.0.1:${port}`);
    assert.equal(code, 4);
    assert.match(String(rows[0]!["found"]), /nothing is listening at/);
  });
});
