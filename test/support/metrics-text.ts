// Parses the metrics text format as strictly as Prometheus does. Each series must appear once,
// after its header lines.

import assert from "node:assert/strict";

export type Sample = { readonly labels: Readonly<Record<string, string>>; readonly value: number };
export type Scraped = {
  readonly types: ReadonlyMap<string, string>;
  readonly samples: ReadonlyMap<string, readonly Sample[]>;
};

const LINE = /^([a-zA-Z_:][\w:]*)(?:\{(.*)\})? (\S+)$/;
const LABEL = /([a-zA-Z_]\w*)="((?:[^"\\\n]|\\[\\"n])*)"(?:,|$)/y;
const unescaped: Readonly<Record<string, string>> = { "\\\\": "\\", '\\"': '"', "\\n": "\n" };

export function parseMetrics(text: string): Scraped {
  const types = new Map<string, string>();
  const samples = new Map<string, Sample[]>();
  const seen = new Set<string>();
  let family = "";
  assert.ok(text.endsWith("\n"), "the last line ends with a newline");
  for (const line of text.slice(0, -1).split("\n")) {
    if (line === "# EOF") continue;
    const typed = /^# TYPE (\S+) (\w+)$/.exec(line);
    if (typed !== null) {
      family = typed[1]!;
      assert.ok(!types.has(family), `${family} is declared twice`);
      types.set(family, typed[2]!);
    }
    if (line.startsWith("#")) continue;
    const [, name = "", labels = "", value = ""] = LINE.exec(line) ?? assert.fail(line);
    assert.ok(name.startsWith(family), `${name} appears under ${family}`);
    const series = line.slice(0, line.lastIndexOf(" "));
    assert.ok(!seen.has(series), `${series} appears twice`);
    seen.add(series);
    const sample = { labels: labelsIn(labels), value: Number(value.replace("Inf", "Infinity")) };
    samples.set(name, [...(samples.get(name) ?? []), sample]);
  }
  return { types, samples };
}

function labelsIn(text: string): Record<string, string> {
  const labels: Record<string, string> = {};
  LABEL.lastIndex = 0;
  while (LABEL.lastIndex < text.length) {
    const [, name, value] = LABEL.exec(text) ?? assert.fail(`can't parse labels: ${text}`);
    labels[name!] = value!.replace(/\\[\\"n]/g, (found) => unescaped[found]!);
  }
  return labels;
}
