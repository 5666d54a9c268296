// `/health/live` and `/health/ready`. A live node doesn't need a restart. A ready node accepts
// clients, and it's safe to restart another one. The checks and the response fields are in
// node/health.ts.

import type { Readiness } from "../../node/health.ts";
import type { Route } from "../route.ts";
import { json } from "../route.ts";

const live: Route = {
  method: "GET",
  path: "/health/live",
  answer: async (_, ask) => {
    const asked = await ask("alive", {});
    return asked.ok
      ? json(200, { status: "live", phase: asked.value.phase })
      : json(503, { status: "stuck", reasons: [asked.detail] });
  },
};

const ready: Route = {
  method: "GET",
  path: "/health/ready",
  answer: async (_, ask) => {
    const asked = await ask("readiness", {});
    const body: Readiness = asked.ok
      ? asked.value
      : { status: "not ready", reasons: [`${asked.detail}; a disk may hang`] };
    return json(body.status === "ready" ? 200 : 503, body);
  },
};

export const healthRoutes: readonly Route[] = [live, ready];
