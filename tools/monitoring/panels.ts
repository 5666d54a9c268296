// Shorthands for common panel types.

import type { Panel, Query } from "./description.ts";

export const query = (expr: string, legend = "{{instance}}"): Query => ({ expr, legend });

export const stat = (title: string, help: string, expr: string, bad?: number): Panel => ({
  title,
  help,
  unit: "none",
  queries: [{ expr }],
  stat: bad === undefined ? {} : { bad },
});

export const lines = (
  title: string,
  unit: Panel["unit"],
  help: string,
  ...queries: readonly Query[]
): Panel => ({ title, unit, help, queries });
