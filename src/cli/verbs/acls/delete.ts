// `gofka acls delete`.

import { deleteAcls, describeAcls } from "../../../../clients/node/src/admin/acls.ts";
import { Complaint, notUnderstood } from "../../frame/exit-codes.ts";
import { verb } from "../../frame/verb.ts";
import { counted } from "../../frame/counted.ts";
import { aclFields, aclRow, filtersOf, resourceOptions, sentenceOf } from "./entries.ts";

const SHOWN = 20;

export const command = verb({
  what: "takes ACLs away",
  options: {
    "--principal": { what: "those about this one", value: "User:NAME", isMany: true },
    ...resourceOptions,
    "--all": { what: "all there are" },
  },
  gives: aclFields,
  changes: true,
  asksFirst: true,
  examples: ["acls delete --principal User:alice --topic orders"],
  async run({ given, show, confirm, requests: connect }) {
    const filters = filtersOf(given);
    const isNamed = filters.some((filter) =>
      Object.values(filter).some((each) => each !== undefined),
    );
    if (isNamed === given.has("--all")) {
      throw notUnderstood(
        `${given.called} needs to know which, by --principal, --topic and so on, or --all`,
      );
    }
    const requests = await connect();
    const doomed = (await Promise.all(filters.map((each) => describeAcls(requests, each)))).flat();
    if (doomed.length === 0)
      throw new Complaint("there are no such ACLs; gofka acls list shows all");
    const some = doomed.slice(0, SHOWN).map((acl) => `${sentenceOf(acl)}\n`);
    const rest = doomed.length > SHOWN ? `and ${doomed.length - SHOWN} more\n` : "";
    await confirm(`${some.join("")}${rest}This takes ${counted(doomed.length, "ACL")} away.`);
    const results = await deleteAcls(requests, filters);
    show(results.flatMap(({ deleted }) => deleted.map(aclRow)));
    for (const { error } of results) if (error !== null) throw error;
  },
});
