// Nodes of different releases speak to one another while a cluster is upgraded: what a controller sends on,
// and what the leader answers, keep their form to the byte.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, test } from "node:test";
import { lostOverRequest } from "../../../src/actors/controller/operation.ts";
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
 * What is told in words is for people, and may be said better. How far the metadata log is by then follows from how many
 * records a change takes.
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
  // Written by commit ae28644: the name, what it sent and what it answered, each in base64.
  test("are those of an earlier release, byte for byte", () => {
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

  test("that lead to nothing are told of as ever", () => {
    const nodes = new TwoControllers();
    const told = samples.map(
      ([name, args]) => `${name} ${JSON.stringify(nodes.refusals(name, args))}`,
    );
    const shown = told.map((line) => line.replaceAll(lostOverRequest, "lost"));
    assert.deepEqual(shown, linesOf("refusals.txt"));
  });

  test("that are sent again after topics have changed are carried out where that does no harm", () => {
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
