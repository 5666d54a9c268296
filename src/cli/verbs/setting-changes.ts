// Options for changing settings, shared by `topics alter` and `cluster alter`.

import type { ConfigChange } from "../../../clients/node/src/admin/configs.ts";
import { notUnderstood } from "../frame/exit-codes.ts";
import type { Given } from "../frame/given.ts";
import type { Options } from "../frame/verb.ts";

export const settingOptions = {
  "--set": { what: "gives a setting this value", value: "KEY=VALUE", isMany: true },
  "--unset": { what: "gives a setting its default again", value: "KEY", isMany: true },
  "--append": { what: "adds to a setting that is a list", value: "KEY=VALUE", isMany: true },
  "--subtract": { what: "takes from a setting that is a list", value: "KEY=VALUE", isMany: true },
} as const satisfies Options;

export function settingChanges(given: Given): readonly ConfigChange[] {
  const changes: readonly ConfigChange[] = [
    ...given.pairs("--set").map(([name, value]) => ({ name, operation: "set", value }) as const),
    ...given.all("--unset").map((name) => ({ name, operation: "delete", value: null }) as const),
    ...given.pairs("--append").map(([name, value]) => {
      return { name, operation: "append", value } as const;
    }),
    ...given.pairs("--subtract").map(([name, value]) => {
      return { name, operation: "subtract", value } as const;
    }),
  ];
  if (changes.length === 0) {
    throw notUnderstood(`${given.called} needs --set KEY=VALUE or --unset KEY`);
  }
  return changes;
}
