// Denies one permission at a time, for every API and version. The error code must appear where
// Kafka puts it, the rest of the request must be served normally, and no other actor may see the
// denied part. The table follows Kafka's "Operations and Resources on Protocols" and `KafkaApis`.

import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { handlers } from "../../../src/actors/front-door/handlers/index.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../../src/metadata/topic-names.ts";
import type { Authorizer, Operation, ResourceType } from "../../../src/security/authorizer.ts";
import type { Values } from "../../support/sample-requests.ts";
import { SampleRequests } from "../../support/sample-requests.ts";
import { replyToAll } from "./successful-replies.ts";
import { apiMessages, batch, TestDoor, topicId, topicRecords } from "./test-door.ts";

/**
 * The third column says what is denied: the `whole` request, `each` element, or an element that's
 * `shown` in the response (omitted if the row names no error field). "or" separates alternative
 * permissions.
 */
const table = `
Produce                      |       | each  | WRITE TOPIC                                | responses.partitionResponses.errorCode
Produce                      |       | whole | WRITE TRANSACTIONAL_ID                     | responses.partitionResponses.errorCode | {"transactionalId":"refused"}
Fetch                        |       | each  | READ TOPIC                                 | responses.partitions.errorCode
Fetch                        | 4-14  | whole | CLUSTER_ACTION CLUSTER                     | responses.partitions.errorCode=29 | {"replicaId":2}
Fetch                        | 15-18 | whole | CLUSTER_ACTION CLUSTER                     | responses.partitions.errorCode=29 | {"replicaState":{"replicaId":2}}
ListOffsets                  |       | each  | DESCRIBE TOPIC                             | topics.partitions.errorCode
Metadata                     |       | each  | DESCRIBE TOPIC                             | topics.errorCode
Metadata                     | 0-0   | shown | DESCRIBE TOPIC                             | | {"topics":[]}
Metadata                     | 1-13  | shown | DESCRIBE TOPIC                             | | {"topics":null}
OffsetCommit                 |       | whole | READ GROUP                                 | topics.partitions.errorCode
OffsetCommit                 |       | each  | READ TOPIC                                 | topics.partitions.errorCode
OffsetFetch                  | 1-1   | whole | DESCRIBE GROUP                             | topics.partitions.errorCode
OffsetFetch                  | 2-7   | whole | DESCRIBE GROUP                             | errorCode
OffsetFetch                  | 8-10  | each  | DESCRIBE GROUP                             | groups.errorCode | {"topics":null}
OffsetFetch                  | 1-7   | each  | DESCRIBE TOPIC                             | topics.partitions.errorCode
OffsetFetch                  | 8-10  | each  | DESCRIBE TOPIC                             | groups.topics.partitions.errorCode
OffsetFetch                  | 2-10  | shown | DESCRIBE TOPIC                             | | {"topics":null}
FindCoordinator              | 0-3   | whole | DESCRIBE GROUP                             | errorCode
FindCoordinator              | 4-6   | each  | DESCRIBE GROUP                             | coordinators.errorCode
FindCoordinator              | 1-3   | whole | DESCRIBE TRANSACTIONAL_ID                  | errorCode | {"keyType":1}
FindCoordinator              | 4-6   | each  | DESCRIBE TRANSACTIONAL_ID                  | coordinators.errorCode | {"keyType":1}
JoinGroup                    |       | whole | READ GROUP                                 | errorCode
Heartbeat                    |       | whole | READ GROUP                                 | errorCode
LeaveGroup                   |       | whole | READ GROUP                                 | errorCode
SyncGroup                    |       | whole | READ GROUP                                 | errorCode
DescribeGroups               |       | each  | DESCRIBE GROUP                             | groups.errorCode
ListGroups                   |       | shown | DESCRIBE GROUP or DESCRIBE CLUSTER         |
CreateTopics                 |       | each  | CREATE TOPIC or CREATE CLUSTER             | topics.errorCode
CreateTopics                 | 5-7   | shown | DESCRIBE_CONFIGS TOPIC                     | topics.topicConfigErrorCode
DeleteTopics                 |       | each  | DELETE TOPIC or DELETE CLUSTER             | responses.errorCode
DeleteRecords                |       | each  | DELETE TOPIC                               | topics.partitions.errorCode
InitProducerId               |       | whole | IDEMPOTENT_WRITE CLUSTER or WRITE TOPIC    | errorCode
InitProducerId               |       | whole | WRITE TRANSACTIONAL_ID                     | errorCode | {"transactionalId":"refused"}
AddPartitionsToTxn           | 0-3   | whole | WRITE TRANSACTIONAL_ID                     | resultsByTopicV3AndBelow.resultsByPartition.partitionErrorCode | {"v3AndBelowTransactionalId":"refused"}
AddPartitionsToTxn           | 0-3   | whole | WRITE TOPIC                                | resultsByTopicV3AndBelow.resultsByPartition.partitionErrorCode
AddPartitionsToTxn           | 4-5   | whole | CLUSTER_ACTION CLUSTER                     | errorCode
AddOffsetsToTxn              |       | whole | WRITE TRANSACTIONAL_ID                     | errorCode
AddOffsetsToTxn              |       | whole | READ GROUP                                 | errorCode
EndTxn                       |       | whole | WRITE TRANSACTIONAL_ID                     | errorCode
OffsetForLeaderEpoch         |       | each  | DESCRIBE TOPIC or CLUSTER_ACTION CLUSTER   | topics.partitions.errorCode
WriteTxnMarkers              |       | whole | ALTER CLUSTER or CLUSTER_ACTION CLUSTER    | markers.topics.partitions.errorCode
TxnOffsetCommit              |       | whole | WRITE TRANSACTIONAL_ID                     | topics.partitions.errorCode
TxnOffsetCommit              |       | whole | READ GROUP                                 | topics.partitions.errorCode | {"transactionalId":"allowed"}
TxnOffsetCommit              |       | each  | READ TOPIC                                 | topics.partitions.errorCode | {"transactionalId":"allowed"}
DescribeAcls                 |       | whole | DESCRIBE CLUSTER                           | errorCode
CreateAcls                   |       | whole | ALTER CLUSTER                              | results.errorCode
DeleteAcls                   |       | whole | ALTER CLUSTER                              | filterResults.errorCode
DescribeConfigs              |       | each  | DESCRIBE_CONFIGS TOPIC                     | results.errorCode
DescribeConfigs              |       | each  | DESCRIBE_CONFIGS GROUP                     | results.errorCode | {"resourceType":32}
DescribeConfigs              |       | each  | DESCRIBE_CONFIGS CLUSTER                   | results.errorCode | {"resourceType":4,"resourceName":"refused"}
AlterConfigs                 |       | each  | ALTER_CONFIGS TOPIC                        | responses.errorCode
AlterConfigs                 |       | each  | ALTER_CONFIGS CLUSTER                      | responses.errorCode | {"resourceType":4,"resourceName":"refused"}
IncrementalAlterConfigs      |       | each  | ALTER_CONFIGS TOPIC                        | responses.errorCode
IncrementalAlterConfigs      |       | each  | ALTER_CONFIGS GROUP                        | responses.errorCode | {"resourceType":32}
IncrementalAlterConfigs      |       | each  | ALTER_CONFIGS CLUSTER                      | responses.errorCode | {"resourceType":16,"resourceName":"refused"}
DescribeLogDirs              | 3-5   | whole | DESCRIBE CLUSTER                           | errorCode
CreatePartitions             |       | each  | ALTER TOPIC                                | results.errorCode
DeleteGroups                 |       | each  | DELETE GROUP                               | results.errorCode
ElectLeaders                 | 0-0   | whole | ALTER CLUSTER                              | replicaElectionResults.partitionResult.errorCode
ElectLeaders                 | 1-2   | whole | ALTER CLUSTER                              | errorCode, replicaElectionResults.partitionResult.errorCode
AlterPartitionReassignments  |       | whole | ALTER CLUSTER                              | errorCode, responses.partitions.errorCode
ListPartitionReassignments   |       | whole | DESCRIBE CLUSTER                           | errorCode
OffsetDelete                 |       | whole | DELETE GROUP                               | errorCode
OffsetDelete                 |       | each  | READ TOPIC                                 | topics.partitions.errorCode
DescribeClientQuotas         |       | whole | DESCRIBE_CONFIGS CLUSTER                   | errorCode
AlterClientQuotas            |       | whole | ALTER_CONFIGS CLUSTER                      | entries.errorCode
DescribeUserScramCredentials |       | whole | DESCRIBE CLUSTER                           | errorCode, results.errorCode
AlterUserScramCredentials    |       | whole | ALTER CLUSTER                              | results.errorCode
DescribeQuorum               |       | whole | DESCRIBE CLUSTER                           | errorCode
UpdateFeatures               |       | whole | ALTER CLUSTER                              | errorCode
DescribeProducers            |       | each  | READ TOPIC                                 | topics.partitions.errorCode
UnregisterBroker             |       | whole | ALTER CLUSTER                              | errorCode
DescribeTransactions         |       | each  | DESCRIBE TRANSACTIONAL_ID                  | transactionStates.errorCode
DescribeTransactions         |       | shown | DESCRIBE TOPIC                             | | {"transactionalIds":["some"]}
ListTransactions             |       | shown | DESCRIBE TRANSACTIONAL_ID                  |
ConsumerGroupHeartbeat       |       | whole | READ GROUP                                 | errorCode
ConsumerGroupHeartbeat       |       | whole | DESCRIBE TOPIC                             | errorCode
ConsumerGroupDescribe        |       | each  | DESCRIBE GROUP                             | groups.errorCode
ConsumerGroupDescribe        |       | shown | DESCRIBE TOPIC                             | groups.errorCode
ListConfigResources          |       | whole | DESCRIBE_CONFIGS CLUSTER                   | errorCode
DescribeTopicPartitions      |       | each  | DESCRIBE TOPIC                             | topics.errorCode
DescribeTopicPartitions      |       | shown | DESCRIBE TOPIC                             | | {"topics":[]}
AddRaftVoter                 |       | whole | ALTER CLUSTER                              | errorCode
RemoveRaftVoter              |       | whole | ALTER CLUSTER                              | errorCode
`;

const ALLOWED = "allowed";
const REFUSED = "refused";
/** The transactional bit in a batch's attributes. */
const TRANSACTIONAL = 0x10;
const codeOf: Readonly<Record<string, number>> = {
  TOPIC: 29,
  GROUP: 30,
  CLUSTER: 31,
  TRANSACTIONAL_ID: 53,
};
const refusals = new Set(Object.values(codeOf));

type Need = { readonly operation: Operation; readonly type: ResourceType };
type Row = {
  readonly line: string;
  readonly api: string;
  readonly versions: readonly [number, number] | undefined;
  readonly kind: string;
  /** Any one of these is enough. */
  readonly needs: readonly Need[];
  readonly at: string;
  readonly code: number;
  readonly request: Values;
};

const rows = table
  .trim()
  .split("\n")
  .map((line): Row => {
    const [api, versions, kind, needed, place = "", request = "{}"] = line
      .split("|")
      .map((cell) => cell.trim());
    const needs = needed!.split(" or ").map((need) => {
      const [operation, type] = need.split(" ");
      return { operation, type } as Need;
    });
    const [at, code = codeOf[needs[0]!.type]] = place.split("=");
    const [from, upTo] = versions!.split("-").map(Number);
    return {
      ...{ line: line.replaceAll(/ +/g, " "), api: api!, kind: kind!, needs, at: at! },
      versions: upTo === undefined ? undefined : [from!, upTo],
      code: Number(code),
      request: JSON.parse(request) as Values,
    };
  });

/**
 * Denies the given operations on resources named "refused", on the cluster, and on "any" resource.
 */
class Refusing implements Authorizer {
  readonly allowsEverything = false;
  readonly asked = new Set<string>();
  readonly #refused: readonly Need[];

  constructor(refused: readonly Need[]) {
    this.#refused = refused;
  }

  allows: Authorizer["allows"] = (_, operation, { type, name }) => {
    const isMeant = type === "CLUSTER" || name === REFUSED;
    return !(isMeant && this.#refuses(operation, type));
  };

  allowsOnAny: Authorizer["allowsOnAny"] = (_, operation, type) => !this.#refuses(operation, type);

  ruleFor: Authorizer["ruleFor"] = () => "a test's rule";

  #refuses(operation: Operation, type: ResourceType): boolean {
    this.asked.add(`${operation} ${type}`);
    return this.#refused.some((need) => need.operation === operation && need.type === type);
  }
}

const sample = new SampleRequests([ALLOWED, REFUSED], topicId);

/** Returns the client's response and the calls that reached other actors. */
function answerOf(
  apiKey: number,
  version: number,
  values: Values,
  authorizer: Authorizer,
  topics: readonly string[] = [ALLOWED, REFUSED],
) {
  const door = new TestDoor({
    authorizer,
    properties: { "auto.create.topics.enable": "false" },
    records: [
      { kind: "FeatureLevelRecord", value: { name: "group.version", featureLevel: 1 } },
      { kind: "FeatureLevelRecord", value: { name: "gofka.version", featureLevel: 2 } },
      ...[...topics, OFFSETS_TOPIC, TRANSACTIONS_TOPIC].flatMap((name) => topicRecords(name, 1)),
    ],
  });
  const { request, response } = apiMessages(apiKey);
  const client = door.connect();
  client.send(request, version, sample.draft(request, version, values) as never);
  const calls = replyToAll(door, [ALLOWED, REFUSED]);
  assert.deepEqual(door.refusals, []);
  return { response: client.take(response, version) as Values, calls };
}

/** Lists the path and code of each authorization error in a response. */
function refusalsIn(value: unknown, path = ""): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((each) => refusalsIn(each, path));
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([name, field]) => {
    const here = path === "" ? name : `${path}.${name}`;
    return /errorCode$/i.test(name) && refusals.has(field as number)
      ? [`${here}=${String(field)}`]
      : refusalsIn(field, here);
  });
}

const textOf = (value: unknown): string =>
  JSON.stringify(value, (_, field: unknown) => (typeof field === "bigint" ? `${field}` : field));
const mentionsRefused = (value: unknown): boolean =>
  [REFUSED, topicId(REFUSED)].some((name) => textOf(value).includes(`"${name}"`));

/** Elements at any depth that don't mention the denied resource. */
function untouched(value: unknown): readonly string[] {
  if (typeof value !== "object" || value === null) return [];
  const fields = Object.values(value).flatMap(untouched);
  if (!Array.isArray(value)) return fields;
  return [...value.filter((each) => !mentionsRefused(each)).map(textOf), ...fields];
}

const recordsOf = (request: Values): Uint8Array =>
  batch(70, "transactionalId" in request ? TRANSACTIONAL : 0);

/** Request values in which only the resource under test has the denied name. */
function valuesOf({ needs, request }: Row): Values {
  const isOfGroup = needs[0]!.type === "GROUP";
  const others = isOfGroup ? { name: "topic", topic: "topic" } : { groupId: "group" };
  return { records: recordsOf(request), ...others, ...request };
}

function check(row: Row, apiKey: number, version: number): void {
  const { kind, needs, at, code } = row;
  const values = valuesOf(row);
  const all = answerOf(apiKey, version, values, new Refusing([]));
  assert.deepEqual(refusalsIn(all.response), []);
  const one = answerOf(apiKey, version, values, new Refusing(needs));
  const places = [...new Set(refusalsIn(one.response))];
  assert.deepEqual(places, at === "" ? [] : at.split(", ").map((place) => `${place}=${code}`));
  if (kind === "whole") return assert.deepEqual(one.calls, []);

  if (at === "") assert.ok(!mentionsRefused(one.response), textOf(one.response));
  if (kind === "each") assert.ok(!mentionsRefused(one.calls), textOf(one.calls));
  const left = untouched(one.response);
  for (const element of untouched(all.response)) assert.ok(left.includes(element), element);
}

function eachVersion(
  { api, versions }: Pick<Row, "api" | "versions">,
  check: (apiKey: number, version: number) => void,
) {
  const handler = handlers.find(({ name }) => name === api)!;
  const [from, upTo] = versions ?? handler.versions;
  for (let version = from; version <= upTo; version++) check(handler.apiKey, version);
}

describe("authorization", () => {
  for (const row of rows) {
    test(row.line, () => eachVersion(row, (apiKey, version) => check(row, apiKey, version)));
  }

  test("doesn't reveal whether a denied topic name exists", () => {
    const named = rows.filter(({ needs, kind }) => needs[0]!.type === "TOPIC" && kind === "each");
    for (const row of named) {
      eachVersion(row, (apiKey, version) => {
        const [there, missing] = [[ALLOWED, REFUSED], [ALLOWED]].map((topics) =>
          answerOf(apiKey, version, valuesOf(row), new Refusing(row.needs), topics),
        );
        // An unknown topic id isn't secret.
        if (textOf(there!.response).includes(topicId(REFUSED))) return;
        assert.deepEqual(missing!.response, there!.response, row.line);
      });
    }
  });

  test("serves a client that has one of two alternative permissions", () => {
    for (const row of rows.filter(({ needs }) => needs.length > 1)) {
      for (const need of row.needs) {
        eachVersion(row, (apiKey, version) => {
          const { response } = answerOf(apiKey, version, valuesOf(row), new Refusing([need]));
          assert.deepEqual(refusalsIn(response), [], row.line);
        });
      }
    }
  });

  test("checks exactly the permissions in the table", () => {
    const asked = new Map(handlers.map(({ name }) => [name, new Refusing([])]));
    const plain = handlers.map(({ name: api, versions }) => ({ api, versions, request: {} }));
    for (const each of [...plain, ...rows]) {
      const values = { records: recordsOf(each.request), ...each.request };
      eachVersion(each, (apiKey, version) => {
        answerOf(apiKey, version, values, asked.get(each.api)!);
      });
    }
    // This API checks every operation to report the authorized ones.
    asked.delete("DescribeTopicPartitions");
    for (const [name, authorizer] of asked) {
      const needs = rows.filter(({ api }) => api === name).flatMap((row) => row.needs);
      const known = needs.map(({ operation, type }) => `${operation} ${type}`);
      assert.deepEqual(new Set(known), authorizer.asked, name);
    }
  });
});

describe("a throttled client", () => {
  test("gets the throttle time in every response that has the field", () => {
    // The authorizer receives the request context, so it can set a throttle time like a quota
    // would.
    const quota: Authorizer = {
      allowsEverything: false,
      allows: (context) => Object.assign(context, { throttleTimeMs: 250 }) !== undefined,
      ruleFor: () => "a test's rule",
      allowsOnAny: (context) => quota.allows(context, "WRITE", { type: "TOPIC", name: "" }),
    };
    for (const row of rows) {
      eachVersion(row, (apiKey, version) => {
        const { throttleTimeMs } = apiMessages(apiKey).response.shape;
        const { response } = answerOf(apiKey, version, valuesOf(row), quota);
        const hasField = throttleTimeMs !== undefined && throttleTimeMs.spec.since <= version;
        if (hasField) assert.equal(response["throttleTimeMs"], 250, row.line);
      });
    }
  });
});
