// Every setting that a released version accepted still parses to the same value, except for those
// rejected on purpose.

import { strict as assert } from "node:assert";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import { resolveBrokerSettings } from "../../src/config/broker-config.ts";
import { parseProperties } from "../../protocol/src/properties/server-properties.ts";
import type { Level, Setting } from "./settings-judge.ts";
import { judgeOf } from "./settings-judge.ts";
import { recorded, root } from "./recorded.ts";

/** Settings that are rejected on purpose, with the reason. */
const refused: readonly (readonly [key: RegExp, text: RegExp, why: string])[] = [
  [
    /^(alter\.config|create\.topic)\.policy\.class\.name$|^authorizer\.class\.name$/,
    /./,
    "it was never enforced",
  ],
  [/^client\.quota\.callback\.class$|^ssl\.engine\.factory\.class$/, /./, "it was never enforced"],
  [/^sasl\.server\.callback\.handler\.class$/, /./, "it was never enforced"],
  [/^cordoned\.log\.dirs$/, /./, "new partitions were placed there anyway"],
  [/\.class(\.name)?$/, /^$/, "no class has an empty name; Kafka refuses it"],
  [/^max\.connections$|^max\.connection\.creation\.rate$/, /^0$/, "no client could connect"],
  [/^log\.flush\.interval\.ms$/, /^-/, "the node crashed when a topic was opened"],
  [/^listeners$/, /./, "a change had no effect while the node ran; it is read at startup"],
];

function reasonFor({ level, key, text }: Setting): string | undefined {
  if (key === "listeners" && level === "start") return undefined;
  return refused.find(([keys, texts]) => keys.test(key) && texts.test(text))?.[2];
}

function settingIn(line: string): { readonly setting: Setting; readonly value: string } {
  const [level = "", key = "", text = "", value = ""] = line.split("\t");
  return { setting: { level: level as Level, key, text }, value };
}

const judge = await judgeOf(root);

for (const [version, lines] of recorded("settings.tsv")) {
  const files = readdirSync(join(import.meta.dirname, version));
  for (const file of files.filter((name) => name.endsWith(".properties"))) {
    it(`deploy/${file} of ${version} is still a valid settings file`, () => {
      const parsed = parseProperties(
        readFileSync(join(import.meta.dirname, version, file), "utf8"),
      );
      assert.ok("properties" in parsed, JSON.stringify(parsed));
      const resolved = resolveBrokerSettings(parsed.properties);
      assert.ok("settings" in resolved, JSON.stringify(resolved));
      assert.deepEqual(resolved.warnings, []);
    });
  }
  const settings = lines.map(settingIn);
  describe(`settings of ${version}`, () => {
    for (const level of ["start", "broker", "all brokers", "topic", "group"]) {
      const ofLevel = settings.filter(({ setting }) => setting.level === level);
      it(`are still accepted: ${level}, ${ofLevel.length}`, () => {
        const differ = ofLevel.flatMap(({ setting, value }) => {
          const verdict = judge(setting);
          if ("value" in verdict && verdict.value === value) return [];
          if ("problem" in verdict && reasonFor(setting) !== undefined) return [];
          return [{ ...setting, value, verdict }];
        });
        assert.deepEqual(differ, []);
      });
    }
  });
}

it("every exception in the list above is needed", () => {
  const settings = recorded("settings.tsv").flatMap(([, lines]) => lines.map(settingIn));
  const isRefused = settings.filter(({ setting }) => "problem" in judge(setting));
  const idle = refused.filter(
    ([keys, texts]) =>
      !isRefused.some(({ setting: { key, text } }) => keys.test(key) && texts.test(text)),
  );
  assert.deepEqual(idle, []);
});
