// SCRAM password salting. It takes milliseconds, so it runs on a job thread.

import { bytesFromBase64 } from "../../../protocol/src/base/base64.ts";
import { textOf } from "../../../protocol/src/sasl/exchange.ts";
import { saltedPassword } from "../../../protocol/src/sasl/scram-keys.ts";

type JobOptions = Readonly<Record<string, number | string | boolean>>;

export const scramJobs = {
  /** The options are `hash`, `salt` (base64) and `iterations`. */
  saltPassword: (password: Uint8Array, { hash, salt, iterations }: JobOptions): Uint8Array =>
    saltedPassword(
      hash === "sha256" ? "sha256" : "sha512",
      textOf(password) ?? "",
      bytesFromBase64(String(salt)),
      Number(iterations),
    ),
};
