import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { StartRefused } from "../../src/base/start-refused.ts";

describe("StartRefused.code", () => {
  const cases = [
    [
      "cannot listen on 127.0.0.1:9092: it is in use; stop what listens there, or choose another port",
      "PORT_IN_USE",
    ],
    [
      "node 2 did not start: cannot listen on 127.0.0.1:9093: it is in use; stop what listens there, or choose another port",
      "PORT_IN_USE",
    ],
    ["cannot listen on 192.0.2.1:0: listen EADDRNOTAVAIL", "CANNOT_LISTEN"],
    ["the data directory /d is in use by process 7", "DIRECTORY_IN_USE"],
    ["cannot write to the data directory /d: EROFS", "DIRECTORY_UNUSABLE"],
    ['/d is not a Kafka data directory: it holds "a"', "DIRECTORY_UNUSABLE"],
    ["/d belongs to node 3, but this node is 4", "DIRECTORY_UNUSABLE"],
    ["node 1 did not start: unknown configuration a", "INVALID_SETTING"],
    ["no majority within 600000 ms", "START_FAILED"],
  ] as const;
  for (const [sentence, code] of cases) {
    it(`${code}: ${sentence}`, () => assert.equal(new StartRefused(sentence).code, code));
  }

  it("uses an explicit code if one is given", () => {
    assert.equal(new StartRefused("x", "INVALID_OPTION").code, "INVALID_OPTION");
  });
});
