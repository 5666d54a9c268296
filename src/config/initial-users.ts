// `gofka.initial.users`: SCRAM credentials that a cluster gets while it has none, so that somebody can log in and make the
// others. They hold keys, not passwords: `gofka secure` writes them.
//
//   SCRAM-SHA-512=[name=admin,iterations=8192,salt=...,stored=...,server=...]; ...

import type { ScramMechanism } from "./login-config.ts";
import { scramMechanisms } from "./login-config.ts";

/** Bytes as base64. */
export type InitialUser = {
  readonly mechanism: ScramMechanism;
  readonly name: string;
  readonly iterations: number;
  readonly salt: string;
  readonly stored: string;
  readonly server: string;
};

const ENTRY =
  /^(?<mechanism>[A-Z0-9-]+)=\[name=(?<name>[^,;\]]+),iterations=(?<iterations>\d{4,5}),salt=(?<salt>[\w+/=]+),stored=(?<stored>[\w+/=]+),server=(?<server>[\w+/=]+)\]$/;

/** Or what is wrong; nothing of the text is repeated. */
export function parseInitialUsers(text: string): readonly InitialUser[] | string {
  const users: InitialUser[] = [];
  for (const entry of text.split(";").map((each) => each.trim())) {
    if (entry === "") continue;
    const groups = ENTRY.exec(entry)?.groups;
    const mechanism = scramMechanisms.find((each) => each === groups?.["mechanism"]);
    if (groups === undefined || mechanism === undefined) {
      return "it has to be as `gofka secure` writes it";
    }
    const { name = "", iterations, salt = "", stored = "", server = "" } = groups;
    users.push({ mechanism, name, iterations: Number(iterations), salt, stored, server });
  }
  return users;
}

export function initialUserText(user: InitialUser): string {
  const { mechanism, name, iterations, salt, stored, server } = user;
  return `${mechanism}=[name=${name},iterations=${iterations},salt=${salt},stored=${stored},server=${server}]`;
}
