// `gofka users set`.

import { randomBytes } from "node:crypto";
import type { ScramMechanism } from "../../../../clients/node/src/admin/users.ts";
import { alterScramUsers } from "../../../../clients/node/src/admin/users.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { verb } from "../../frame/verb.ts";
import { passwordFor, passwordOption } from "../password.ts";

const mechanisms = ["SCRAM-SHA-256", "SCRAM-SHA-512"] as const satisfies readonly ScramMechanism[];
const SALT_BYTES = 32;
const ITERATIONS_MIN = 4_096;
const ITERATIONS_MAX = 16_384;

export const command = verb({
  description: "set or change a user's SCRAM password",
  takes: "USER",
  options: {
    ...passwordOption,
    "--mechanism": {
      description: "SCRAM mechanism (default SCRAM-SHA-512)",
      value: "NAME",
      among: mechanisms,
    },
    "--iterations": { description: "number of hash iterations (default 4096)", value: "N" },
  },
  gives: { user: "user name", mechanism: "SCRAM mechanism", ...errorField },
  changes: true,
  details: `The password can't be passed as an argument, where other users and the shell history would see it.
Brokers receive a salted hash, never the password.`,
  examples: ["users set alice", "users set alice --password-file - < alice.txt"],
  async run(call) {
    const { args } = call;
    const [user = ""] = args.words;
    const mechanism = (args.text("--mechanism") ?? "SCRAM-SHA-512") as ScramMechanism;
    const bounds = { min: ITERATIONS_MIN, max: ITERATIONS_MAX };
    const iterations = args.number("--iterations", bounds) ?? ITERATIONS_MIN;
    const password = await passwordFor(user, call);
    const requests = await call.requests();
    const salt = randomBytes(SALT_BYTES);
    const upsertions = [{ user, mechanism, iterations, password, salt }];
    const changed = await alterScramUsers(requests, { upsertions });
    return showChanges(
      call,
      changed.map((each) => ({ ...each, mechanism })),
    );
  },
});
