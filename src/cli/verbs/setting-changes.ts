// Options for changing settings, shared by `topics alter` and `cluster alter`.

import type { ConfigChange } from "../../../clients/node/src/admin/configs.ts";
import { usageError } from "../frame/errors.ts";
import type { Args } from "../frame/given.ts";
import type { Options } from "../frame/verb.ts";

export const settingOptions = {
  "--set": { description: "set a value", value: "KEY=VALUE", isMany: true },
  "--unset": { description: "reset a setting to its default", value: "KEY", isMany: true },
  "--append": { description: "add a value to a list setting", value: "KEY=VALUE", isMany: true },
  "--subtract": {
    description: "remove a value from a list setting",
    value: "KEY=VALUE",
    isMany: true,
  },
} as const satisfies Options;

export function settingChanges(args: Args): readonly ConfigChange[] {
  const changes: readonly ConfigChange[] = [
    ...args.pairs("--set").map(([name, value]) => ({ name, operation: "set", value }) as const),
    ...args.all("--unset").map((name) => ({ name, operation: "delete", value: null }) as const),
    ...args.pairs("--append").map(([name, value]) => {
      return { name, operation: "append", value } as const;
    }),
    ...args.pairs("--subtract").map(([name, value]) => {
      return { name, operation: "subtract", value } as const;
    }),
  ];
  if (changes.length === 0) {
    throw usageError(`${args.called} requires --set KEY=VALUE or --unset KEY`);
  }
  return changes;
}
