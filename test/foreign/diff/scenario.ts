// A scenario is a list of requests for one API. They're sent in order to each broker, once per
// version of the API. Request bodies can contain placeholders:
//
//   "~a"          a topic private to this scenario, new for every version
//   "#~a"         that topic's id, or a made-up id if the topic doesn't exist
//   kept("name")  a value from an earlier response (see `keep`)
//
// Fields that a version lacks are dropped from its requests, so one body works for all versions.

import { loggingIn } from "../sasl-settings.ts";

/** A request body, or part of one. */
export type Body = { readonly [field: string]: unknown };

/** Placeholder for a value that an earlier step kept. */
export class Kept {
  readonly name: string;
  readonly plus: number;
  constructor(name: string, plus: number) {
    this.name = name;
    this.plus = plus;
  }
}

export function kept(name: string, plus = 0): Kept {
  return new Kept(name, plus);
}

/** Computes a body value from kept values. A missing value reads as 0. */
export type Make = (value: (name: string) => number) => unknown;

export type Step = {
  /** Default: the scenario's API. */
  readonly api?: string;
  /** Default: the version being run, or the newest version for a different API. */
  readonly version?: number;
  readonly body?: Body;
  /** Hex bytes to send verbatim instead of a request. The length prefix is added. */
  readonly raw?: string;
  /** Hex bytes to append to the body. */
  readonly tail?: string;
  /** Number of bytes to drop from the end of the body. */
  readonly cut?: number;
  /** Response fields to keep for later steps, by placeholder name. */
  readonly keep?: Readonly<Record<string, string>>;
  /** Connection name. Use separate connections for steps that may close or block theirs. */
  readonly connection?: string;
  readonly clientId?: string;
  /** Expects no response. Records whether the next request is answered or the connection closes. */
  readonly isSilent?: boolean;
  /** The request has effects after its response, so wait before the next step. */
  readonly settles?: true;
  /** Compares only the scenario's own topics, groups and transactional ids. */
  readonly ownTopicsOnly?: boolean;
  /** Doesn't wait for the response. A later `receive` step on the same connection reads it. */
  readonly isDeferred?: boolean;
  /** Sends nothing, and reads the response to this connection's deferred request. */
  readonly receive?: boolean;
};

export type TopicSpec = {
  readonly partitions?: number;
  readonly configs?: Readonly<Record<string, string>>;
  /** Batches to produce to partition 0, one at a time, before the first step. */
  readonly batches?: readonly Uint8Array[];
};

export type Scenario = {
  readonly name: string;
  /** Default: all of the API's versions. */
  readonly versions?: readonly [min: number, max: number];
  /** Topics to create before the first step. Bodies refer to "a" as "~a". */
  readonly topics?: Readonly<Record<string, TopicSpec>>;
  readonly steps: readonly Step[];
};

export type ApiScenarios = {
  readonly api: string;
  /** Broker configuration to run with. Default: "ordinary". */
  readonly world?: World;
  readonly scenarios: readonly Scenario[];
};

export type World = "ordinary" | "groups" | "strict" | "acls" | "logins";

/** The settings that bench/peer/kafka.ts starts Kafka with, plus unlimited retention. */
const common = {
  "process.roles": "broker,controller",
  "node.id": "1",
  "num.partitions": "1",
  "default.replication.factor": "1",
  "offsets.topic.replication.factor": "1",
  "offsets.topic.num.partitions": "4",
  "transaction.state.log.replication.factor": "1",
  "transaction.state.log.num.partitions": "4",
  "transaction.state.log.min.isr": "1",
  "share.coordinator.state.topic.replication.factor": "1",
  "share.coordinator.state.topic.min.isr": "1",
  "group.initial.rebalance.delay.ms": "0",
  "log.retention.ms": "-1",
};

/** Broker settings for each world. */
export const worlds: Readonly<Record<World, Readonly<Record<string, string>>>> = {
  ordinary: common,
  groups: { ...common, "group.max.size": "2" },
  acls: {
    ...common,
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:ANONYMOUS",
  },
  logins: { ...common, ...loggingIn },
  strict: {
    ...common,
    "auto.create.topics.enable": "false",
    "delete.topic.enable": "false",
    "num.partitions": "3",
    "message.max.bytes": "2000",
  },
};

/** A scenario with a single step. */
export function one(name: string, body: Body, rest: Omit<Scenario, "name" | "steps"> = {}) {
  return { name, ...rest, steps: [{ body }] } satisfies Scenario;
}

/** A scenario with one step per value. */
export function each<T>(
  name: string,
  values: readonly T[],
  body: (value: T) => Body,
  rest: Omit<Scenario, "name" | "steps"> = {},
): Scenario {
  return { name, ...rest, steps: values.map((value) => ({ body: body(value) })) };
}

/** A topic id that doesn't exist. */
export const unknownId = "Z29ma2EtdW5rbm93bi1pZA";
export const zeroId = "AAAAAAAAAAAAAAAAAAAAAA";
