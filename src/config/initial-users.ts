// `gofka.initial.users` holds SCRAM credentials for a cluster that has none yet, so that an
// administrator can log in and create more. `gofka secure` writes them. They contain keys, not
// passwords:
//
//   SCRAM-SHA-512=[name=admin,iterations=8192,salt=...,stored=...,server=...]; ...

import type { ScramMechanism } from "./login-config.ts";
import { scramMechanisms } from "./login-config.ts";

/** The salt and keys are in base64. */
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

/** Returns the users or an error message. The message never quotes the secret text. */
export function parseInitialUsers(text: string): readonly InitialUser[] | string {
  const users: InitialUser[] = [];
  for (const entry of text.split(";").map((each) => each.trim())) {
    if (entry === "") continue;
    const groups = ENTRY.exec(entry)?.groups;
    const mechanism = scramMechanisms.find((each) => each === groups?.["mechanism"]);
    if (groups === undefined || mechanism === undefined) {
      return "it must be in the format that `gofka secure` writes";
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
