// Nodes of different releases talk to each other during an upgrade, so forwarded requests and their
// replies must keep their exact format.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, test } from "node:test";
import { outcomeUnknown } from "../../../src/actors/controller/operation.ts";
import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { packWithBlobs, unpackWithBlobs } from "../../../src/runtime/envelope.ts";
import { samples } from "./forwarded-samples.ts";
import { TwoControllers } from "./two-controllers.ts";

function linesOf(name: string): readonly string[] {
  const text = readFileSync(new URL(`./fixtures/${name}`, import.meta.url), "utf8");
  return text.trimEnd().split("\n");
}

const read = (bytes: Uint8Array): unknown => unpackWithBlobs(bytes, []);

/**
 * Hides the parts that may change: error messages, and the metadata offset, which depends on how
 * many records a change takes.
 */
function withoutWords(bytes: Uint8Array): unknown {
  const hide = (key: string, value: unknown): unknown =>
    key === "errorMessage" && typeof value === "string" ? "words" : value;
  const [kind, id, value, offset] = JSON.parse(JSON.stringify(read(bytes), hide));
  assert.equal(typeof offset, "number");
  return [kind, id, value, 0];
}

const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString("base64");

describe("messages between controllers", () => {
  // Recorded at commit ae28644. Each line has the name, then the request and the reply in base64.
  test("match those of an earlier release byte for byte", () => {
    const nodes = new TwoControllers();
    const recorded = linesOf("forwarded.txt");
    assert.equal(recorded.length, samples.length);
    for (const [at, [name, args]] of samples.entries()) {
      const [, asked = "", answer = ""] = recorded[at]!.split(" ");
      const now = nodes.ask(name, args);
      assert.deepEqual(read(now.asked), read(Buffer.from(asked, "base64")));
      assert.equal(base64(now.asked), asked, name);
      const [said, before] = [now.answer, Buffer.from(answer, "base64")].map(withoutWords);
      assert.deepEqual(said, before);
      assert.equal(base64(packWithBlobs(said).head), base64(packWithBlobs(before).head), name);
    }
  });

  test("produce the same errors as before when they're rejected or lost", () => {
    const nodes = new TwoControllers();
    const outcomes = samples.map(
      ([name, args]) => `${name} ${JSON.stringify(nodes.refusals(name, args))}`,
    );
    const shown = outcomes.map((line) => line.replaceAll(outcomeUnknown, "lost"));
    assert.deepEqual(shown, linesOf("refusals.txt"));
  });

  test("are retried after a topic change only if that is safe", () => {
    const nodes = new TwoControllers();
    for (const [name, args] of samples.slice(0, 2)) nodes.ask(name, args);
    const errorOf = (name: string, args: object): number => {
      const { answer } = nodes.ask(name, { ...args, unlessChangedSince: 0 });
      const [, , value] = unpackWithBlobs(answer, []) as [
        string,
        number,
        { results: { errorCode: number }[] },
      ];
      return value.results[0]!.errorCode;
    };
    const resources = [{ resource: { type: 2, name: "a" }, configs: [] }];
    assert.equal(errorOf("replaceConfigs", { resources, validateOnly: false }), ErrorCode.NONE);
    const topics = [{ name: "a", topicId: ZERO_UUID }];
    assert.equal(errorOf("deleteTopics", { topics }), ErrorCode.NOT_CONTROLLER);
  });
});
