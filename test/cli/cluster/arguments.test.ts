import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { parseClusterArguments } from "../../../src/cli/cluster/arguments.ts";

const parse = (line: string) => parseClusterArguments(line.split(" "));

describe("parseClusterArguments", () => {
  it("parses a command, a node ID and options", () => {
    assert.deepEqual(
      parse("start 2 --dir /d --nodes=5 --port 0 --workers 1 --set a=b --set c=d=e"),
      {
        command: "start",
        nodeId: 2,
        replicas: null,
        folder: "/d",
        nodes: 5,
        port: 0,
        workers: 1,
        settings: { a: "b", c: "d=e" },
      },
    );
    assert.deepEqual(parse("status"), {
      command: "status",
      nodeId: null,
      replicas: null,
      folder: "./gofka-cluster",
      nodes: null,
      port: null,
      workers: null,
      settings: {},
    });
  });

  it("parses the replica count of replicate", () => {
    const parsed = parse("replicate 3 --dir /d");
    assert.ok(typeof parsed === "object");
    assert.deepEqual([parsed.command, parsed.replicas, parsed.nodeId], ["replicate", 3, null]);
  });

  const wanted = "COUNT must be an integer from 1 to 5, got";
  for (const [line, problem] of [
    ["replicate", "missing argument COUNT; usage: gofka cluster replicate COUNT"],
    ["replicate 6", `${wanted} "6"`],
    ["replicate all", `${wanted} "all"`],
    ["replicate 3 2", 'unexpected argument "2"; usage: gofka cluster replicate COUNT'],
    ["replicate 3 --nodes 3", "--nodes only applies to gofka cluster start"],
    [
      "destroy",
      'the command must be one of start, stop, kill, pause, resume, replicate, status; got "destroy"',
    ],
    ["kill one", 'the node ID must be an integer from 1 to 5, got "one"'],
    ["kill 0", 'the node ID must be an integer from 1 to 5, got "0"'],
    ["kill 6", 'the node ID must be an integer from 1 to 5, got "6"'],
    ["kill 1 2", 'unexpected argument "2"; usage: gofka cluster kill [N]'],
    ["start --nodes 6", '--nodes must be an integer from 1 to 5, got "6"'],
    ["start --nodes 0", '--nodes must be an integer from 1 to 5, got "0"'],
    ["start --port 70000", '--port must be an integer from 0 to 65515, got "70000"'],
    ["start --workers many", '--workers must be an integer from 0 to 256, got "many"'],
    ["start --set x", '--set must be KEY=VALUE, got "x"'],
    ["start --dir", "--dir requires a value"],
    ["start --dir=", "--dir must not be empty"],
    ["start --speed 3", "unknown option --speed; see gofka cluster --help"],
    ["stop --nodes 3", "--nodes only applies to gofka cluster start"],
  ] as const) {
    it(`rejects "${line}"`, () => {
      assert.equal(parse(line), problem);
    });
  }
});
