// `gofka acls delete`.

import { deleteAcls, describeAcls } from "../../../../clients/node/src/admin/acls.ts";
import { CommandError, usageError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { counted } from "../../../reports/text.ts";
import { aclFields, aclRow, filtersOf, resourceOptions, sentenceOf } from "./entries.ts";

const SHOWN = 20;

export const command = verb({
  description: "delete ACLs",
  options: {
    "--principal": {
      description: "only ACLs for this principal",
      value: "User:NAME",
      isMany: true,
    },
    ...resourceOptions,
    "--all": { description: "delete all ACLs" },
  },
  gives: aclFields,
  changes: true,
  confirms: true,
  examples: ["acls delete --principal User:alice --topic orders"],
  async run({ args, show, confirm, requests: connect }) {
    const filters = filtersOf(args);
    const isNamed = filters.some((filter) =>
      Object.values(filter).some((each) => each !== undefined),
    );
    if (isNamed === args.has("--all")) {
      throw usageError(
        `${args.called} requires either filters, such as --principal or --topic, or --all`,
      );
    }
    const requests = await connect();
    const toDelete = (
      await Promise.all(filters.map((each) => describeAcls(requests, each)))
    ).flat();
    if (toDelete.length === 0)
      throw new CommandError("no matching ACLs; run 'gofka acls list' to see all");
    const some = toDelete.slice(0, SHOWN).map((acl) => `${sentenceOf(acl)}\n`);
    const rest = toDelete.length > SHOWN ? `and ${toDelete.length - SHOWN} more\n` : "";
    await confirm(`${some.join("")}${rest}This deletes ${counted(toDelete.length, "ACL")}.`);
    const results = await deleteAcls(requests, filters);
    show(results.flatMap(({ deleted }) => deleted.map(aclRow)));
    for (const { error } of results) if (error !== null) throw error;
  },
});
