// Serves the OpenAPI document, and points to the console's screen that shows it.

import Type from "typebox";
import { openApiDocument } from "../../openapi.ts";
import type { Route } from "../../route.ts";
import { route } from "../../route.ts";

const reading = { method: "GET", tag: "This document" } as const;

/** `allRoutes` is a function, because the result includes these two. */
export const documentRoutes = (allRoutes: () => readonly Route[]): Route[] => [
  route(
    {
      ...reading,
      id: "getOpenApiDocument",
      path: "/v3/openapi.json",
      summary: "Get the OpenAPI document",
      response: Type.Unknown(),
    },
    ({ baseUrl }) => openApiDocument(allRoutes(), baseUrl),
  ),
  route(
    {
      ...reading,
      id: "browseApi",
      path: "/v3/docs",
      summary: "Open the API's reference in the console",
      status: 302,
    },
    ({ baseUrl, reply, callers }) => {
      const cluster = encodeURIComponent(callers.clusters[0]!.name);
      void reply.header("location", `${baseUrl}/console/${cluster}/api`);
    },
  ),
];
