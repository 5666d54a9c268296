import { strict as assert } from "node:assert";
import { test } from "node:test";
import type { ActorOfId } from "../../../src/actors/coordinator/actors-by-id.ts";
import { ActorsById } from "../../../src/actors/coordinator/actors-by-id.ts";
import type { Call } from "../../../src/runtime/actor.ts";
import { refTo } from "../../../src/runtime/actor.ts";

type Counting = { add: Call<{ readonly by: number }, number> };

/** Sets up actors "a" and "b", and records the coordinator's outbox. */
function stage() {
  const notes: string[] = [];
  const actors = new ActorsById<Counting, ActorOfId<Counting>>({
    pass: ({ key }, kind) => void notes.push(`${kind} to ${key}`),
    stopActor: ({ key }) => void notes.push(`stop ${key}`),
  });
  for (const id of ["a", "b"]) actors.add(id, { ref: refTo("counter", id), passed: 0 });
  const add = (id: string) =>
    actors.pass(actors.get(id)!, "add", { by: 1 }, { worker: 0, callId: 1 });
  return { actors, notes, add };
}

test("stops an idle actor, unless a request to it is in flight", () => {
  const { actors, notes, add } = stage();
  add("a");
  add("a");
  actors.endIdle("a", 1);
  assert.deepEqual(notes, ["add to a", "add to a"]);
  actors.endIdle("a", 2);
  assert.deepEqual([notes.at(-1), actors.get("a"), actors.size], ["stop a", undefined, 1]);
  actors.endIdle("a", 2);
  assert.equal(notes.length, 3, "the actor was already stopped");
});

test("stops all actors when the coordinator resigns", () => {
  const { actors, notes } = stage();
  actors.endAll();
  assert.deepEqual([notes, actors.size], [["stop a", "stop b"], 0]);
});
