import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, test } from "node:test";
import { brokerOverridesProblem } from "../../src/config/broker-changes.ts";
import { resolveBrokerSettings } from "../../src/config/broker-config.ts";
import { groupOverridesProblem } from "../../src/config/group-config.ts";
import { topicOverridesProblem } from "../../src/config/topic-config.ts";
// The settings of the Kafka broker that the results were recorded from.
import { usual } from "../released/settings-judge.ts";
import type { Row } from "./kafka/rows.ts";
import { readRows, reasonOf } from "./kafka/rows.ts";

const recorded = join(import.meta.dirname, "kafka");

function settings() {
  const resolved = resolveBrokerSettings(usual);
  assert.ok("settings" in resolved, JSON.stringify(resolved));
  return resolved.settings;
}
const running = settings();

function verdictOf({ level, name, value }: Row): string {
  const one = { [name]: value };
  if (level === "start") {
    const resolved = resolveBrokerSettings({ ...usual, ...one });
    return "problems" in resolved ? resolved.problems.join("; ") : "ok";
  }
  if (level === "topic") return topicOverridesProblem(running, one) ?? "ok";
  if (level === "group") return groupOverridesProblem(running, one) ?? "ok";
  return brokerOverridesProblem(running, one, level === "all brokers") ?? "ok";
}

/** Values that Gofka rejects and Kafka accepts, with the reason. */
const stricter: readonly (readonly [key: RegExp, value: RegExp, why: string])[] = [
  [/./, /^NaN$/, "NaN can't serve as a limit"],
  [
    /^log\.retention\.(ms|minutes|hours)$/,
    /^-/,
    "-1 means forever, and topics allow no other negative value",
  ],
  [/^log\.flush\.interval\.ms$/, /^-/, "invalid for a topic, so Kafka fails when it applies it"],
  [/throttled\.rate$|alter\.log\.dirs\.io/, /./, "Kafka's start does not know the key"],
  [/throttled\.rate$|alter\.log\.dirs\.io/, /^$/, "Kafka's start does not know the key"],
  [/throttled\.replicas$/, /^,$/, "not a list of replicas"],
  [/^config\.providers$/, /,/, "a provider needs a name; Kafka also rejects it at startup"],
  [/^max\.connections$|^max\.connection\.creation\.rate$/, /^0$/, "no client could connect"],
  [/^authorizer\.class\.name$|^cordoned\.log\.dirs$/, /./, "it would protect nothing"],
];

/** Values that Gofka accepts and Kafka rejects, with the reason. */
const broader: readonly (readonly [key: RegExp, value: RegExp, why: string])[] = [
  [/^log\.cleaner\.threads$/, /^0$/, "switches compaction off"],
  [
    /^log\.cleaner\.(threads|dedupe\.buffer\.size)$/,
    /^\d+$/,
    "a small map works, with more passes",
  ],
  [/^min\.insync\.replicas$/, /./, "Kafka rejects it because of a feature that Gofka doesn't have"],
  [/^sasl\..*class$/, /^no\.such\.Class$/, "has no effect without a SASL listener"],
  [/^group\.share\.assignors$/, /./, "there are no share groups"],
  [/^(early\.start\.listeners|inter\.broker\.listener\.name)$/, /^/, "there is one listener"],
  [/^controller\.(listener\.names|quorum\.bootstrap\.servers)$/, /^/, "left to the listeners"],
  [/^process\.roles$/, /^broker$/, "a node is both"],
];

type Exceptions = typeof stricter;
const isExcepted = (exceptions: Exceptions, { name, value }: Row): boolean =>
  exceptions.some(([key, values]) => key.test(name) && values.test(value));

/** Keys for which Gofka has its own, more detailed messages. */
const ownWords =
  /^(max\.connection|listener|cordoned|metric\.reporters|principal|ssl\.engine|log\.cleaner\.dedupe)/;

for (const [file, what] of [
  ["starts.tsv", "a start"],
  ["changes.tsv", "a change while running"],
] as const) {
  const rows = readRows(join(recorded, file));
  describe(`${what} accepts and rejects the same values as Kafka:`, () => {
    for (const name of new Set(rows.map((row) => row.name))) {
      test(name, () => {
        for (const row of rows.filter((each) => each.name === name)) {
          const verdict = verdictOf(row);
          const label = `${row.level} ${name}=${row.value}: ${verdict}; Kafka: ${row.verdict}`;
          const [isTaken, kafkaTakes] = [verdict === "ok", row.verdict === "ok"];
          if (isTaken !== kafkaTakes) {
            assert.ok(isExcepted(isTaken ? broader : stricter, row), label);
          } else if (!isTaken && file === "changes.tsv" && !ownWords.test(name)) {
            // If there are two errors, either may come first.
            const scope = /^Cannot update these configs at default cluster level/;
            const isSame = reasonOf(name, verdict).startsWith(row.verdict);
            assert.ok(isSame || scope.test(verdict), label);
          }
        }
      });
    }
  });
}

const isStricter = (chosen: Readonly<Record<string, string>>): boolean =>
  Object.entries(chosen).some(([name, value]) =>
    isExcepted(stricter, { level: "start", name, value, verdict: "" }),
  );

describe("related settings are validated the same way as in Kafka:", () => {
  const lines = readFileSync(join(recorded, "together.tsv"), "utf8").trimEnd().split("\n");
  for (const line of lines.slice(1)) {
    const [verdict = "", pairs = ""] = line.split("\t");
    test(pairs, () => {
      const chosen = Object.fromEntries(pairs.split(" ").map((pair) => pair.split(/=(.*)/s)));
      const resolved = resolveBrokerSettings({ ...usual, ...chosen });
      const label = JSON.stringify(resolved).slice(0, 300);
      const isOurs = /dedupe\.buffer|by zero/.test(verdict) || isStricter(chosen);
      if (!isOurs) assert.equal("settings" in resolved, verdict === "ok", `${verdict}: ${label}`);
    });
  }
});
