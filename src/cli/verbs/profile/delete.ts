// `gofka profile delete`.

import { verb } from "../../frame/verb.ts";
import { ProfileFolder } from "../../profiles/profile-folder.ts";

export const command = verb({
  description: "delete a profile",
  takes: "NAME",
  names: "profiles",
  isLocal: true,
  changes: true,
  confirms: true,
  async run({ args, confirm, say }) {
    const [name = ""] = args.words;
    const folder = new ProfileFolder(args.environment);
    await confirm(`This deletes ${folder.existingFileOf(name)}, with any password in it.`);
    folder.delete(name);
    say(`deleted profile "${name}"`);
  },
});
