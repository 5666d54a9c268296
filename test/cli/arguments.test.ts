import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { parseArguments } from "../../src/cli/arguments.ts";

const parse = (line: string) => parseArguments(line.split(" ").filter((word) => word !== ""));
const problem = (line: string): string => {
  const parsed = parse(line);
  assert.equal(parsed.command, "invalid");
  return parsed.command === "invalid" ? parsed.problem : "";
};

describe("parseArguments", () => {
  it("parses a file and every option, with a space or an equals sign", () => {
    assert.deepEqual(
      parse(
        "start my.properties --port 0 --data-dir=/d --workers 2 --set a=b --override c=d=e --until-stdin-closes",
      ),
      {
        command: "start",
        propertiesFile: "my.properties",
        port: 0,
        dataDirectory: "/d",
        workers: 2,
        settings: [
          ["a", "b"],
          ["c", "d=e"],
        ],
        readsEnvironment: false,
        logLevel: "info",
        untilStdinCloses: true,
        check: null,
      },
    );
  });

  it("uses defaults for omitted options", () => {
    assert.deepEqual(parse("start"), {
      command: "start",
      propertiesFile: null,
      port: null,
      dataDirectory: null,
      workers: null,
      settings: [],
      readsEnvironment: false,
      logLevel: "info",
      untilStdinCloses: false,
      check: null,
    });
  });

  it("recognizes help and version in any position", () => {
    assert.equal(parse("").command, "help");
    assert.equal(parse("start --help").command, "help");
    assert.equal(parse("--version").command, "version");
    assert.equal(parse("help").command, "help");
    assert.equal(parse("-v").command, "version");
  });

  it("names the invalid option and its value", () => {
    assert.match(problem("serve"), /"serve"/);
    assert.match(problem("start --port 65536"), /0 to 65535, got "65536"/);
    assert.match(problem("start --port -1"), /got "-1"/);
    assert.match(problem("start --workers many"), /got "many"/);
    assert.match(problem("start --data-dir"), /requires a value/);
    assert.match(problem("start --set novalue"), /KEY=VALUE, got "novalue"/);
    assert.match(problem("start --colour red"), /unknown option --colour/);
    assert.match(problem("start --log-level loud"), /must be one of trace, .*, silent; got "loud"/);
    assert.match(problem("start a b"), /unexpected argument "b"; .* only one settings file/);
  });
});
