// Settings files as editors and shells save them. Each is read as intended, or rejected with a line
// number.

import { strict as assert } from "node:assert";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import { parseArguments } from "../../src/cli/arguments.ts";
import { startSettings } from "../../src/cli/settings/start-settings.ts";
import { scratchDirectory } from "../support/scratch.ts";

/** Resolves the settings from a file with this content. Strips the file name from messages. */
function started(t: TestContext, content: string | Uint8Array, ...words: string[]) {
  const path = join(scratchDirectory(t), "server.properties");
  writeFileSync(path, content);
  const args = parseArguments(["start", path, ...words]);
  assert.ok(args.command === "start");
  const { resolved } = startSettings(args, {});
  const bare = (lines: readonly string[]) => lines.map((line) => line.replace(`${path}: `, ""));
  if ("problems" in resolved) return { problems: bare(resolved.problems) };
  const { logDirectories, numPartitions } = resolved.settings;
  return { logDirectories, numPartitions, warnings: bare(resolved.warnings) };
}

const FILE = "# a node\nnum.partitions=7\nlog.dirs=/data/köln\n";
const RIGHT = { logDirectories: ["/data/köln"], numPartitions: 7, warnings: [] };

describe("a settings file", () => {
  const saved: readonly (readonly [string, string | Uint8Array])[] = [
    ["in UTF-8", FILE],
    ["with a byte order mark", `\uFEFF${FILE}`],
    ["in UTF-16, as Notepad and PowerShell save it", Buffer.from(`\uFEFF${FILE}`, "utf16le")],
    ["with Windows line ends", FILE.replaceAll("\n", "\r\n")],
    ["with the line ends of old Macs", FILE.replaceAll("\n", "\r")],
    ["without a last line end", FILE.trimEnd()],
    ["with extra whitespace", "num.partitions =  7 \t\n log.dirs = /data/köln  \n"],
    ["with no-break spaces", "num.partitions\u00a0=\u00a07\u00a0\nlog.dirs=/data/köln\u00a0"],
    ["with colons and spaces as separators", "num.partitions: 7\nlog.dirs /data/köln"],
    ["with escapes", "num.partitions=\\u0037\nlog.dirs=/data/k\\u00f6ln"],
    ["with a comment in another code page", Buffer.from(`# \xe4\n${utf8Bytes(FILE)}`, "latin1")],
    ["with a form feed", FILE.replace("log", "\f\nlog")],
  ];
  for (const [how, content] of saved) {
    it(`reads a file ${how}`, (t) => assert.deepEqual(started(t, content), RIGHT));
  }

  it("reads ISO-8859-1 like Kafka, with a warning", (t) => {
    assert.deepEqual(started(t, Buffer.from(FILE, "latin1")), {
      ...RIGHT,
      warnings: [
        "line 3 is not UTF-8; like Kafka, Gofka reads it as ISO-8859-1: log.dirs=/data/köln",
      ],
    });
  });

  it("hides passwords in the encoding warning", (t) => {
    const found = started(t, Buffer.from("ssl.key.password=ö\nnum.partitions=7", "latin1"));
    assert.deepEqual("warnings" in found && found.warnings, [
      "line 1 is not UTF-8; like Kafka, Gofka reads it as ISO-8859-1: the value of ssl.key.password",
    ]);
  });

  it("warns about an empty file", (t) => {
    const { warnings } = started(t, "# num.partitions=7\n");
    assert.deepEqual(warnings, ["the file has no settings; using the defaults"]);
  });

  it("warns about a duplicate key", (t) => {
    const { warnings } = started(t, "num.partitions=1\nnum.partitions=7\nnode.id=1\nnode.id=1");
    assert.deepEqual(warnings, [
      "num.partitions is set on line 1 and again on line 2; the last value is used",
    ]);
  });

  it("warns when two synonyms are both set", (t) => {
    const { warnings } = started(t, "log.retention.hours=168\nlog.retention.ms=1000");
    assert.deepEqual(warnings, [
      "line 1: log.retention.hours has no effect because log.retention.ms is also set",
    ]);
  });

  const refused: readonly (readonly [string, string | Uint8Array, string | RegExp])[] = [
    [
      "another code page",
      Buffer.from("log.dirs=/data/k\x94ln", "latin1"),
      "line 1 is in an unknown encoding and would be read as log.dirs=/data/k”ln; save the file as UTF-8",
    ],
    [
      "Chinese in GBK",
      Buffer.from([...Buffer.from("log.dirs=/"), 0xb0, 0xa4, 0xc0, 0xf6]),
      /^line 1 is in an unknown encoding and would be read as /,
    ],
    [
      "Russian in Windows-1251",
      Buffer.from([...Buffer.from("log.dirs=/"), 0xc7, 0xe0, 0xe1, 0xf3]),
      /^line 1 is in an unknown encoding and would be read as log\.dirs=\/Çàáó/,
    ],
    [
      "an unrelated file",
      "services:\n  a:\n    image: b\n    ports:\n      - 9092:9092\n",
      /server\.properties is not a settings file: it contains no known settings; the first key is "services"$/,
    ],
    ["a huge file", `#${" ".repeat(5_000_000)}`, /is too large for a settings file: 5000001 bytes/],
    ["binary data", Buffer.from("a=1\nb=2\0"), /^line 2 contains a NUL character/],
    [
      "a key in the wrong case",
      "\n\nLog.Dirs=/d",
      /^line 3: .* Log\.Dirs; did you mean log\.dirs\?$/,
    ],
    ["a value without a key", "a=1\n=2", "line 2 has a value but no key"],
    ["no directory", "log.dirs=", /^line 1: Configuration 'log\.dirs' must not be empty/],
    [
      "an empty list element",
      "log.dirs=/a,",
      /^line 1: Configuration 'log\.dirs' values must not be empty/,
    ],
    ["quotes", 'log.dirs="/d"', /^line 1: log\.dirs: quotes would be part of the value; .* "\/d"$/],
    ["typographic quotes", "num.partitions=“7”", /^line 1: num\.partitions: quotes would be part/],
    ["a comment after a value", "log.dirs=/d # here", /"# here" would be part of the value/],
    [
      "a Windows path",
      "log.dirs=C:\\kafka\\data",
      /a backslash starts an escape .* C:\/kafka\/data$/,
    ],
    ["a path of another system", "log.dirs=C:/kafka/data", /C:\/kafka\/data is a Windows path/],
    ["a tab from an escape", "log.dirs=/a\\temp", /log\.dirs: \/a<U\+0009>emp contains a control/],
    ["the home directory", "log.dirs=/a, ~/d", /log\.dirs: ~\/d: ~ and \$HOME aren't expanded/],
    ["a shell's variable", "log.dirs=${HOME}/d", /\$\{HOME\} isn't expanded; .* \$\{env:HOME\}$/],
    ["a URL", "log.dirs=file:///d", /file:\/\/\/d is a URL; write only the path/],
    ["a number with underscores", "num.partitions=1_000", /Invalid value 1_000 .*: Not a number/],
    ["a number with an exponent", "num.partitions=1e3", /Invalid value 1e3 .*: Not a number/],
    ["yes for true", "auto.create.topics.enable=yes", /Invalid value yes .* either true or false/],
  ];
  for (const [what, content, expected] of refused) {
    it(`rejects ${what} and names the line`, (t) => {
      const { problems = [] } = started(t, content);
      assert.equal(problems.length, 1, problems.join("\n"));
      if (typeof expected === "string") assert.equal(problems[0], expected);
      else assert.match(problems[0]!, expected);
    });
  }

  it("reports every error once", (t) => {
    const { problems } = started(t, 'num.partition=1\nnum.io.threads="8"\nnode.id=x');
    assert.deepEqual(problems, [
      'line 2: num.io.threads: quotes would be part of the value; remove them from "8"',
      "line 1: unknown configuration num.partition; did you mean num.partitions?",
      "line 3: Invalid value x for configuration node.id: Not a number of type INT",
    ]);
  });

  it("lets --set override the file, even through a synonym", (t) => {
    const found = started(t, "log.dirs=/a\nnum.partitions=7", "--set", "log.dir=/b");
    assert.deepEqual(found, { ...RIGHT, logDirectories: ["/b"] });
  });
});

/** Returns the UTF-8 bytes of the text, decoded as ISO-8859-1. */
function utf8Bytes(text: string): string {
  return Buffer.from(text).toString("latin1");
}
