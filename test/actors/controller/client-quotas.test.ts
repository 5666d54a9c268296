// How the controller changes client quotas, and which quota applies to which client.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { quotaRecords } from "../../../src/actors/controller/bootstrap.ts";
import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import { MutationQuotas } from "../../../src/actors/controller/mutation-quotas.ts";
import { planCreatePartitions } from "../../../src/actors/controller/operations/create-partitions.ts";
import { planCreateTopics } from "../../../src/actors/controller/operations/create-topics.ts";
import { planDeleteTopics } from "../../../src/actors/controller/operations/delete-topics.ts";
import { planAlterClientQuotas } from "../../../src/actors/controller/operations/alter-client-quotas.ts";
import { MetadataImage } from "../../../src/metadata/image.ts";
import type { QuotaEntity } from "../../../src/metadata/client-quotas.ts";
import { partsOf } from "../../../src/metadata/client-quotas.ts";
import { describeError } from "../../../protocol/src/kafka/error-codes.ts";
import { execute, contextOf } from "./plan-context.ts";

type Quotas = Readonly<Record<string, number | null>>;

const alteration = (entity: QuotaEntity, quotas: Quotas) => ({
  entity: partsOf(entity),
  changes: Object.entries(quotas).map(([key, value]) => ({
    key,
    value: value ?? 0,
    remove: value === null,
  })),
});

function alter(context: ReturnType<typeof contextOf>, entity: QuotaEntity, quotas: Quotas) {
  const plan = planAlterClientQuotas(context, [alteration(entity, quotas)]);
  execute(context.image, plan);
  const [{ errorCode, errorMessage } = { errorCode: 0, errorMessage: null }] = plan.results;
  return errorCode === 0 ? plan.records.length : `${describeError(errorCode).name} ${errorMessage}`;
}

describe("client quotas", () => {
  test("sets, replaces and removes each quota with its own record", () => {
    const context = contextOf();
    const { quotas } = context.image;
    const ann = { user: "ann" };
    assert.equal(alter(context, ann, { producer_byte_rate: 10, request_percentage: 12.5 }), 2);
    assert.equal(alter(context, ann, { producer_byte_rate: 10 }), 0);
    assert.equal(alter(context, ann, { producer_byte_rate: 20 }), 1);
    assert.deepEqual(
      [...MetadataImage.from(context.image.snapshot()).quotas.records()],
      [
        { entity: partsOf(ann), key: "producer_byte_rate", value: 20, remove: false },
        { entity: partsOf(ann), key: "request_percentage", value: 12.5, remove: false },
      ],
    );
    assert.equal(quotas.has("producer_byte_rate"), true);
    assert.equal(alter(context, ann, { producer_byte_rate: null, request_percentage: null }), 2);
    assert.equal(quotas.has("producer_byte_rate"), false);
    assert.deepEqual([...quotas.all()], []);
  });

  test("applies the most specific entity, whose clients share the quota", () => {
    const context = contextOf();
    const entities: readonly QuotaEntity[] = [
      { "client-id": null },
      { "client-id": "c" },
      { user: null },
      { user: null, "client-id": null },
      { user: null, "client-id": "c" },
      { user: "u" },
      { user: "u", "client-id": null },
      { user: "u", "client-id": "c" },
    ];
    const found = entities.map((entity, at) => {
      alter(context, entity, { consumer_byte_rate: at + 1 });
      const limit = context.image.quotas.limitOf("consumer_byte_rate", "u", "c");
      return `${limit?.perSecond} ${limit?.sharedBy}`;
    });
    assert.deepEqual(found, [
      '1 [null,"c"]',
      '2 [null,"c"]',
      '3 ["u"]',
      '4 ["u","c"]',
      '5 ["u","c"]',
      '6 ["u"]',
      '7 ["u","c"]',
      '8 ["u","c"]',
    ]);
    assert.equal(context.image.quotas.limitOf("producer_byte_rate", "u", "c"), undefined);
  });

  test("rejects invalid quotas and changes nothing", () => {
    const context = contextOf();
    const refused: readonly [QuotaEntity, Quotas, RegExp][] = [
      [{}, { producer_byte_rate: 1 }, /needs a user, a client id or an address/],
      [{ user: "" }, { producer_byte_rate: 1 }, /user name is empty/],
      [{ ip: "localhost" }, { connection_creation_rate: 1 }, /localhost is not an IP address/],
      [{ ip: "::1", user: "a" }, { connection_creation_rate: 1 }, /cannot name a user/],
      [{ ip: "::1" }, { producer_byte_rate: 1 }, /Unknown quota producer_byte_rate for an address/],
      [{ user: "a" }, { request_percentage: 5, nonsense: 1 }, /Unknown quota nonsense/],
      [
        { user: "a" },
        { producer_byte_rate: 0 },
        /^INVALID_REQUEST Quota producer_byte_rate must be greater than 0$/,
      ],
      [{ user: "a" }, { producer_byte_rate: 1.5 }, /whole number/],
      [{ ip: "::1" }, { connection_creation_rate: 2 ** 31 }, /at most 2147483647/],
    ];
    for (const [entity, quotas, why] of refused) {
      const answer = String(alter(context, entity, quotas));
      assert.match(answer, /^INVALID_REQUEST /);
      assert.match(answer, why);
    }
    const twice = [{ request_percentage: 1 }, { producer_byte_rate: 1 }];
    const plan = planAlterClientQuotas(
      context,
      twice.map((quotas) => alteration({ user: "a" }, quotas)),
    );
    assert.deepEqual(plan.records, []);
    assert.deepEqual([...context.image.quotas.all()], []);
  });

  test("imports Kafka's quotas unless other nodes may not support them", () => {
    const quota = { entity: partsOf({ user: "a" }), key: "x", value: 1, remove: false };
    const found = {
      metadataVersion: null,
      nextProducerId: 0,
      ownConfigs: {},
      allBrokersConfigs: {},
      acls: [],
      tokens: [],
      scramUsers: [],
      quotas: [quota],
    };
    const { config, ...context } = contextOf();
    const under = (gofkaVersionMax: number) =>
      quotaRecords({ ...context, config: { ...config, gofkaVersionMax } }, found);
    assert.deepEqual(under(2), [{ kind: "ClientQuotaRecord", value: quota }]);
    assert.deepEqual(under(1), []);
  });
});

describe("a controller mutation quota", () => {
  const topics = (...names: readonly string[]) =>
    names.map((name) => ({
      ...{ name, partitionCount: 5, replicationFactor: 1, assignments: [], configs: [] },
    }));
  const strict = { user: "ann", clientId: "c", isStrict: true };
  const codesOf = (results: readonly { readonly errorCode: number }[]) =>
    results.map(({ errorCode }) => describeError(errorCode).name);

  function limited() {
    const context = contextOf();
    alter(context, { user: "ann" }, { controller_mutation_rate: 1 });
    let nowMs = 50_000;
    const quotas = new MutationQuotas(11_000, () => nowMs);
    const open = (payer: unknown) => quotas.open(context.image, payer);
    return { context, open, pass: (ms: number) => (nowMs += ms) };
  }

  test("rejects topics one by one until the quota is replenished", () => {
    const { context, open, pass } = limited();
    const create = (...names: readonly string[]) => {
      const mutations = open(strict);
      const plan = planCreateTopics({ ...context, mutations }, topics(...names));
      execute(context.image, plan);
      return [...codesOf(plan.results), mutations!.pauseMs()];
    };
    const no = "THROTTLING_QUOTA_EXCEEDED";
    assert.deepEqual(create("a", "b", "c", "d"), ["NONE", "NONE", "NONE", no, 4000]);
    assert.equal(context.image.topicCount, 3);
    const deletion = { ...context, mutations: open(strict) };
    const topicId = ZERO_UUID;
    const deleted = planDeleteTopics(deletion, [{ name: "a", topicId }]);
    assert.deepEqual([codesOf(deleted.results), deleted.records], [[no], []]);
    const more = planCreatePartitions(deletion, [{ name: "a", count: 6, assignments: null }]);
    assert.deepEqual([codesOf(more.results), more.records], [[no], []]);
    pass(4000);
    assert.deepEqual(create("d", "e"), ["NONE", no, 5000]);
  });

  test("throttles old clients instead of rejecting them", () => {
    const { context, open } = limited();
    const mutations = open({ ...strict, isStrict: false });
    const plan = planCreateTopics({ ...context, mutations }, topics("a", "b", "c", "d"));
    assert.deepEqual(codesOf(plan.results), ["NONE", "NONE", "NONE", "NONE"]);
    assert.equal(mutations?.pauseMs(), 9000);
  });

  test("applies only to the client it names, and ignores malformed payers", () => {
    const { open } = limited();
    for (const payer of [undefined, null, "ann", { user: "ann" }, { ...strict, user: "bob" }]) {
      assert.equal(open(payer), undefined);
    }
  });
});
