// From an error of the client to a sentence that says what to type next.

import type { ClientError } from "../../../clients/node/src/client-error.ts";
import { Complaint, ExitCode } from "./exit-codes.ts";

/** By Kafka's name of the error. */
const next: Readonly<Record<string, string>> = {
  UNKNOWN_TOPIC_OR_PARTITION: "gofka topics list shows which there are",
  TOPIC_ALREADY_EXISTS: "gofka topics describe shows what it is like",
  GROUP_ID_NOT_FOUND: "gofka groups list shows which there are",
  NON_EMPTY_GROUP: "stop its consumers first; gofka groups describe shows them",
  TOPIC_AUTHORIZATION_FAILED: "gofka acls list shows who may do what",
  GROUP_AUTHORIZATION_FAILED: "gofka acls list shows who may do what",
  CLUSTER_AUTHORIZATION_FAILED: "gofka acls list shows who may do what",
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: "gofka acls list shows who may do what",
  SECURITY_DISABLED: "set authorizer.class.name on the brokers",
  INVALID_REPLICATION_FACTOR: "gofka cluster info shows how many brokers there are",
};

const unreachable = new Set([
  "stopped",
  "timeout",
  "ECONNREFUSED",
  "ECONNRESET",
  "EADDRNOTAVAIL",
  "corrupt",
]);

/** What to type next; undefined: there is nothing that would always help. */
export function hintFor({ code }: ClientError): string | undefined {
  // The first broker has answered, so it may be the address that it gives for itself or for another.
  if (unreachable.has(code)) return "gofka doctor looks at every address that the brokers give";
  return next[code];
}

/** Without codes such as "stopped", which aren't names of Kafka's errors and say less than what follows them. */
export function messageOf({ code, message }: ClientError): string {
  const isOurs = unreachable.has(code) && message.startsWith(`${code}: `);
  return isOurs ? message.slice(code.length + 2) : message;
}

/** Brokers end their messages with a full stop. */
export function withAdvice(message: string, advice: string): string {
  return `${message.replace(/\.$/, "")}; ${advice}`;
}

export function explained(error: ClientError): Complaint {
  const message = messageOf(error);
  const [, broker] = /there is no broker (\d+)/.exec(message) ?? [];
  if (broker !== undefined) {
    return new Complaint(`there is no broker ${broker}; gofka cluster info shows which there are`);
  }
  const hint = hintFor(error);
  const exitCode = unreachable.has(error.code) ? ExitCode.NO_CLUSTER : ExitCode.FAILED;
  return new Complaint(hint === undefined ? message : withAdvice(message, hint), exitCode);
}
