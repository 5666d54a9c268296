// Values that mean something else than whoever typed them thought: quotes, shell variables and comments are
// part of a value in a .properties file. Most settings refuse them as no number; a directory would simply be
// made under that name.

import { brokerDefinitionOf } from "./known-keys.ts";

const directoryKeys = new Set(["log.dirs", "log.dir", "metadata.log.dir"]);

const QUOTES = /^["'“”„‘’«»]|["'“”„‘’«»]$/;
const SHELL_VARIABLE = /\$\{[A-Za-z_]\w*\}/;
const HOME = /^(?:~(?=\/|\\|$)|\$HOME\b)/;

/**
 * What is wrong with a value beyond what its type says; undefined: nothing. `rawValue`: as it stands in a
 * file, before escapes are taken away.
 */
export function slipIn(key: string, value: string, rawValue?: string): string | undefined {
  const definition = brokerDefinitionOf(key);
  // A password may be anything, and is not shown.
  if (definition === undefined || definition.type === "password") return undefined;
  const trimmed = value.trim();
  if (rawValue !== undefined) {
    const slip = fileSlip(rawValue);
    if (slip !== undefined) return `${key}: ${slip}`;
  }
  if (QUOTES.test(trimmed)) {
    return `${key}: quotes would be part of the value; leave them out of ${trimmed}`;
  }
  const variable = SHELL_VARIABLE.exec(trimmed)?.[0];
  if (variable !== undefined) {
    const name = variable.slice(2, -1);
    return `${key}: ${variable} is not replaced by its value; set config.providers=env and write \${env:${name}}`;
  }
  if (directoryKeys.has(key)) {
    const slip = trimmed.split(/\s*,\s*/).map(directorySlip);
    const found = slip.find((each) => each !== undefined);
    if (found !== undefined) return `${key}: ${found}`;
  }
  return undefined;
}

function fileSlip(rawValue: string): string | undefined {
  const comment = /(?:^|\s)#.*$/.exec(rawValue)?.[0].trim();
  if (comment !== undefined) {
    return `"${comment}" would be part of the value; put the comment on a line of its own`;
  }
  if (/(?:^|,)\s*[A-Za-z]:\\(?!\\)/.test(rawValue)) {
    return `a backslash begins an escape in this file; write ${rawValue.replaceAll("\\", "/")}`;
  }
  return undefined;
}

/** Why nobody means a directory of this name. */
export function directorySlip(path: string): string | undefined {
  if (/^[A-Za-z]:[/\\]/.test(path) && !isWindows()) {
    return `${path} is a path of Windows; on this system it would become a directory of that name in the current one`;
  }
  if (HOME.test(path)) return `${path}: ~ and $HOME are not replaced here; write the whole path`;
  if (/^file:\//i.test(path)) return `${path} is a URL; write the path alone`;
  // oxlint-disable-next-line no-control-regex -- they are what is looked for
  if (/[\0-\x1f\x7f]/.test(path)) return `${visible(path)} holds a control character`;
  return undefined;
}

/** Asked of the runtime, where there is one that can tell. */
function isWindows(): boolean {
  const { process } = globalThis as { process?: { readonly platform?: string } };
  return process?.platform === "win32";
}

/** With what cannot be seen, or looks like a blank and is none, by its number: `<U+00A0>`. */
export function visible(text: string): string {
  return text.replace(/[^\P{Cc}\n]|\p{Cf}|[^\P{Z} ]/gu, (character) => {
    const number = character.codePointAt(0)?.toString(16).toUpperCase() ?? "";
    return `<U+${number.padStart(4, "0")}>`;
  });
}
