// `gofka users delete`.

import { alterScramUsers, describeScramUsers } from "../../../../clients/node/src/admin/users.ts";
import { errorField, showChanges } from "../../frame/changes.ts";
import { verb } from "../../frame/verb.ts";
import { chooseNames, namesInLine } from "../choose.ts";

export const command = verb({
  what: "takes the passwords of users away, so that they cannot log in by SCRAM any more",
  takes: "USER...",
  gives: { user: "his name", ...errorField },
  changes: true,
  asksFirst: true,
  async run(call) {
    const { given, confirm } = call;
    const requests = await call.requests();
    const users = await describeScramUsers(requests);
    const names = new Set(
      chooseNames(
        "user",
        given.words,
        users.map(({ user }) => user),
      ),
    );
    const doomed = users.filter(({ user }) => names.has(user));
    await confirm(`These cannot log in any more: ${namesInLine([...names])}`);
    const deletions = doomed.flatMap(({ user, credentials }) =>
      credentials.map(({ mechanism }) => ({ user, mechanism })),
    );
    return showChanges(call, await alterScramUsers(requests, { deletions }));
  },
});
