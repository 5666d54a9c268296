// Checks a filter while it's being typed.

import Type from "typebox";
import { Decoder } from "../../../records/decoder.ts";
import { compileFilter } from "../../../records/filter/filter.ts";
import { FilterError } from "../../../records/filter/tokens.ts";
import { clusterRoute } from "../../route.ts";
import { nullable } from "../../schemas.ts";

const FilterProblem = Type.Object(
  {
    message: Type.String(),
    position: Type.Integer({ description: "Index of the character, starting at 0." }),
  },
  { title: "FilterProblem" },
);

export const checkFilter = clusterRoute(
  {
    id: "checkFilter",
    method: "GET",
    path: "/filters:check",
    tag: "Records",
    summary: "Check the syntax of a filter",
    query: { filter: Type.String() },
    response: Type.Object({ error: nullable(FilterProblem) }, { title: "FilterCheck" }),
  },
  async ({ query }) => {
    try {
      await compileFilter(query.filter, { key: new Decoder(), value: new Decoder() });
      return { error: null };
    } catch (error) {
      if (!(error instanceof FilterError)) throw error;
      return { error: { message: error.problem, position: error.position } };
    }
  },
);
