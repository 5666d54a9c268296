// Builds the OpenAPI 3.1 document from the routes' schemas.

import Type from "typebox";
import type { TProperties } from "typebox";
import { ErrorBody } from "./errors.ts";
import type { Route } from "./route.ts";
import { statusOf } from "./route.ts";

export type Schema = Readonly<Record<string, unknown>>;
export type Content = Readonly<Record<string, { readonly schema: Schema }>>;

export type Operation = {
  readonly operationId: string;
  readonly tags: readonly string[];
  readonly summary: string;
  readonly description?: string;
  readonly parameters: readonly {
    readonly name: string;
    readonly in: "path" | "query";
    readonly required: boolean;
    readonly schema: Schema;
  }[];
  readonly requestBody?: { readonly required: true; readonly content: Content };
  readonly responses: Readonly<
    Record<string, { readonly description: string; readonly content?: Content }>
  >;
};

export type OpenApiDocument = {
  readonly openapi: "3.1.0";
  readonly info: { readonly title: string; readonly version: string; readonly description: string };
  readonly servers: readonly { readonly url: string }[];
  readonly security: readonly Readonly<Record<string, readonly []>>[];
  readonly tags: readonly { readonly name: string }[];
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: Readonly<
    Record<"schemas" | "securitySchemes", Readonly<Record<string, Schema>>>
  >;
};

const json = ["application/json"];

const info = {
  title: "Gofka REST API",
  version: "3",
  description:
    "Confluent's REST Proxy v3, and more routes in its style. Each request acts for its caller.",
};

const securitySchemes = {
  basic: { type: "http", scheme: "basic", description: "A SCRAM or PLAIN user." },
  bearer: { type: "http", scheme: "bearer", description: "An OAuth token." },
  certificate: { type: "mutualTLS", description: "A client certificate." },
  session: {
    type: "apiKey",
    in: "cookie",
    name: "gofka_session",
    description: "The console's session. The cookie's name ends in `_` and the port.",
  },
};

export function openApiDocument(routes: readonly Route[], url = "/"): OpenApiDocument {
  const components = new Components();
  const paths: Record<string, Record<string, Operation>> = {};
  for (const route of routes) {
    (paths[route.path] ??= {})[route.method.toLowerCase()] = operationOf(route, components);
  }
  return {
    openapi: "3.1.0",
    info,
    servers: [{ url }],
    // The empty entry stands for a cluster without logins.
    security: [{}, ...Object.keys(securitySchemes).map((name) => ({ [name]: [] as const }))],
    tags: [...new Set(routes.map(({ tag }) => tag))].map((name) => ({ name })),
    paths,
    components: { schemas: components.schemas, securitySchemes },
  };
}

function operationOf(route: Route, components: Components): Operation {
  const content = (types: readonly string[], schema: object = {}): Content =>
    Object.fromEntries(
      types.map((type) => [
        type,
        { schema: components.refer(type === "text/event-stream" ? eventOf(schema) : schema) },
      ]),
    );
  const parameters = (place: "path" | "query", fields: TProperties = {}) =>
    Object.entries(fields).map(([name, schema]) => ({
      name,
      in: place,
      required: !Type.IsOptional(schema),
      schema: components.refer(schema),
    }));
  const { body, streamedBody = json, response, streamedResponse, description, otherStatus } = route;
  const success = {
    description: "Success",
    ...((response ?? streamedResponse) && { content: content(streamedResponse ?? json, response) }),
  };
  return {
    operationId: route.id,
    tags: [route.tag],
    summary: route.summary,
    ...(description !== undefined && { description }),
    parameters: [...parameters("path", route.params), ...parameters("query", route.query)],
    ...(body && { requestBody: { required: true, content: content(streamedBody, body) } }),
    responses: {
      [statusOf(route)]: success,
      ...(otherStatus !== undefined && { [otherStatus]: success }),
      default: { description: "Error", content: content(json, ErrorBody) },
    },
  };
}

/** Describes a server-sent event whose data is JSON. */
function eventOf(contentSchema: object): object {
  const data = { type: "string", contentMediaType: "application/json", contentSchema };
  return { type: "object", required: ["data"], properties: { data } };
}

/** Collects the schemas that have a title. */
class Components {
  readonly schemas: Record<string, Schema> = {};

  /** Returns a copy of the schema in which each titled part is a reference. */
  refer(schema: object): Schema {
    return JSON.parse(JSON.stringify(schema), (_, value: Schema | null) => {
      const title = value?.title;
      if (typeof title !== "string") return value;
      this.schemas[title] ??= value!;
      if (JSON.stringify(this.schemas[title]) !== JSON.stringify(value)) {
        throw new Error(`two different schemas have the title "${title}"`);
      }
      return { $ref: `#/components/schemas/${title}` };
    }) as Schema;
  }
}
