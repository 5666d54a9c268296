// Stores profiles as NAME.properties in the user's configuration folder. Each write replaces a whole
// file at once, and only the user can read it.

import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { errorText } from "../../../protocol/src/base/error-text.ts";
import { nearestName } from "../../../protocol/src/base/nearest-name.ts";
import { CommandError, usageError } from "../frame/errors.ts";
import type { Environment } from "../frame/given.ts";
import { readProperties, readTextFile } from "../frame/text-files.ts";
import type { Profile } from "./profile.ts";
import { profileOf } from "./profile.ts";

const EXTENSION = ".properties";
/** The file that holds the name of the current profile. */
const CURRENT = "current";
const validName = /^[a-z\d][\w.-]{0,63}$/i;

/** Returns undefined for a user without a home directory, as is common in containers. */
export function configFolder(environment: Environment, platform: string): string | undefined {
  const { XDG_CONFIG_HOME, APPDATA, HOME } = environment;
  const belowHome = platform === "darwin" ? "Library/Application Support" : ".config";
  const usual = platform === "win32" ? APPDATA : HOME && join(HOME, belowHome);
  return [XDG_CONFIG_HOME, usual].find((path) => path !== undefined && isAbsolute(path));
}

export class ProfileFolder {
  readonly #path: string | undefined;

  constructor(environment: Environment) {
    const folder = configFolder(environment, process.platform);
    this.#path = folder && join(folder, "gofka", "profiles");
  }

  names(): readonly string[] {
    if (this.#path === undefined || !existsSync(this.#path)) return [];
    const files = readdirSync(this.#path).filter((file) => file.endsWith(EXTENSION));
    const names = files.map((file) => file.slice(0, -EXTENSION.length));
    return names.filter((name) => validName.test(name)).sort();
  }

  /** Returns the name that `gofka profile use` has set. */
  current(): string | undefined {
    if (this.#path === undefined || !existsSync(join(this.#path, CURRENT))) return undefined;
    return readTextFile(join(this.#path, CURRENT)).trim() || undefined;
  }

  fileOf(name: string): string {
    if (validName.test(name)) return join(this.#folder(), name + EXTENSION);
    throw usageError(
      `"${name}" isn't a valid profile name; use up to 64 letters, digits, dots, dashes and underscores`,
    );
  }

  /** Like `fileOf`, but the profile must exist. */
  existingFileOf(name: string): string {
    const file = this.fileOf(name);
    if (existsSync(file)) return file;
    const nearest = nearestName(name, this.names());
    const hint = nearest ? `did you mean ${nearest}?` : "run 'gofka profile list' to see all";
    throw usageError(`profile "${name}" doesn't exist; ${hint}`);
  }

  read(name: string): Profile {
    const file = this.existingFileOf(name);
    return profileOf(name, file, readProperties(file));
  }

  write(name: string, text: string): void {
    this.#replace(this.fileOf(name), text);
  }

  use(name: string | undefined): void {
    this.#replace(join(this.#folder(), CURRENT), name === undefined ? "" : `${name}\n`);
  }

  delete(name: string): void {
    const file = this.existingFileOf(name);
    if (this.current() === name) this.use(undefined);
    try {
      rmSync(file);
    } catch (error) {
      throw new CommandError(`cannot delete ${file}: ${errorText(error)}`);
    }
  }

  #folder(): string {
    if (this.#path !== undefined) return this.#path;
    throw usageError("profiles need a home directory; set HOME or XDG_CONFIG_HOME");
  }

  #replace(file: string, text: string): void {
    const unfinished = `${file}.${process.pid}.new`;
    try {
      mkdirSync(this.#folder(), { recursive: true, mode: 0o700 });
      writeFileSync(unfinished, text, { mode: 0o600, flush: true });
      renameSync(unfinished, file);
    } catch (error) {
      if (existsSync(unfinished)) rmSync(unfinished);
      throw new CommandError(`cannot write ${file}: ${errorText(error)}`);
    }
  }
}
