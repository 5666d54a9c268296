// The rounds that SCRAM puts a password through, as a job: they take milliseconds.

import { textOf } from "../../../protocol/src/sasl/exchange.ts";
import { bytesFromBase64 } from "../../../protocol/src/base/base64.ts";
import { saltedPassword } from "../../../protocol/src/sasl/scram-keys.ts";

type JobOptions = Readonly<Record<string, number | string | boolean>>;

export const scramJobs = {
  /** The input is the password; `hash`, `salt` in base64, and `iterations` are options. */
  saltPassword: (password: Uint8Array, { hash, salt, iterations }: JobOptions): Uint8Array =>
    saltedPassword(
      hash === "sha256" ? "sha256" : "sha512",
      textOf(password) ?? "",
      bytesFromBase64(String(salt)),
      Number(iterations),
    ),
};
