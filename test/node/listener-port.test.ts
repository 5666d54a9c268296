import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { runSteps } from "../../src/base/steps.ts";
import { resolveBrokerSettings } from "../../src/config/broker-config.ts";
import type { HeldListeners } from "../../src/node/listener-port.ts";
import { holdListeners } from "../../src/node/listener-port.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import type { ListenerEvents, NodeSockets } from "../../src/runtime/ports.ts";
import { hasIpv6 } from "../support/ipv6.ts";

type Line = { readonly level: string; readonly event: string };

/** Real sockets that count how often a port was opened for connections. */
function counted(changed: Partial<NodeSockets> = {}): NodeSockets & { listened: number } {
  return {
    ...tcpSockets,
    listened: 0,
    listen(options, events) {
      this.listened += 1;
      return tcpSockets.listen(options, events);
    },
    ...changed,
  };
}

function hold(
  properties: string | Record<string, string>,
  sockets: NodeSockets = counted(),
  lines: Line[] = [],
): Promise<HeldListeners | string> {
  const resolved = resolveBrokerSettings(
    typeof properties === "string" ? { listeners: properties } : properties,
  );
  assert.ok("settings" in resolved, JSON.stringify(resolved));
  const log = { write: (level: string, event: string) => void lines.push({ level, event }) };
  const steps = holdListeners({ sockets, log }, resolved.settings, true);
  return new Promise((resolve) => runSteps(steps, resolve));
}

async function mustHold(...args: Parameters<typeof hold>): Promise<HeldListeners> {
  const held = await hold(...args);
  assert.ok(typeof held === "object", JSON.stringify(held));
  return held;
}

async function listening(): Promise<{ port: number; close: () => Promise<void> }> {
  const ignoreEvents = { bytes: () => {}, drained: () => {}, closed: () => {} };
  return new Promise((resolve, reject) => {
    const events: ListenerEvents = {
      listening: ({ port }) =>
        resolve({ port, close: () => new Promise((done) => listener.close(done)) }),
      failed: reject,
      connection: () => ignoreEvents,
    };
    const listener = tcpSockets.listen({ host: "127.0.0.1", port: 0, shared: true }, events);
  });
}

async function freePort(): Promise<number> {
  const { port, close } = await listening();
  await close();
  return port;
}

const TWO = "PLAINTEXT://127.0.0.1:0,PLAINTEXT_HOST://127.0.0.1:0";
const names = { "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT" };

describe("finding the ports to listen on", () => {
  it("resolves port 0 to a different port for each listener, and advertises it", async () => {
    const all = await Promise.all(
      Array.from({ length: 20 }, () => mustHold({ listeners: TWO, ...names })),
    );
    const ports = all.flatMap(({ config }) => config.listeners.map(({ port }) => port));
    assert.equal(new Set(ports).size, 40);
    assert.ok(!ports.includes(0));
    for (const { config, release } of all) {
      assert.ok(config.listeners.every(({ port, advertised }) => advertised?.port === port));
      release();
    }
  });

  it("doesn't briefly open a fixed port, because clients may be waiting for it", async () => {
    const port = await freePort();
    for (const host of ["127.0.0.1", "", "localhost"]) {
      const sockets = counted();
      const held = await mustHold(`PLAINTEXT://${host}:${port}`, sockets);
      assert.equal(held.config.listeners[0]!.port, port);
      assert.equal(sockets.listened, 0);
      held.release();
    }
  });

  it("reports a port in use, even if its owner allows sharing", async () => {
    const { port, close } = await listening();
    for (const host of ["127.0.0.1", "0.0.0.0"]) {
      const said = `cannot listen on ${host}:${port}: it is in use; stop what listens there, or choose another port`;
      assert.equal(await hold(`PLAINTEXT://${host}:${port}`), said);
    }
    await close();
  });

  it("reports an address that doesn't belong to this machine", async () => {
    const found = await hold("PLAINTEXT://192.0.2.1:9092");
    assert.ok(typeof found === "string" && found.includes("EADDRNOTAVAIL"));
  });

  it("names the port that is unavailable, and releases the others", async () => {
    const { port, close } = await listening();
    const free = await freePort();
    const listeners = `PLAINTEXT://127.0.0.1:${free},PLAINTEXT_HOST://127.0.0.1:${port}`;
    const said = await hold({ listeners, ...names });
    assert.equal(
      said,
      `cannot listen on 127.0.0.1:${port}: it is in use; stop what listens there, or choose another port`,
    );
    (await mustHold(`PLAINTEXT://127.0.0.1:${free}`)).release();
    await close();
  });
});

describe("the port of a controller", () => {
  it("is checked and reserved with the others", async () => {
    const { port, close } = await listening();
    const properties = {
      listeners: `PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:${port}`,
      "controller.listener.names": "CONTROLLER",
    };
    assert.equal(
      await hold(properties),
      `cannot listen on 127.0.0.1:${port}: it is in use; stop what listens there, or choose another port`,
    );
    await close();
    const held = await mustHold(properties);
    assert.equal(typeof (await hold(properties)) === "string", process.platform === "linux");
    held.release();
  });
});

describe("reserving an address", { skip: process.platform !== "linux" }, () => {
  const pairs: readonly (readonly [string, string, boolean])[] = [
    ["127.0.0.1", "127.0.0.1", true],
    ["127.0.0.1", "localhost", true],
    ["localhost", "[::1]", true],
    ["127.0.0.1", "0.0.0.0", true],
    ["", "127.0.0.1", true],
    ["[::]", "0.0.0.0", true],
    ["[::1]", "", true],
    ["[0:0::1]", "[::1]", true],
    ["127.0.0.1", "127.0.0.2", false],
    ["0.0.0.0", "[::1]", false],
    ["127.0.0.1", "[::1]", false],
  ];
  for (const [one, other, isRefused] of pairs) {
    it(`at "${one}" ${isRefused ? "refuses" : "allows"} "${other}"`, async (t) => {
      const isIpv6 = one.includes("1]") || other.includes("1]");
      if (isIpv6 && !hasIpv6) return t.diagnostic("NOT RUN: IPv6 is off here");
      const port = await freePort();
      const first = await mustHold(`PLAINTEXT://${one}:${port}`);
      const second = await hold(`PLAINTEXT://${other}:${port}`);
      assert.equal(typeof second === "string", isRefused, JSON.stringify(second));
      if (typeof second === "object") second.release();
      first.release();
      (await mustHold(`PLAINTEXT://${other}:${port}`)).release();
    });
  }

  it("succeeds for only one of several concurrent attempts", async () => {
    const port = await freePort();
    for (let round = 0; round < 10; round++) {
      const hosts = ["127.0.0.1", "localhost", "", "0.0.0.0", "127.0.0.1"];
      const all = await Promise.all(hosts.map((host) => hold(`PLAINTEXT://${host}:${port}`)));
      const held = all.filter((each) => typeof each === "object");
      assert.equal(held.length, 1);
      held[0]!.release();
    }
  });
});

describe("the advertised host name", () => {
  const called = (name: string, doubt: string | null): NodeSockets =>
    counted({ machineName: (done) => setImmediate(done, { name, doubt }) });

  it("is the machine's name if the node listens on all interfaces", async () => {
    const lines: Line[] = [];
    for (const host of ["", "0.0.0.0", "[::]"]) {
      const held = await mustHold(`PLAINTEXT://${host}:0`, called("box", null), lines);
      assert.equal(held.config.listeners[0]!.advertised?.host, "box");
      held.release();
    }
    assert.ok(lines.length === 3 && lines.every(({ level }) => level === "info"));
  });

  it("is also used for the controller listener", async () => {
    const listeners = "PLAINTEXT://127.0.0.1:0,CONTROLLER://:9093";
    const sockets = called("box", null);
    const held = await mustHold(
      {
        listeners,
        "controller.listener.names": "CONTROLLER",
        "process.roles": "broker,controller",
      },
      sockets,
    );
    const { advertised, voters } = held.config.quorum;
    assert.deepEqual(advertised, { host: "box", port: 9093 });
    assert.equal(voters[0]!.host, "box");
    held.release();
  });

  it("causes a warning if it might not resolve", async () => {
    const lines: Line[] = [];
    const held = await mustHold("PLAINTEXT://:0", called("0123456789ab", "a container"), lines);
    held.release();
    assert.deepEqual(
      lines.map(({ level }) => level),
      ["warn"],
    );
  });

  it("isn't looked up if the settings provide one", async () => {
    const sockets = counted({ machineName: () => assert.fail("asked") });
    const withAdvertised = {
      listeners: "PLAINTEXT://:0",
      "advertised.listeners": "PLAINTEXT://a.test:1",
    };
    for (const properties of [withAdvertised, { listeners: "PLAINTEXT://127.0.0.1:0" }]) {
      (await mustHold(properties, sockets)).release();
    }
  });

  it("resolves on this machine, or is an IP address", async () => {
    const { name } = await new Promise<{ name: string }>((resolve) =>
      tcpSockets.machineName(resolve),
    );
    const held = await mustHold(`PLAINTEXT://${name}:0`);
    held.release();
  });
});
