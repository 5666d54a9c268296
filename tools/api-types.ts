// Generates the console's types and its table of routes from the OpenAPI document.

import type { Content, Operation, Schema } from "../src/rest/openapi.ts";
import { openApiDocument } from "../src/rest/openapi.ts";
import { routes } from "../src/rest/routes/index.ts";

const scalars: Readonly<Record<string, string>> = { integer: "number" };

function typeOf(schema: Schema): string {
  const { $ref, anyOf, type, items, properties, required = [], patternProperties } = schema;
  if (typeof $ref === "string") return $ref.split("/").at(-1)!;
  if ("const" in schema) return JSON.stringify(schema.const);
  if (Array.isArray(schema.enum))
    return schema.enum.map((each) => JSON.stringify(each)).join(" | ");
  if (Array.isArray(anyOf)) return anyOf.map(typeOf).join(" | ");
  if (type === "array") return `ReadonlyArray<${typeOf(items as Schema)}>`;
  if (patternProperties !== undefined) {
    return `Readonly<Record<string, ${typeOf(Object.values(patternProperties!)[0] as Schema)}>>`;
  }
  if (type !== "object") return typeof type === "string" ? (scalars[type] ?? type) : "unknown";
  const fields = Object.entries((properties ?? {}) as Record<string, Schema>);
  return objectOf(
    fields.map(([name, schema]) => ({
      name,
      schema,
      required: (required as string[]).includes(name),
    })),
  );
}

function objectOf(fields: readonly { name: string; required: boolean; schema: Schema }[]): string {
  if (fields.length === 0) return "Record<never, never>";
  const texts = fields.map(({ name, required, schema }) => {
    const key = /^\w+$/.test(name) ? name : JSON.stringify(name);
    return `readonly ${key}${required ? `: ${typeOf(schema)}` : `?: ${typeOf(schema)} | undefined`}`;
  });
  return `{ ${texts.join("; ")} }`;
}

function contentType(content: Content | undefined): string {
  if (content === undefined) return "undefined";
  // The console reads only the data of an event.
  const event = content["text/event-stream"]?.schema.properties as { data: Schema } | undefined;
  return typeOf(
    (event?.data.contentSchema as Schema | undefined) ?? Object.values(content)[0]!.schema,
  );
}

function operationType({ operationId, parameters, requestBody, responses }: Operation): string {
  const body = contentType(requestBody?.content);
  const response = contentType(Object.values(responses)[0]!.content);
  return `  ${operationId}: { parameters: ${objectOf(parameters)}; body: ${body}; response: ${response} };`;
}

export function apiTypes(): string {
  const { paths, components } = openApiDocument(routes);
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({ path, method, operation })),
  );
  return [
    "// The API's types and routes. `node tools/docs.ts` generates this file from the OpenAPI document.",
    "",
    ...Object.entries(components.schemas).map(
      ([name, schema]) => `export type ${name} = ${typeOf(schema)};`,
    ),
    "",
    "export type Operations = {",
    ...operations.map(({ operation }) => operationType(operation)),
    "};",
    "",
    "export const operations = {",
    ...operations.map(
      ({ path, method, operation }) =>
        `  ${operation.operationId}: ["${method.toUpperCase()}", "${path}"],`,
    ),
    "} as const;",
    "",
  ].join("\n");
}
