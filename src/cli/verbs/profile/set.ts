// `gofka profile set`.

import { usageError } from "../../frame/errors.ts";
import { parsedProperties, readTextFile } from "../../frame/text-files.ts";
import { verb } from "../../frame/verb.ts";
import { ProfileFolder } from "../../profiles/profile-folder.ts";
import { editOptions, saveProfile } from "./edit.ts";

export const command = verb({
  description: "change a profile",
  takes: "NAME",
  names: "profiles",
  isLocal: true,
  changes: true,
  options: {
    ...editOptions,
    "--unset": { description: "remove a property", value: "KEY", isMany: true },
  },
  examples: [
    "profile set staging --schema-registry http://registry.example.com:8081",
    "profile set prod --unset gofka.read.only",
  ],
  async run(call) {
    const { args, say } = call;
    const [name = ""] = args.words;
    const folder = new ProfileFolder(args.environment);
    const file = folder.existingFileOf(name);
    const text = readTextFile(file);
    const removed = args.all("--unset");
    const { properties } = parsedProperties(file, text);
    const missing = removed.find((key) => !Object.hasOwn(properties, key));
    if (missing !== undefined) throw usageError(`profile "${name}" doesn't set ${missing}`);
    await saveProfile(call, folder, { text, removed });
    say(`saved profile "${name}"`);
  },
});
