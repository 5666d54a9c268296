import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, test } from "node:test";

describe("the color tokens", () => {
  const css = readFileSync(new URL("../src/kit/tokens.css", import.meta.url), "utf8");
  const tokens = new Map(
    [...css.matchAll(/--([\w-]+): light-dark\(#(\w{6}), #(\w{6})\)/g)].map(
      ([, name, ...colors]) => [name!, colors],
    ),
  );

  /** WCAG's relative luminance. */
  function luminance(token: string, theme: number): number {
    const [red, green, blue] = [...Buffer.from(tokens.get(token)![theme]!, "hex")].map((byte) =>
      byte <= 10 ? byte / 255 / 12.92 : ((byte / 255 + 0.055) / 1.055) ** 2.4,
    );
    return 0.2126 * red! + 0.7152 * green! + 0.0722 * blue!;
  }

  function weakPairs(
    inks: readonly string[],
    backgrounds: readonly string[],
    minimum: number,
  ): string[] {
    return ["light", "dark"].flatMap((name, theme) =>
      inks.flatMap((ink) =>
        backgrounds.flatMap((background) => {
          const ratio = (luminance(ink, theme) + 0.05) / (luminance(background, theme) + 0.05);
          return Math.max(ratio, 1 / ratio) < minimum ? [`${ink} on ${background} (${name})`] : [];
        }),
      ),
    );
  }

  test("give every text color a contrast of 4.5:1 on every background", () => {
    const inks = [
      "ink",
      "ink-2",
      "ink-3",
      "accent",
      "ok",
      "warn",
      "bad",
      "s1",
      "s2",
      "s3",
      "s4",
      "s5",
      "s6",
    ];
    const backgrounds = ["bg", "sunken", "raised", "hover", "accent-soft", "warn-soft", "bad-soft"];
    assert.deepEqual(weakPairs(inks, backgrounds, 4.5), []);
  });

  test("give the borders of fields a contrast of 3:1", () => {
    assert.deepEqual(weakPairs(["line-field"], ["bg", "raised"], 3), []);
  });
});
