// Generates the permissions table in docs/AUTHORIZATION.md. Handlers declare their needs as
// functions of the request, so we evaluate them on sample requests of every version.

import type { Fields, Rules } from "../src/actors/front-door/access.ts";
import type { Handler } from "../src/actors/front-door/handlers/handler.ts";
import type { RequestContext } from "../src/actors/front-door/request-context.ts";
import { TokenImage } from "../src/metadata/security-images.ts";
import { apiOf } from "../protocol/src/kafka/api-keys.ts";
import type { Need, ResourceType } from "../src/security/authorizer.ts";
import { SampleRequests } from "../test/support/sample-requests.ts";

const sample = new SampleRequests(["a", "b"], (name) => name.padEnd(22, "A"));
/** Request values that change the needs of at least one API. */
const variations: readonly Fields[] = [
  {},
  // A batch with every attribute flag set.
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

/** Returns an empty string if no permission is needed. */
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

/** Rules that only report their needs to `note`. */
function recordingRules(note: Note, request: Fields, response: Fields, context: RequestContext) {
  const passThrough = () => ({ request });
  const listIn = (fields: Fields, name: string) => (fields[name] ?? []) as readonly Fields[];
  const rules: Rules<Fields, Fields> = {
    whole: ({ needs }) => {
      note(needs(request, context), "the request fails");
      return passThrough;
    },
    each: ({ of, needs, all }) => {
      for (const element of all?.(request, context) ?? listIn(request, of)) {
        note(needs(element as never, context, request), "that resource gets an error");
      }
      return passThrough;
    },
    shown: ({ in: list, needs, refused }) => {
      const how =
        refused === undefined ? "it's omitted from the response" : "an error replaces that result";
      for (const element of listIn(response, list)) note(needs(element as never, context), how);
      return passThrough;
    },
    inEach: ({ of, into, access }) => {
      for (const [i, element] of listIn(request, of).entries()) {
        access(recordingRules(note, element, listIn(response, into)[i]!, context) as never);
      }
      return passThrough;
    },
    sessionTopics: ({ needs, isShown }) => {
      const how =
        isShown === true ? "it's omitted from the response" : "that resource gets an error";
      note(needs(context.image.topicById("")!.name, request), how);
      return passThrough;
    },
  };
  return rules;
}

type SampleRequest = {
  readonly apiVersion: number;
  readonly values: Fields;
  readonly names: SampleRequests;
  /** Name of the only topic. */
  readonly topic: string;
  readonly autoCreateTopics: boolean;
};

/** Calls `note` for each need of a sample request and its response. */
export function collectNeeds({ apiKey, access }: Handler, spec: SampleRequest, note: Note): void {
  const { apiVersion, values, names, topic, autoCreateTopics } = spec;
  const { request, response } = apiOf(apiKey)!;
  const topics = [{ name: topic }];
  const image = {
    ...{ topicById: () => topics[0], topicByName: () => undefined, topics: () => topics },
    tokens: new TokenImage(),
  };
  const principal = { type: "User", name: "somebody" };
  const context = { apiVersion, image, principal, config: { autoCreateTopics } } as never;
  const sent = names.decoded(request, apiVersion, values) as Fields;
  // A request for all topics gets a response that lists them, so drop the empty values.
  const named = Object.entries(values).filter(
    ([, value]) => value !== null && !(Array.isArray(value) && value.length === 0),
  );
  const answered = names.decoded(response, apiVersion, Object.fromEntries(named)) as Fields;
  access(recordingRules(note, sent!, answered!, context));
}

/** Maps each of an API's needs to what happens if it's denied. */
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
        const spec = { apiVersion, values, names: sample, topic: "a", autoCreateTopics };
        collectNeeds(handler, spec, note);
      }
    }
  }
  return found;
}
