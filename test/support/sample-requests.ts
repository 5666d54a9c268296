// Builds a meaningful request for every API and version. Lists of topics, groups and the like
// contain the same two names. Fields for a single name contain the second.

import { ZERO_UUID } from "../../protocol/src/base/uuid.ts";
import type { AnyField, Message, Shape, Spec } from "../../protocol/src/kafka/schema.ts";
import { Reader, Writer } from "../../protocol/src/kafka/wire.ts";

export type Values = Readonly<Record<string, unknown>>;
export type SampleNames = readonly [string, string];

/** Fields that aren't names and need a value other than their type's default. */
const usual: Values = {
  acks: -1,
  timeoutMs: 1000,
  sessionTimeoutMs: 10_000,
  protocolType: "consumer",
  memberId: "",
  resourceType: 2,
  resourcePatternType: 3,
  resourceTypeFilter: 1,
  patternTypeFilter: 1,
  operation: 3,
  permissionType: 3,
  voterId: 2,
  configs: [],
  assignments: [],
  components: [],
  stateFilters: [],
  resourceTypes: [],
};
/** String fields that name the request's resource. */
const naming = new Set(["name", "topic", "topicName", "groupId", "resourceName", "key", "feature"]);

const isField = (element: Shape | AnyField): element is AnyField =>
  typeof (element as AnyField).from === "function";
const isIn = ({ since, last }: Spec, version: number): boolean =>
  since <= version && version <= last;

export class SampleRequests {
  readonly #names: SampleNames;
  readonly #topicId: (name: string) => string;

  constructor(names: SampleNames, topicId: (name: string) => string) {
    this.#names = names;
    this.#topicId = topicId;
  }

  /** Returns the request as a handler receives it. `values` overrides fields by name. */
  decoded<S extends Shape>(request: Message<S>, version: number, values: Values = {}): object {
    const writer = new Writer();
    request.at(version).encode(writer, this.draft(request, version, values) as never);
    return request.at(version).decode(new Reader(writer.finish().slice())) as object;
  }

  draft(request: Message<Shape>, version: number, values: Values = {}): object {
    return this.#shape(request.shape, version, { ...usual, ...values }, this.#names[1]);
  }

  #shape(shape: Shape, version: number, values: Values, name: string): object {
    const fields = Object.entries(shape).filter(([, { spec }]) => isIn(spec, version));
    // A topic is identified by name or by id, depending on the version.
    const usesName = fields.some(([field]) => naming.has(field));
    return Object.fromEntries(
      fields.flatMap(([field, { spec }]) => {
        if (field in values) return [[field, values[field]]];
        if (field === "topicId") return [[field, usesName ? ZERO_UUID : this.#topicId(name)]];
        const mayBeLeftOut = spec.optional && spec.wire !== "array" && !naming.has(field);
        if (mayBeLeftOut) return [];
        const isNull = spec.wire === "string" && spec.nullableSince <= version;
        if (isNull && !naming.has(field)) return [[field, null]];
        return [[field, this.#value(spec, version, values, name)]];
      }),
    );
  }

  #value(spec: Spec, version: number, values: Values, name: string): unknown {
    switch (spec.wire) {
      case "string":
        return name;
      case "struct":
        return this.#shape(spec.element as Shape, version, values, name);
      case "array":
        return this.#elements(spec.element as Shape | AnyField, version, values, name);
      default:
        return spec.fallback;
    }
  }

  #elements(element: Shape | AnyField, version: number, values: Values, name: string): unknown {
    if (isField(element)) {
      const isText = element.spec.wire === "string";
      return isText ? [...new Set(this.#names)] : [element.spec.fallback];
    }
    const isNamed = Object.keys(element).some((field) => naming.has(field) || field === "topicId");
    const names = isNamed ? new Set(this.#names) : [name];
    return [...names].map((each) => this.#shape(element, version, values, each));
  }
}
