// `gofka profile list`.

import { CommandError, ExitCode } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { ProfileFolder } from "../../profiles/profile-folder.ts";
import { summaryFields, summaryOf } from "./summary.ts";

export const command = verb({
  description: "list profiles",
  isLocal: true,
  gives: summaryFields,
  async run({ args, show, say }) {
    const folder = new ProfileFolder(args.environment);
    const names = folder.names();
    const rows = names.flatMap((name) => {
      try {
        return [summaryOf(folder, name)];
      } catch (error) {
        if (!(error instanceof CommandError)) throw error;
        say(`gofka: ${error.message}`);
        return [];
      }
    });
    show(rows);
    if (names.length === 0) say("no profiles yet; run 'gofka profile create NAME -b HOST:PORT'");
    return rows.length === names.length ? ExitCode.OK : ExitCode.FAILED;
  },
});
