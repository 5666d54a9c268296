// Exit codes and error messages of commands, with hints for the errors that brokers return.

import type { ClientError } from "../../../clients/node/src/client-error.ts";

export const ExitCode = {
  OK: 0,
  FAILED: 1,
  USAGE: 2,
  UNHEALTHY: 3,
  NO_CLUSTER: 4,
} as const;

export const exitCodes: readonly (readonly [code: number, what: string])[] = [
  [ExitCode.OK, "all is done"],
  [ExitCode.FAILED, "the cluster has refused it, or a part of it, or something else has failed"],
  [
    ExitCode.USAGE,
    "the command line was not understood, or lacks `--yes`; nothing has been asked of the cluster",
  ],
  [ExitCode.UNHEALTHY, "all was looked at, and not all is well (`cluster health`, `cluster wait`)"],
  [ExitCode.NO_CLUSTER, "no broker can be reached, or none lets the client in"],
];

/** Ends a command with a message and an exit code. The message should say what to do next. */
export class CommandError extends Error {
  override readonly name = "Complaint";
  readonly exitCode: number;

  constructor(sentence: string, exitCode: number = ExitCode.FAILED) {
    super(sentence);
    this.exitCode = exitCode;
  }
}

export function usageError(sentence: string): CommandError {
  return new CommandError(sentence, ExitCode.USAGE);
}

/** Hints by Kafka error name. */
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

/** Suggests a next step, or returns undefined if none would always help. */
export function hintFor({ code }: ClientError): string | undefined {
  // The bootstrap broker responded, so an advertised address is the likely cause.
  if (unreachable.has(code)) return "gofka doctor looks at every address that the brokers give";
  return next[code];
}

/** Strips internal codes such as "stopped", which aren't Kafka error names and add nothing. */
export function messageOf({ code, message }: ClientError): string {
  const isOurs = unreachable.has(code) && message.startsWith(`${code}: `);
  return isOurs ? message.slice(code.length + 2) : message;
}

/** Appends advice, dropping the period that brokers end their messages with. */
export function withAdvice(message: string, advice: string): string {
  return `${message.replace(/\.$/, "")}; ${advice}`;
}

export function explainError(error: ClientError): CommandError {
  const message = messageOf(error);
  const [, broker] = /there is no broker (\d+)/.exec(message) ?? [];
  if (broker !== undefined) {
    return new CommandError(
      `there is no broker ${broker}; gofka cluster info shows which there are`,
    );
  }
  const hint = hintFor(error);
  const exitCode = unreachable.has(error.code) ? ExitCode.NO_CLUSTER : ExitCode.FAILED;
  return new CommandError(hint === undefined ? message : withAdvice(message, hint), exitCode);
}
