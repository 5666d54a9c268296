import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import {
  ConnectionLimits,
  IdleRules,
} from "../../../../src/actors/front-door/connection/limits.ts";
import { LogLimiter } from "../../../../src/actors/front-door/log-limiter.ts";

describe("connection limits", () => {
  const settings = {
    maxConnections: 5,
    maxConnectionsPerIp: 2,
    maxConnectionsPerIpOverrides: { "10.0.0.1": 3, "10.0.0.2": 0 },
  };

  test("enforces per-address limits, overrides and the total", () => {
    const limits = new ConnectionLimits(settings, 1);
    assert.equal(limits.open("10.0.0.9"), undefined);
    assert.equal(limits.open("10.0.0.9"), undefined);
    assert.equal(limits.open("10.0.0.9"), "max.connections.per.ip");
    assert.equal(limits.open("10.0.0.2"), "max.connections.per.ip");
    for (let i = 0; i < 3; i++) assert.equal(limits.open("10.0.0.1"), undefined);
    assert.equal(limits.open("10.0.0.8"), "max.connections");
    limits.close("10.0.0.9");
    assert.equal(limits.open("10.0.0.8"), undefined);
    assert.equal(limits.count, 5);
  });

  test("treats all spellings of an address as the same", () => {
    const maxConnectionsPerIpOverrides = { "FE80:0:0:0:0:0:0:1": 0, "::ffff:10.0.0.3": 0 };
    const limits = new ConnectionLimits({ ...settings, maxConnectionsPerIpOverrides }, 1);
    assert.equal(limits.open("fe80::1"), "max.connections.per.ip");
    assert.equal(limits.open("10.0.0.3"), "max.connections.per.ip");
    assert.equal(limits.open("fe80::2"), undefined);
  });

  test("gives each worker a share of the total", () => {
    const limits = new ConnectionLimits({ ...settings, maxConnectionsPerIp: 100 }, 2);
    for (let i = 0; i < 3; i++) assert.equal(limits.open("10.0.0.9"), undefined);
    assert.equal(limits.open("10.0.0.9"), "max.connections");
  });

  test("never exceeds the available file descriptors", () => {
    const many = { ...settings, maxConnections: 1e9, maxConnectionsPerIp: 1e9 };
    const limits = new ConnectionLimits(many, 2, 5);
    for (let i = 0; i < 3; i++) assert.equal(limits.open("10.0.0.9"), undefined);
    assert.equal(limits.open("10.0.0.9"), "open files (ulimit -n)");
    limits.close("10.0.0.9");
    assert.equal(limits.open("10.0.0.9"), undefined);
  });

  test("ignores a close for an address that was never opened", () => {
    const limits = new ConnectionLimits(settings, 1);
    limits.close("10.0.0.9");
    assert.equal(limits.count, 0);
  });
});

describe("idle rules", () => {
  const rules = new IdleRules(600_000);
  const calm = { framesWait: false, answersPileUp: false };
  const facts = {
    state: "open",
    lastActiveMs: 0,
    runningRequests: 0,
    awaitsRestOfFrame: false,
    untakenBytes: 0,
  } as const;

  test("closes a client that doesn't read responses only when response memory is full", () => {
    const unreading = { ...facts, untakenBytes: 1 };
    const pressure = { ...calm, answersPileUp: true };
    assert.equal(rules.judge(unreading, 31_000, calm), undefined);
    assert.equal(rules.judge(unreading, 29_000, pressure), undefined);
    assert.equal(rules.judge(unreading, 31_000, pressure), "takesNothing");
    assert.equal(rules.judge(facts, 31_000, pressure), undefined);
  });

  test("times out a partial frame sooner when others are waiting for memory", () => {
    const half = { ...facts, awaitsRestOfFrame: true };
    assert.equal(rules.judge(half, 3_000, calm), undefined);
    const pressure = { ...calm, framesWait: true };
    assert.equal(rules.judge(half, 9_000, pressure), undefined, "a lost packet may take seconds");
    assert.equal(rules.judge(half, 11_000, pressure), "halfFrame");
    assert.equal(rules.judge(half, 31_000, calm), "halfFrame");
  });

  test("closes a connection with no activity for connections.max.idle.ms", () => {
    assert.equal(rules.judge(facts, 600_000, calm), undefined);
    assert.equal(rules.judge(facts, 600_001, calm), "idle");
    assert.equal(rules.judge({ ...facts, runningRequests: 1 }, 700_000, calm), undefined);
  });
});

describe("log limiter", () => {
  test("allows a few lines per event and counts the rest", () => {
    const limiter = new LogLimiter(2, 1000);
    assert.equal(limiter.allow("bad frame", 0), 0);
    assert.equal(limiter.allow("bad frame", 1), 0);
    assert.equal(limiter.allow("bad frame", 2), undefined);
    assert.equal(limiter.allow("bad frame", 3), undefined);
    assert.equal(limiter.allow("other", 3), 0);
    assert.equal(limiter.allow("bad frame", 1000), 2);
    assert.equal(limiter.allow("bad frame", 1001), 0);
  });
});
