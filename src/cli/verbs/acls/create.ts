// `gofka acls create`.

import { createAcls } from "../../../../clients/node/src/admin/acls.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { verb } from "../../frame/verb.ts";
import { aclFields, aclRow, aclWarnings, entriesOf, resourceOptions } from "./entries.ts";

export const command = verb({
  description: "lets somebody do something, or forbids it",
  options: {
    "--allow": { description: "who may; User:*: everybody", value: "User:NAME", isMany: true },
    "--deny": {
      description: "who must not, whatever else allows it",
      value: "User:NAME",
      isMany: true,
    },
    ...resourceOptions,
  },
  gives: { ...aclFields, ...errorField },
  changes: true,
  examples: [
    "acls create --allow User:alice --operation read --topic orders --group billing",
    "acls create --allow User:bob --operation write --topic shop- --prefixed",
  ],
  async run(call) {
    const entries = entriesOf(call.args);
    const errors = await createAcls(await call.requests(), entries);
    for (const warning of aclWarnings(entries)) call.say(`gofka: ${warning}`);
    return showChanges(
      call,
      entries.map((acl, at) => ({ ...aclRow(acl), error: errors[at] ?? null })),
    );
  },
});
