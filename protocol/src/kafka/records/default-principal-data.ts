// DefaultPrincipalData: the principal of a forwarded request inside an Envelope (KIP-590), prefixed
// with an int16 version.

import type { Infer } from "../schema.ts";
import { boolean, message, string } from "../schema.ts";

export const DefaultPrincipalData = message(
  { name: "DefaultPrincipalData", apiKey: -1, versions: [0, 0], flexibleFrom: 0 },
  {
    type: string,
    name: string,
    tokenAuthenticated: boolean,
  },
);
export type DefaultPrincipalData = Infer<typeof DefaultPrincipalData>;
