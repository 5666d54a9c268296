import { test } from "node:test";
import { ReplicaModel } from "../../support/replica-model.ts";

const SEEDS = 60;

test("three replicas keep every acknowledged record when messages are late, duplicated or lost", () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    try {
      new ReplicaModel(seed).run(150);
    } catch (error) {
      throw new Error(`seed ${seed}`, { cause: error });
    }
  }
});
