// `gofka profile show`.

import { usageError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { ProfileFolder } from "../../profiles/profile-folder.ts";
import { summaryFields, summaryOf } from "./summary.ts";

export const command = verb({
  description: "show a profile without its secrets",
  takes: "[NAME]",
  names: "profiles",
  isLocal: true,
  gives: { ...summaryFields, file: summaryFields.file.description },
  isOne: true,
  details: "Without a name, shows the profile in GOFKA_PROFILE, or else the current one.",
  async run({ args, show }) {
    const folder = new ProfileFolder(args.environment);
    const name = args.words[0] ?? (args.environment["GOFKA_PROFILE"] || folder.current());
    if (name === undefined) throw usageError("no profile is in use; run 'gofka profile list'");
    show([summaryOf(folder, name)]);
  },
});
