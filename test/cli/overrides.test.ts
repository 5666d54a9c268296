import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { withOverrides } from "../../src/cli/settings/resolve.ts";

const nothing = { port: null, dataDirectory: null };

describe("--port and --data-dir", () => {
  it("changes nothing without overrides", () => {
    const properties = { listeners: "PLAINTEXT://:9092", "log.dir": "/a" };
    assert.deepEqual(withOverrides(properties, nothing), properties);
  });

  it("replaces both log.dir and log.dirs", () => {
    const properties = { "log.dir": "/a", "log.dirs": "/b,/c", "num.partitions": "2" };
    assert.deepEqual(withOverrides(properties, { ...nothing, dataDirectory: "/d" }), {
      "log.dirs": "/d",
      "num.partitions": "2",
    });
  });

  const ports: readonly [string, Record<string, string>, Record<string, string>][] = [
    ["of the default listener", {}, { listeners: "PLAINTEXT://127.0.0.1:7" }],
    ["of a single listener", { listeners: "PLAINTEXT://:9092" }, { listeners: "PLAINTEXT://:7" }],
    ["of an IPv6 listener", { listeners: "A://[::1]:9092" }, { listeners: "A://[::1]:7" }],
    [
      "of the first listener that isn't a controller listener",
      {
        listeners: "controller://:9093, PLAINTEXT://:9092, OTHER://:9094",
        "controller.listener.names": "CONTROLLER",
      },
      { listeners: "controller://:9093,PLAINTEXT://:7,OTHER://:9094" },
    ],
    [
      "in advertised.listeners too",
      {
        listeners: "PLAINTEXT://:9092",
        "advertised.listeners": "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
      },
      {
        listeners: "PLAINTEXT://:7",
        "advertised.listeners": "PLAINTEXT://localhost:7,CONTROLLER://localhost:9093",
      },
    ],
    [
      "but keeps a different advertised port",
      { listeners: "PLAINTEXT://:9092", "advertised.listeners": "PLAINTEXT://example.com:29092" },
      { listeners: "PLAINTEXT://:7", "advertised.listeners": "PLAINTEXT://example.com:29092" },
    ],
    [
      "of no listener if all are controller listeners",
      { listeners: "CONTROLLER://:9093", "controller.listener.names": "CONTROLLER" },
      { listeners: "CONTROLLER://:9093" },
    ],
  ];
  for (const [what, properties, expected] of ports) {
    it(`replaces the port ${what}`, () => {
      const changed = withOverrides(properties, { ...nothing, port: 7 });
      assert.deepEqual(changed, { ...properties, ...expected });
    });
  }
});
