// How the controller sets and removes SCRAM credentials (`ScramControlManager`).

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { initialUsers, scramRecords } from "../../../src/actors/controller/bootstrap.ts";
import type { ScramChange } from "../../../src/actors/controller/operations/alter-scram-users.ts";
import { planAlterScramUsers } from "../../../src/actors/controller/operations/alter-scram-users.ts";
import { MetadataImage } from "../../../src/metadata/image.ts";
import { describeError } from "../../../protocol/src/kafka/error-codes.ts";
import { execute, contextOf } from "./plan-context.ts";

const keys = { iterations: 4096, salt: "AAAA", storedKey: "BBBB", serverKey: "CCCC" };
const user = (name: string, mechanism = 1, iterations = 4096) => ({
  name,
  mechanism,
  ...keys,
  iterations,
});

function answers(context: ReturnType<typeof contextOf>, change: Partial<ScramChange>) {
  const plan = planAlterScramUsers(context, { deletions: [], upsertions: [], ...change });
  execute(context.image, plan);
  return plan.results.map(({ user: name, errorCode, errorMessage }) =>
    [name, describeError(errorCode).name, errorMessage].join(" "),
  );
}

describe("SCRAM credentials", () => {
  test("are set, replaced and removed", () => {
    const context = contextOf();
    assert.deepEqual(answers(context, { upsertions: [user("a"), user("b", 2)] }), [
      "a NONE ",
      "b NONE ",
    ]);
    assert.deepEqual(answers(context, { upsertions: [user("a", 1, 8192)] }), ["a NONE "]);
    assert.equal(context.image.scram.get("a", 1)?.iterations, 8192);
    const copy = MetadataImage.from(context.image.snapshot());
    assert.deepEqual([...copy.scram.values()], [...context.image.scram.values()]);
    assert.deepEqual(answers(context, { deletions: [{ name: "a", mechanism: 1 }] }), ["a NONE "]);
    assert.deepEqual(context.image.scram.names(), ["b"]);
  });

  test("are rejected individually", () => {
    const context = contextOf();
    const change = {
      deletions: [{ name: "nobody", mechanism: 1 }],
      upsertions: [
        user(""),
        user("x", 3),
        user("few", 1, 4095),
        user("many", 1, 16_385),
        { ...user("open"), storedKey: "" },
        user("ok"),
        user("two"),
        user("two", 2),
      ],
    };
    assert.deepEqual(answers(context, change), [
      "nobody RESOURCE_NOT_FOUND Attempt to delete a user credential that does not exist",
      " UNACCEPTABLE_CREDENTIAL Username must not be empty",
      "x UNSUPPORTED_SASL_MECHANISM Unknown SCRAM mechanism",
      "few UNACCEPTABLE_CREDENTIAL Too few iterations",
      "many UNACCEPTABLE_CREDENTIAL Too many iterations",
      "open UNACCEPTABLE_CREDENTIAL The salted password must not be empty",
      "ok NONE ",
      "two DUPLICATE_RESOURCE A user credential cannot be altered twice in the same request",
    ]);
    assert.deepEqual(context.image.scram.names(), ["ok"]);
  });

  test("are imported from Kafka's metadata, or created from the settings if there are none", () => {
    const context = contextOf();
    const credential = {
      name: "k",
      mechanism: 2,
      iterations: 4096,
      salt: new Uint8Array(1),
      storedKey: new Uint8Array(1),
      serverKey: new Uint8Array(1),
    };
    const found = {
      metadataVersion: null,
      nextProducerId: 0,
      ownConfigs: {},
      allBrokersConfigs: {},
      acls: [],
      tokens: [],
      scramUsers: [credential],
      quotas: [],
    };
    assert.deepEqual(
      scramRecords(context, found).map(({ value }) => value),
      [credential],
    );
    const initial = {
      mechanism: "SCRAM-SHA-512",
      name: "admin",
      iterations: 4096,
      salt: "AAAA",
      stored: "AAAA",
      server: "AAAA",
    } as const;
    const config = { ...context.config, initialUsers: [initial] };
    const made = initialUsers({ ...context, config });
    assert.equal(made.length, 1);
    execute(context.image, { records: made, results: [] });
    assert.deepEqual(context.image.scram.names(), ["admin"]);
    assert.deepEqual(initialUsers({ ...context, config }), []);
  });
});
