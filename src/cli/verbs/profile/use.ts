// `gofka profile use`.

import { usageError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { ProfileFolder } from "../../profiles/profile-folder.ts";

const overriding = ["GOFKA_PROFILE", "GOFKA_BOOTSTRAP_SERVER", "GOFKA_COMMAND_CONFIG"];

export const command = verb({
  description: "make a profile the default for all commands",
  takes: "[NAME]",
  names: "profiles",
  isLocal: true,
  changes: true,
  options: { "--none": { description: "use no profile by default" } },
  examples: ["profile use staging", "profile use --none"],
  async run({ args, say }) {
    const [name] = args.words;
    if ((name === undefined) !== args.has("--none")) {
      throw usageError("pass either a profile's name or --none");
    }
    const folder = new ProfileFolder(args.environment);
    const profile = name === undefined ? undefined : folder.read(name);
    folder.use(name);
    if (profile === undefined) return say("commands now use no profile by default");
    say(`commands now use profile "${name}" (${profile.brokers})`);
    const variable = overriding.find((each) => args.environment[each]);
    if (variable !== undefined) say(`gofka: ${variable} is set in this shell, and overrides it`);
  },
});
