// `gofka users set`.

import { randomBytes } from "node:crypto";
import type { ScramMechanism } from "../../../../clients/node/src/admin/users.ts";
import { alterScramUsers } from "../../../../clients/node/src/admin/users.ts";
import type { Call } from "../../frame/call.ts";
import { errorField, showChanges } from "../../frame/call.ts";
import { usageError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { readText } from "../input-file.ts";

const mechanisms = ["SCRAM-SHA-256", "SCRAM-SHA-512"] as const satisfies readonly ScramMechanism[];
const SALT_BYTES = 32;
const ITERATIONS_MIN = 4_096;
const ITERATIONS_MAX = 16_384;

export const command = verb({
  description: "gives a user a password to log in with by SCRAM, or another one",
  takes: "USER",
  options: {
    "--password-file": {
      description: "its first line is the password; -: stdin. Left out: you are asked",
      value: "FILE",
      names: "files",
    },
    "--mechanism": {
      description: "how the user logs in (default SCRAM-SHA-512)",
      value: "NAME",
      among: mechanisms,
    },
    "--iterations": { description: "how often the password is hashed (default 4096)", value: "N" },
  },
  gives: { user: "his name", mechanism: "how he logs in", ...errorField },
  changes: true,
  details: `The password is never taken from the command line, where other users of the machine and the shell's history
would have it. Brokers are told what it proves itself by, and not the password.`,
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

async function passwordFor(
  user: string,
  { args, terminal }: Pick<Call, "args" | "terminal">,
): Promise<string> {
  const file = args.text("--password-file");
  if (file !== undefined) {
    const [password = ""] = (await readText(file, terminal)).split(/\r\n|\r|\n/);
    if (password === "") throw usageError(`the first line of ${file} is empty`);
    return password;
  }
  if (!terminal.isInteractive) {
    throw usageError(
      "nobody is there to be asked for the password: name a file with --password-file",
    );
  }
  const typed = await terminal.ask(`Password for ${user}: `, { isSecret: true });
  if (typed === "") throw usageError("the password is empty; nothing has been done");
  const again = await terminal.ask("The same again: ", { isSecret: true });
  if (again !== typed) throw usageError("the two are not the same; nothing has been done");
  return typed;
}
