// `gofka acls create`.

import { createAcls } from "../../../../clients/node/src/admin/acls.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { verb } from "../../frame/verb.ts";
import { aclFields, aclRow, aclWarnings, entriesOf, resourceOptions } from "./entries.ts";

export const command = verb({
  description: "create ACLs that allow or deny access",
  options: {
    "--allow": {
      description: "principal to allow; User:* means everyone",
      value: "User:NAME",
      isMany: true,
    },
    "--deny": {
      description: "principal to deny; overrides any allow",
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
