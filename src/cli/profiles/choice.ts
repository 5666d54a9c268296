// Decides which profile a command uses. A profile applies whole or not at all, so a stray variable
// can't send its password to another cluster.

import { usageError } from "../frame/errors.ts";
import type { Args, Environment } from "../frame/given.ts";
import type { Profile } from "./profile.ts";
import { ProfileFolder } from "./profile-folder.ts";

/** Only `gofka console` takes more than one. */
export function chosenProfiles(args: Args): readonly Profile[] {
  const folder = new ProfileFolder(args.environment);
  return namesFor(args, folder).map((name) => folder.read(name));
}

export function chosenProfile(args: Args): Profile | undefined {
  return chosenProfiles(args)[0];
}

/** Returns true if a command without options might not connect to localhost:9092. */
export function hasPresetCluster(environment: Environment): boolean {
  const variables = ["GOFKA_PROFILE", "GOFKA_BOOTSTRAP_SERVER", "GOFKA_COMMAND_CONFIG"];
  const isSet = variables.some((name) => environment[name]);
  return isSet || new ProfileFolder(environment).current() !== undefined;
}

function namesFor(args: Args, folder: ProfileFolder): readonly string[] {
  const direct = ["--bootstrap-server", "--command-config"] as const;
  if (args.isTyped("--profile")) {
    if (!args.isTyped("--command-config")) return [...new Set(args.all("--profile"))];
    throw usageError("--profile and --command-config can't be used together");
  }
  if (direct.some((name) => args.isTyped(name))) return [];
  if (args.has("--profile")) return args.all("--profile");
  const current = direct.some((name) => args.has(name)) ? undefined : folder.current();
  return current === undefined ? [] : [current];
}
