// Catches values that don't mean what their author intended. In a .properties file, quotes, shell
// variables and trailing comments are part of the value. Numeric settings reject them anyway, but a
// directory would simply be created under that name.

import { brokerDefinitionOf } from "./known-keys.ts";

const directoryKeys = new Set(["log.dirs", "log.dir", "metadata.log.dir"]);

const QUOTES = /^["'“”„‘’«»]|["'“”„‘’«»]$/;
const SHELL_VARIABLE = /\$\{[A-Za-z_]\w*\}/;
const HOME = /^(?:~(?=\/|\\|$)|\$HOME\b)/;

/**
 * Returns an error message if the value looks like such a mistake. `rawValue` is the value as
 * written in the file, before unescaping.
 */
export function slipIn(key: string, value: string, rawValue?: string): string | undefined {
  const definition = brokerDefinitionOf(key);
  // A password may contain anything, and must not be shown.
  if (definition === undefined || definition.type === "password") return undefined;
  const trimmed = value.trim();
  if (rawValue !== undefined) {
    const mistake = fileMistake(rawValue);
    if (mistake !== undefined) return `${key}: ${mistake}`;
  }
  if (QUOTES.test(trimmed)) {
    return `${key}: quotes would be part of the value; remove them from ${trimmed}`;
  }
  const variable = SHELL_VARIABLE.exec(trimmed)?.[0];
  if (variable !== undefined) {
    const name = variable.slice(2, -1);
    return `${key}: ${variable} isn't expanded; set config.providers=env and write \${env:${name}}`;
  }
  if (directoryKeys.has(key)) {
    const mistake = trimmed.split(/\s*,\s*/).map(directorySlip);
    const found = mistake.find((each) => each !== undefined);
    if (found !== undefined) return `${key}: ${found}`;
  }
  return undefined;
}

function fileMistake(rawValue: string): string | undefined {
  const comment = /(?:^|\s)#.*$/.exec(rawValue)?.[0].trim();
  if (comment !== undefined) {
    return `"${comment}" would be part of the value; put the comment on its own line`;
  }
  if (/(?:^|,)\s*[A-Za-z]:\\(?!\\)/.test(rawValue)) {
    return `a backslash starts an escape in this file; write ${rawValue.replaceAll("\\", "/")}`;
  }
  return undefined;
}

/** Returns an error message if the path is almost certainly a mistake. */
export function directorySlip(path: string): string | undefined {
  if (/^[A-Za-z]:[/\\]/.test(path) && !isWindows()) {
    return `${path} is a Windows path; on this system it would create a directory with that name in the current directory`;
  }
  if (HOME.test(path)) return `${path}: ~ and $HOME aren't expanded here; write the full path`;
  if (/^file:\//i.test(path)) return `${path} is a URL; write only the path`;
  // oxlint-disable-next-line no-control-regex -- control characters are what this checks for
  if (/[\0-\x1f\x7f]/.test(path)) return `${visible(path)} contains a control character`;
  return undefined;
}

/** Avoids importing `process`, which not every runtime has. */
function isWindows(): boolean {
  const { process } = globalThis as { process?: { readonly platform?: string } };
  return process?.platform === "win32";
}

/** Replaces invisible characters and unusual spaces with their code points, such as `<U+00A0>`. */
export function visible(text: string): string {
  return text.replace(/[^\P{Cc}\n]|\p{Cf}|[^\P{Z} ]/gu, (character) => {
    const number = character.codePointAt(0)?.toString(16).toUpperCase() ?? "";
    return `<U+${number.padStart(4, "0")}>`;
  });
}
