// Config provider variables, compared with Kafka 4.3.1. Where Kafka leaves a variable unresolved,
// Gofka refuses to start.

import { strict as assert } from "node:assert";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import { gather, resolveSettings } from "../../src/cli/settings/resolve.ts";
import { scratchDirectory } from "../support/scratch.ts";

const PACKAGE = "org.apache.kafka.common.config.provider.";
const environment = { DATA: "/data/x", LIST: "/a,/b", SECRET: "hunter2" };

function rackWith(rack: string, settings: Record<string, string>): string | readonly string[] {
  const supplied = Object.entries({ ...settings, "broker.rack": rack }).map(([key, value]) => {
    return { key, value, from: "--set", isNamed: false };
  });
  const resolved = resolveSettings(gather([supplied], environment), {
    port: null,
    dataDirectory: "/d",
  });
  return "problems" in resolved ? resolved.problems : (resolved.settings.rack ?? "");
}

function files(t: TestContext): string {
  const directory = scratchDirectory(t);
  mkdirSync(join(directory, "secrets"));
  writeFileSync(join(directory, "secrets/rack"), "from a file of its own\n");
  writeFileSync(join(directory, "more.properties"), "\uFEFFrack = köln\r\nnested=${env:DATA}\r\n");
  return directory;
}

const env = {
  "config.providers": "env",
  "config.providers.env.class": `${PACKAGE}EnvVarConfigProvider`,
};
const file = {
  "config.providers": "file",
  "config.providers.file.class": `${PACKAGE}FileConfigProvider`,
};
const directory = {
  "config.providers": "env, directory",
  "config.providers.directory.class": `${PACKAGE}DirectoryConfigProvider`,
};

describe("config.providers", () => {
  it("substitutes environment variables", () => {
    assert.equal(rackWith("${env:DATA}/a-${env:SECRET}", env), "/data/x/a-hunter2");
  });

  it("infers the provider class from its usual name", () => {
    assert.equal(rackWith("${env:DATA}", { "config.providers": "env" }), "/data/x");
  });

  it("accepts a custom provider name", () => {
    const settings = {
      "config.providers": "e",
      "config.providers.e.class": `${PACKAGE}EnvVarConfigProvider`,
    };
    assert.equal(rackWith("${e:DATA}", settings), "/data/x");
  });

  it("requires allowlist.pattern to match the whole name", () => {
    const allow = (pattern: string) => ({
      ...env,
      "config.providers.env.param.allowlist.pattern": pattern,
    });
    assert.equal(rackWith("${env:DATA}", allow("DA.*")), "/data/x");
    assert.deepEqual(rackWith("${env:DATA}", allow("DA")), [
      "broker.rack: ${env:DATA} cannot be replaced: " +
        "config.providers.env.param.allowlist.pattern does not allow it",
    ]);
    assert.match(rackWith("x", allow("("))[0]!, /allowlist\.pattern: Invalid regular expression/);
  });

  it("substitutes values from a properties file, but not recursively", (t) => {
    const path = join(files(t), "more.properties");
    assert.equal(rackWith(`\${file:${path}:rack}`, file), "köln");
    assert.equal(rackWith(`\${file:${path}:nested}`, file), "${env:DATA}");
  });

  it("substitutes the contents of a file in a directory", (t) => {
    const path = join(files(t), "secrets");
    assert.equal(rackWith(`\${directory:${path}:rack}`, directory), "from a file of its own");
  });

  it("reads only below allowed.paths", (t) => {
    const home = files(t);
    const allow = (path: string) => ({
      ...file,
      "config.providers.file.param.allowed.paths": path,
    });
    const variable = `\${file:${home}/secrets/../more.properties:rack}`;
    assert.equal(rackWith(variable, allow(home)), "köln");
    assert.match(
      rackWith(variable, allow(join(home, "secrets")))[0]!,
      /allowed\.paths does not allow/,
    );
    assert.match(rackWith(variable, allow("secrets"))[0]!, /secrets is not an absolute path/);
    assert.match(rackWith(variable, allow("/none/such"))[0]!, /\/none\/such does not exist/);
  });

  const refused: readonly (readonly [string, Record<string, string>, RegExp])[] = [
    [
      "${env:NONE}",
      env,
      /broker\.rack: \$\{env:NONE\} cannot be replaced: .* variable NONE is not set/,
    ],
    ["${env:a:DATA}", env, /expected \$\{env:NAME\}/],
    ["${vault:a:b}", env, /unknown config provider "vault"/],
    ["${env:DATA}", {}, /unknown config provider "env"; add it to config\.providers/],
    ["${DATA}", env, /\$\{DATA\} isn't expanded; .* \$\{env:DATA\}/],
    ["${file:rack}", file, /\$\{file:PATH:KEY\}/],
    ["${file:/none/such:rack}", file, /cannot read \/none\/such: ENOENT/],
    ["${directory:/none:rack}", directory, /cannot read \/none\/rack: ENOENT/],
    ["${directory:/none:../rack}", directory, /"\.\.\/rack" is not the name of a file/],
    [
      "x",
      { "config.providers": "vault" },
      /config\.providers\.vault\.class: is not set; set it to one of/,
    ],
    ["x", { ...env, "config.providers.env.class": "com.x.Y" }, /com\.x\.Y is not supported; set/],
  ];
  for (const [rack, settings, expected] of refused) {
    it(`rejects ${rack} with ${JSON.stringify(settings)}`, () => {
      assert.match(rackWith(rack, settings)[0]!, expected);
    });
  }

  it("doesn't substitute a password that only resembles a variable", () => {
    assert.equal(rackWith("x", { "ssl.key.password": "a${b:c}" }), "x");
    assert.match(
      rackWith("x", { "ssl.key.password": "${env:SECRET}" })[0]!,
      /unknown config provider/,
    );
  });

  it("keeps substituted values out of error messages", () => {
    const settings = {
      ...env,
      "num.partitions": "${env:SECRET}",
      listeners: "A://:1,${env:SECRET}",
    };
    const problems = rackWith("x", settings);
    assert.ok(Array.isArray(problems));
    assert.match(problems.join("\n"), /Invalid value \$\{env:SECRET\} for configuration num\.part/);
    assert.doesNotMatch(problems.join("\n"), /hunter2/);
    const { "num.partitions": _, ...others } = settings;
    assert.match(String(rackWith("x", others)), /listeners: /);
    assert.doesNotMatch(String(rackWith("x", others)), /hunter2/);
  });
});
