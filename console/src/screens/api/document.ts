// Reads the OpenAPI document: lists its operations, describes its schemas, and builds curl lines.

import { shellWord } from "../../kit/formats.ts";

export type Schema = {
  readonly $ref?: string;
  readonly type?: string;
  readonly format?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly contentSchema?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly patternProperties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly minimum?: number;
  readonly description?: string;
  readonly examples?: readonly unknown[];
};

export type Content = Readonly<Record<string, { readonly schema: Schema }>>;
export type Field = { readonly name: string; readonly required: boolean; readonly schema: Schema };

type Described = {
  readonly operationId: string;
  readonly tags: readonly [string];
  readonly summary: string;
  readonly description?: string;
  readonly parameters: readonly (Field & { readonly in: "path" | "query" })[];
  readonly requestBody?: { readonly content: Content };
  readonly responses: Readonly<Record<string, { readonly content?: Content }>>;
};

export type Operation = Described & { readonly method: string; readonly path: string };

export type ApiDocument = {
  readonly servers: readonly [{ readonly url: string }];
  readonly tags: readonly { readonly name: string }[];
  readonly paths: Readonly<Record<string, Readonly<Record<string, Described>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
};

/** Sorted by tag. */
export function operationsIn({ paths, tags }: ApiDocument): readonly Operation[] {
  const all = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, each]) => ({
      ...each,
      path,
      method: method.toUpperCase(),
    })),
  );
  return tags.flatMap(({ name }) => all.filter((operation) => operation.tags[0] === name));
}

export function resolve(api: ApiDocument, schema: Schema): Schema {
  return schema.$ref === undefined
    ? schema
    : api.components.schemas[schema.$ref.split("/").at(-1)!]!;
}

export function typeText(api: ApiDocument, given: Schema): string {
  const schema = resolve(api, given);
  const { anyOf, items, patternProperties, type = "any JSON", format } = schema;
  const inner = (each: Schema): string => typeText(api, each);
  if ("const" in schema) return JSON.stringify(schema.const);
  if (schema.enum !== undefined) return schema.enum.join(" | ");
  if (anyOf !== undefined) return [...new Set(anyOf.map(inner))].join(" | ");
  if (items !== undefined) return `array of ${inner(items)}`;
  if (patternProperties !== undefined)
    return `map to ${inner(Object.values(patternProperties)[0]!)}`;
  return format === undefined ? type : `${type} (${format})`;
}

/** Returns the fields of an object, of an array's items, of JSON in a string, or of all alternatives of a union. */
export function fieldsOf(api: ApiDocument, given: Schema): readonly Field[] {
  const {
    anyOf,
    contentSchema,
    items = contentSchema,
    properties = {},
    required = [],
  } = resolve(api, given);
  if (items !== undefined) return fieldsOf(api, items);
  if (anyOf !== undefined) return anyOf.flatMap((each) => fieldsOf(api, each));
  return Object.entries(properties).map(([name, schema]) => ({
    name,
    schema,
    required: required.includes(name),
  }));
}

export function descriptionOf(api: ApiDocument, given: Schema): string | undefined {
  const { description, anyOf } = resolve(api, given);
  return description ?? (anyOf && descriptionOf(api, anyOf[0]!));
}

/** Returns the schema's example, or a value with only the required fields. Text is a placeholder. */
function exampleOf(api: ApiDocument, given: Schema, name: string): unknown {
  const schema = resolve(api, given);
  const { anyOf, items, type, minimum = 0 } = schema;
  const fixed = schema.examples?.[0] ?? schema.const ?? schema.enum?.[0];
  if (fixed !== undefined) return fixed;
  if (anyOf !== undefined) return exampleOf(api, anyOf[0]!, name);
  if (items !== undefined) return [exampleOf(api, items, name)];
  if (type === "integer" || type === "number") return Math.max(minimum, 0);
  if (type === "boolean") return false;
  if (type !== "object") return name.toUpperCase();
  const needed = fieldsOf(api, schema).filter(({ required }) => required);
  return Object.fromEntries(
    needed.map((field) => [field.name, exampleOf(api, field.schema, field.name)]),
  );
}

export function curlLine(api: ApiDocument, operation: Operation, cluster: string): string {
  const { method, path, parameters, requestBody } = operation;
  const filled = path.replaceAll(/\{(\w+)\}/g, (_, name: string) =>
    name === "cluster_id" && cluster !== "" ? encodeURIComponent(cluster) : name.toUpperCase(),
  );
  const query = parameters
    .filter((each) => each.in === "query" && each.required)
    .map(({ name }, at) => `${at === 0 ? "?" : "&"}${name}=${name.toUpperCase()}`);
  const url = shellWord(api.servers[0].url + filled + query.join(""));
  const lines = [method === "GET" ? `curl ${url}` : `curl -X ${method} ${url}`];
  const [type, body] = Object.entries(requestBody?.content ?? {})[0] ?? [];
  if (body !== undefined) {
    lines.push(
      `-H 'Content-Type: ${type}'`,
      `-d ${shellWord(JSON.stringify(exampleOf(api, body.schema, "body"), null, 2).replaceAll("\n", "\n  "))}`,
    );
  }
  return lines.join(" \\\n  ");
}
