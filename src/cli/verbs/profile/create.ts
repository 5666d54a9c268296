// `gofka profile create`.

import { existsSync } from "node:fs";
import { usageError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { ProfileFolder } from "../../profiles/profile-folder.ts";
import { editOptions, saveProfile } from "./edit.ts";

export const command = verb({
  description: "save a cluster's address, login and TLS settings under a name",
  takes: "NAME",
  isLocal: true,
  changes: true,
  options: editOptions,
  details: "The password is stored unencrypted, in a file that only you can read.",
  examples: [
    "profile create staging -b kafka.example.com:9093 --tls --user alice",
    "profile create prod --command-config client.properties --read-only",
  ],
  async run(call) {
    const { args, say } = call;
    const [name = ""] = args.words;
    const folder = new ProfileFolder(args.environment);
    if (existsSync(folder.fileOf(name))) {
      throw usageError(`profile "${name}" already exists; change it with 'gofka profile set'`);
    }
    if (!args.has("--bootstrap-server") && !args.has("--command-config")) {
      throw usageError("--bootstrap-server or --command-config is required");
    }
    await saveProfile(call, folder, { text: "", removed: [] });
    say(`created profile "${name}"; pass --profile ${name}, or run 'gofka profile use ${name}'`);
  },
});
