// `gofka acls list`.

import { describeAcls } from "../../../../clients/node/src/admin/acls.ts";
import { verb } from "../../frame/verb.ts";
import { aclFields, aclRow, filtersOf, resourceOptions } from "./entries.ts";

export const command = verb({
  description: "list ACLs",
  options: {
    "--principal": {
      description: "only ACLs for this principal",
      value: "User:NAME",
      isMany: true,
    },
    ...resourceOptions,
  },
  gives: aclFields,
  examples: ["acls list --principal User:alice", "acls list --topic orders"],
  async run({ args, show, requests: connect }) {
    const requests = await connect();
    const found = new Map<string, ReturnType<typeof aclRow>>();
    for (const filter of filtersOf(args)) {
      for (const acl of await describeAcls(requests, filter)) {
        const row = aclRow(acl);
        found.set(Object.values(row).join(" "), row);
      }
    }
    show([...found].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, row]) => row));
  },
});
