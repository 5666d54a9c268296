// Generates the permission matrix: for every API, version and kind of request, sets of ACLs under
// which Kafka and Gofka must agree. The ACLs are derived from the needs that each handler declares:
//
//   none      no ACLs
//   all       every needed permission
//   all but   one permission is missing, and everything else on its resource is allowed
//   DENY      every needed permission, plus a DENY for one of them

import { handlers } from "../../../src/actors/front-door/handlers/index.ts";
import type { Handler } from "../../../src/actors/front-door/handlers/handler.ts";
import { apiOf } from "../../../protocol/src/kafka/api-keys.ts";
import { buildBatch } from "../../../protocol/src/kafka/record-batch.ts";
import type { Acl } from "../../../src/security/acl.ts";
import { ResourceTypeCode } from "../../../src/security/acl.ts";
import type { Need, ResourceType } from "../../../src/security/authorizer.ts";
import { Operation, operationsOn, theCluster } from "../../../src/security/authorizer.ts";
import { collectNeeds } from "../../../tools/access-table.ts";
import type { Values } from "../../support/sample-requests.ts";
import { SampleRequests } from "../../support/sample-requests.ts";

/** Name of the test's topic, group and transactional id. */
export const NAME = "orders";
/** Destructive requests use this name, so they don't delete the fixtures. */
const GONE = "gone";

export type Cell = {
  readonly handler: Handler;
  readonly version: number;
  readonly values: Values;
  /** `request` and `given` are readable labels, and together the key in kafka.tsv. */
  readonly request: string;
  readonly given: string;
  readonly acls: readonly Acl[];
};

/** Request values that change which permissions are needed. */
const variations: readonly Values[] = [
  {},
  { transactionalId: NAME },
  // Transactional batches without a transactional id.
  { transactionalId: null },
  { v3AndBelowTransactionalId: NAME },
  { keyType: 1 },
  { resourceType: 4, resourceName: "1" },
  { resourceType: 32 },
  { ownerPrincipalType: "User", ownerPrincipalName: "another" },
  { replicaId: 2 },
  { replicaState: { replicaId: 2, replicaEpoch: 1n } },
  { topics: null },
  { topics: [] },
];

/** APIs for which an empty or null topic list means all topics. */
const ofAllTopics: readonly string[] = [
  "Metadata",
  "OffsetFetch",
  "DescribeLogDirs",
  "ListPartitionReassignments",
  "DescribeTopicPartitions",
];

/** Values that make an authorized request succeed without changing anything. */
const usual: Readonly<Record<string, Values>> = {
  SyncGroup: { protocolName: "range" },
  ListGroups: { statesFilter: [], typesFilter: [] },
  DeleteTopics: { name: GONE, topicNames: [GONE] },
  DeleteGroups: { groupsNames: [GONE] },
  CreateTopics: { name: GONE, validateOnly: true, numPartitions: 1, replicationFactor: 1 },
  CreatePartitions: { validateOnly: true },
  AlterConfigs: { validateOnly: true },
  IncrementalAlterConfigs: { validateOnly: true },
  UpdateFeatures: { validateOnly: true },
  DeleteAcls: { principalFilter: "User:nobody" },
  AddRaftVoter: { clusterId: "another" },
  CreateDelegationToken: { principalType: "User" },
};

const key = new TextEncoder().encode("k");
const records = (isTransactional: boolean): Uint8Array =>
  buildBatch([{ key, value: key, timestampMs: 1_000 }], {
    ...(isTransactional && {
      transactional: true,
      producerId: 9_000,
      producerEpoch: 0,
      baseSequence: 0,
    }),
  });

export type TopicIds = (name: string) => string;

export class Matrix {
  readonly sample: SampleRequests;

  constructor(topicId: TopicIds) {
    this.sample = new SampleRequests([NAME, NAME], topicId);
  }

  *cells(): Generator<Cell> {
    for (const handler of handlers) {
      for (let version = handler.versions[0]; version <= handler.versions[1]; version++) {
        const sent = new Set<string>();
        for (const variation of variations) {
          if ("topics" in variation && !ofAllTopics.includes(handler.name)) continue;
          const values = valuesOf(handler, variation);
          const bytes = this.#textOf(handler, version, values);
          if (bytes === undefined || sent.has(bytes)) continue;
          sent.add(bytes);
          const request = `${handler.name} ${JSON.stringify(variation)}`;
          const needs = this.#needsOf(handler, version, values);
          for (const [given, acls] of givenFor(needs)) {
            yield { handler, version, values, request, given, acls };
          }
        }
      }
    }
  }

  /** Returns undefined if the values aren't valid for this version. */
  #textOf({ apiKey }: Handler, version: number, values: Values): string | undefined {
    try {
      return JSON.stringify(
        this.sample.decoded(apiOf(apiKey)!.request, version, values),
        (_, each) => (typeof each === "bigint" ? String(each) : (each as unknown)),
      );
    } catch {
      return undefined;
    }
  }

  #needsOf(handler: Handler, apiVersion: number, values: Values): readonly OneNeed[] {
    const found = new Map<string, OneNeed>();
    const note = (need: Need): void => {
      // An ACL can't have an empty resource name.
      for (const each of parts(need)) if (each.name !== "") found.set(JSON.stringify(each), each);
    };
    const asked = { apiVersion, values, names: this.sample, topic: NAME, autoCreateTopics: false };
    collectNeeds(handler, asked, note);
    return [...found.values()];
  }
}

function valuesOf({ name }: Handler, variation: Values): Values {
  const isTransactional = "transactionalId" in variation;
  return { records: records(isTransactional), ...usual[name], ...variation };
}

// ------------------------------------------------------------------ ACLs

type OneNeed = {
  readonly operation: Operation;
  readonly type: ResourceType;
  readonly name: string;
};

function parts(need: Need): readonly OneNeed[] {
  if ("allOf" in need) return need.allOf.flatMap(parts);
  if ("anyOf" in need) return need.anyOf.flatMap(parts);
  const { operation } = need;
  return "anyOfType" in need
    ? [{ operation, type: need.anyOfType, name: NAME }]
    : [{ operation, ...need.resource }];
}

export const WHO = "matrix";
const DENY = 2;
const ALLOW = 3;

const aclOf = ({ operation, type, name }: OneNeed, permissionType = ALLOW): Acl => ({
  resourceType: ResourceTypeCode[type],
  resourceName: type === "CLUSTER" ? theCluster.name : name,
  patternType: 3,
  principal: `User:${WHO}`,
  host: "*",
  operation: Operation[operation],
  permissionType,
});

/** For each operation, the other operations that imply it. */
const implying: Partial<Record<Operation, readonly Operation[]>> = {
  DESCRIBE: ["READ", "WRITE", "DELETE", "ALTER"],
  DESCRIBE_CONFIGS: ["ALTER_CONFIGS"],
};

/** All other operations on the resource that don't satisfy the need. */
const besides = (need: OneNeed): readonly OneNeed[] =>
  operationsOn[need.type]
    .filter((operation) => operation !== need.operation)
    .filter((operation) => implying[need.operation]?.includes(operation) !== true)
    .map((operation) => ({ ...need, operation }));

function givenFor(needs: readonly OneNeed[]): readonly (readonly [string, readonly Acl[]])[] {
  const all = needs.map((need) => aclOf(need));
  return [
    ["none", []],
    ["all", all],
    ...needs.flatMap((need, at) => {
      const text = `${need.operation} ${need.type}`;
      const others = new Map(
        [...needs.toSpliced(at, 1), ...besides(need)]
          .filter((each) => !isMet(need, each))
          .map((each) => [JSON.stringify(each), aclOf(each)]),
      );
      return [
        [`all but ${text}`, [...others.values()]],
        [`DENY ${text}`, [...all, aclOf(need, DENY)]],
      ] as const;
    }),
  ];
}

const isMet = (need: OneNeed, by: OneNeed): boolean =>
  need.type === by.type &&
  need.name === by.name &&
  implying[need.operation]?.includes(by.operation) === true;

// ------------------------------------------------------------------ verdicts

const refusals = new Set([29, 30, 31, 53, 65]);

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

const isOfAll = ({ handler, values }: Cell): boolean =>
  ["ListGroups", "ListTransactions"].includes(handler.name) ||
  ("topics" in values && handler.name !== "ListPartitionReassignments");

/** Summarizes a response: its authorization errors, or whether a listing includes `NAME`. */
export function verdictOf(cell: Cell, response: unknown): string {
  const refused = [...new Set(refusalsIn(response))].toSorted().join(" ");
  if (refused !== "" || !isOfAll(cell)) return refused || "served";
  const text = JSON.stringify(response, (_, each) =>
    typeof each === "bigint" ? String(each) : (each as unknown),
  );
  return text.includes(`"${NAME}"`) ? "shown" : "not shown";
}
