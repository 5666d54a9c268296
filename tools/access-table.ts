// What clients need to be allowed, API by API, as the handlers declare it: the table of docs/AUTHORIZATION.md.
// Declarations are functions of requests, so they are asked about sample requests of every version.

import type { Rules } from "../src/actors/front-door/access.ts";
import type { Fields } from "../src/actors/front-door/access-rules.ts";
import type { Handler } from "../src/actors/front-door/handlers/handler.ts";
import type { RequestContext } from "../src/actors/front-door/request-context.ts";
import { TokenBook } from "../src/metadata/token-book.ts";
import { apiOf } from "../protocol/src/kafka/api-keys.ts";
import type { ResourceType } from "../src/security/authorizer.ts";
import type { Need } from "../src/security/need.ts";
import { SampleRequests } from "../test/support/sample-requests.ts";

const sample = new SampleRequests(["a", "b"], (name) => name.padEnd(22, "A"));
/** What makes a difference in one API or another. */
const variations: readonly Fields[] = [
  {},
  // Bytes in which every flag of a batch is set.
  { transactionalId: "t", records: new Uint8Array(70).fill(0xff) },
  { keyType: 1 },
  { ownerPrincipalName: "another" },
  { resourceType: 4 },
  { resourceType: 32 },
  { replicaId: 2 },
];

const nameOf: Readonly<Record<ResourceType, string>> = {
  TOPIC: "topic",
  GROUP: "group",
  CLUSTER: "cluster",
  TRANSACTIONAL_ID: "transactional id",
  DELEGATION_TOKEN: "delegation token",
  USER: "user",
};

/** Empty: nothing is needed. */
function describeNeed(need: Need): string {
  if ("anyOf" in need) return [...new Set(need.anyOf.map(describeNeed))].join(" or ");
  if ("allOf" in need) {
    const needs = [...new Set(need.allOf.map(describeNeed))].filter((each) => each !== "");
    return needs.map((each) => (each.includes(" or ") ? `(${each})` : each)).join(" and ");
  }
  if ("anyOfType" in need) return `${need.operation} any ${nameOf[need.anyOfType]}`;
  return `${need.operation} ${nameOf[need.resource.type]}`;
}

export type Note = (need: Need, refused: string) => void;

/** Kinds of rules that do nothing but tell what they need. */
function telling(note: Note, request: Fields, response: Fields, context: RequestContext) {
  const nobody = () => ({ request });
  const listIn = (fields: Fields, name: string) => (fields[name] ?? []) as readonly Fields[];
  const rules: Rules<Fields, Fields> = {
    whole: ({ needs }) => {
      note(needs(request, context), "the whole request");
      return nobody;
    },
    each: ({ of, needs, all }) => {
      for (const element of all?.(request, context) ?? listIn(request, of)) {
        note(needs(element as never, context, request), "that part of the request");
      }
      return nobody;
    },
    shown: ({ in: list, needs, refused }) => {
      const how = refused === undefined ? "left out of the response" : "that part of the response";
      for (const element of listIn(response, list)) note(needs(element as never, context), how);
      return nobody;
    },
    inEach: ({ of, into, access }) => {
      for (const [i, element] of listIn(request, of).entries()) {
        access(telling(note, element, listIn(response, into)[i]!, context) as never);
      }
      return nobody;
    },
    sessionTopics: ({ needs, isShown }) => {
      const how = isShown === true ? "left out of the response" : "that part of the request";
      note(needs(context.image.topicById("")!.name, request), how);
      return nobody;
    },
  };
  return rules;
}

type Asked = {
  readonly apiVersion: number;
  readonly values: Fields;
  readonly names: SampleRequests;
  /** Of the only topic. */
  readonly topic: string;
  readonly autoCreateTopics: boolean;
};

/** Tells of each need of one request, and of its response. */
export function tellNeeds({ apiKey, access }: Handler, asked: Asked, note: Note): void {
  const { apiVersion, values, names, topic, autoCreateTopics } = asked;
  const { request, response } = apiOf(apiKey)!;
  const topics = [{ name: topic }];
  const image = {
    ...{ topicById: () => topics[0], topicByName: () => undefined, topics: () => topics },
    tokens: new TokenBook(),
  };
  const principal = { type: "User", name: "somebody" };
  const context = { apiVersion, image, principal, config: { autoCreateTopics } } as never;
  const sent = names.decoded(request, apiVersion, values) as Fields;
  // Who asks about nothing by name is told of all.
  const named = Object.entries(values).filter(
    ([, value]) => value !== null && !(Array.isArray(value) && value.length === 0),
  );
  const answered = names.decoded(response, apiVersion, Object.fromEntries(named)) as Fields;
  access(telling(note, sent!, answered!, context));
}

/** For each need of an API, in words, what is refused to those who do not have it. */
export function needsOf(handler: Handler): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  const note: Note = (need, refused) => {
    const text = describeNeed(need);
    if (text !== "" && !found.has(text)) found.set(text, refused);
  };
  const { versions } = handler;
  for (let apiVersion = versions[0]; apiVersion <= versions[1]; apiVersion++) {
    for (const values of variations) {
      for (const autoCreateTopics of [false, true]) {
        const asked = { apiVersion, values, names: sample, topic: "a", autoCreateTopics };
        tellNeeds(handler, asked, note);
      }
    }
  }
  return found;
}
