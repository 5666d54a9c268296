// `gofka users list`.

import { describeScramUsers } from "../../../../clients/node/src/admin/users.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { chooseNames, isPattern } from "../choose.ts";
import { verb } from "../../frame/verb.ts";

export const command = verb({
  description: "list SCRAM users",
  takes: "[USER...]",
  gives: {
    user: "user name",
    mechanism: "SCRAM-SHA-256 or SCRAM-SHA-512",
    iterations: "number of hash iterations",
    ...errorField,
  },
  async run(call) {
    const { words } = call.args;
    const requests = await call.requests();
    const isForAll = words.length === 0 || words.some(isPattern);
    const found = await describeScramUsers(requests, isForAll ? null : words);
    const names = found.map(({ user }) => user);
    const chosen = new Set(isForAll ? chooseNames("user", words, names) : names);
    const users = found.filter(({ user }) => chosen.has(user));
    return showChanges(
      call,
      users.flatMap(({ user, credentials, error }) => {
        const known = error === null ? credentials : [{ mechanism: null, iterations: null }];
        return known.map((credential) => ({ user, ...credential, error }));
      }),
    );
  },
});
