// `gofka users delete`.

import { alterScramUsers, describeScramUsers } from "../../../../clients/node/src/admin/users.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { verb } from "../../frame/verb.ts";
import { chooseNames } from "../choose.ts";
import { namesInLine } from "../../../reports/text.ts";

export const command = verb({
  description: "delete the SCRAM credentials of users",
  takes: "USER...",
  gives: { user: "user name", ...errorField },
  changes: true,
  confirms: true,
  async run(call) {
    const { args, confirm } = call;
    const requests = await call.requests();
    const users = await describeScramUsers(requests);
    const names = new Set(
      chooseNames(
        "user",
        args.words,
        users.map(({ user }) => user),
      ),
    );
    const toDelete = users.filter(({ user }) => names.has(user));
    await confirm(`This deletes the SCRAM credentials of: ${namesInLine([...names])}`);
    const deletions = toDelete.flatMap(({ user, credentials }) =>
      credentials.map(({ mechanism }) => ({ user, mechanism })),
    );
    return showChanges(call, await alterScramUsers(requests, { deletions }));
  },
});
