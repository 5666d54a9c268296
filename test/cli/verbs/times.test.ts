// Times and durations in options and input, on a machine whose zone isn't UTC.

import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { momentOf, momentText, periodOf } from "../../../src/cli/frame/times.ts";
import { fromJson } from "../../../src/cli/records/json-record.ts";
import { Gofka } from "../../../src/library/index.ts";
import { gofka, gofkaAt } from "./stage.ts";

process.env["TZ"] = "Europe/Berlin";

describe("a time of day", () => {
  const at = (text: string): number => Date.parse(`2027-01-${text}+01:00`);
  const nowMs = at("31T11:05");

  it("in --to means today, even if it is in the future", () => {
    assert.deepEqual(periodOf(undefined, "12:00", nowMs), { toMs: at("31T12:00") });
    assert.deepEqual(periodOf("2d", "12:00", nowMs), {
      fromMs: at("29T11:05"),
      toMs: at("31T12:00"),
    });
  });

  it("in --to means its next occurrence after a time of day in --from", () => {
    for (const [from, to, fromAt, toAt] of [
      ["11:00", "12:00", "31T11:00", "31T12:00"],
      ["22:00", "23:00", "30T22:00", "30T23:00"],
      ["23:00", "01:00", "30T23:00", "31T01:00"],
    ] as const) {
      assert.deepEqual(periodOf(from, to, nowMs), { fromMs: at(fromAt), toMs: at(toAt) });
    }
  });

  it("is rejected if --to is before --from", () => {
    assert.throws(() => periodOf("1h", "2h", nowMs), /--to 2h is earlier than --from 1h/);
  });

  it("resolves to the previous calendar day across a daylight saving change", () => {
    for (const [now, meant] of [
      ["2027-03-28T09:00+02:00", "2027-03-27T22:00+01:00"],
      ["2027-10-31T09:00+01:00", "2027-10-30T22:00+02:00"],
    ] as const) {
      assert.equal(momentOf("--at", "22:00", Date.parse(now)), Date.parse(meant));
    }
  });

  it("can be parsed back as printed, with or without a date", () => {
    for (const atMs of [at("31T08:00"), at("29T08:00")]) {
      assert.equal(momentOf("--at", momentText(atMs, nowMs, true), nowMs), atMs);
    }
  });
});

describe("a timestamp in JSON", () => {
  const read = (timestamp: string) => {
    const record = fromJson(JSON.stringify({ value: "v", timestamp }));
    return typeof record === "string" ? record : record.timestampMs;
  };
  const noonMs = Date.UTC(2027, 0, 31, 12);

  for (const text of [
    ...["2027-01-31T12:00:00", "2027-01-31 12:00", "2027/01/31 12:00", "31 Jan 2027 12:00"],
    ...["2027-01-31T13:00+01:00", "2027-01-31 13:00:00+01", "2027-01-31 13:00:00 +0100"],
    ...["2027-01-31 12:00:00 UTC", "2027-01-31t12:00:00z", "2027-01-31 12:00:00,000"],
    ...["Sun, 31 Jan 2027 12:00:00 GMT", "Jan 31 2027 07:00 EST", String(noonMs)],
    "Sun Jan 31 2027 13:00:00 GMT+0100 (Central European Standard Time)",
  ]) {
    it(`${text} is noon in UTC`, () => assert.equal(read(text), noonMs));
  }

  for (const text of ["01/02/2027", "1.2.2027 12:00", "2027-02-31", "12", "order 7"]) {
    it(`${text} is rejected`, () =>
      assert.match(String(read(text)), /timestamp must be .* such as/));
  }
});

describe("times against a node", () => {
  let node: Gofka;
  let run: ReturnType<typeof gofkaAt>;
  before(async () => {
    node = await Gofka.start();
    run = gofkaAt(node.bootstrapServers);
  });
  after(async () => await node.stop());

  it("consume --until reads past records with a later timestamp", async () => {
    await run("topics create skewed --config retention.ms=-1");
    const stdin = [10, 15, 11, 9, 16, 12, 13]
      .map((day) => ({ value: `${day}`, timestamp: Date.UTC(2020, 0, day) }))
      .map((record) => `${JSON.stringify(record)}\n`)
      .join("");
    await run("produce skewed --format json", { stdin });
    assert.equal((await run("consume skewed --until 2020-01-13")).out, "10\n11\n9\n12\n");
    const period = await run("consume skewed --from 2020-01-11 --until 2020-01-13");
    assert.equal(period.out, "11\n12\n");
  });

  it("--timeout accepts seconds or a duration", async () => {
    for (const GOFKA_TIMEOUT of ["20", "20s", "20000ms", "2m"]) {
      for (const line of ["topics list", "cluster wait"]) {
        const { code, err } = await run(line, { set: { GOFKA_TIMEOUT } });
        assert.equal(code, 0, err);
      }
    }
    const { err } = await run("topics list", { set: { GOFKA_TIMEOUT: "0s" } });
    assert.match(err, /^gofka: GOFKA_TIMEOUT must be seconds or a duration/);
  });

  it("rejects epoch seconds instead of reading them as milliseconds", async () => {
    const { code, err } = await gofka("groups reset g --to-datetime 1767225600");
    assert.equal(code, 2);
    assert.match(err, /1767225600 looks like seconds; .* 1767225600000/);
  });
});
