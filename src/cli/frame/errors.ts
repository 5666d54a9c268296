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
  [ExitCode.OK, "success"],
  [ExitCode.FAILED, "the operation failed, fully or in part"],
  [ExitCode.USAGE, "invalid usage, or `--yes` is required; nothing was changed"],
  [ExitCode.UNHEALTHY, "the check ran and found a problem (`cluster health`, `cluster wait`)"],
  [ExitCode.NO_CLUSTER, "cannot connect or log in to any broker"],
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
  UNKNOWN_TOPIC_OR_PARTITION: "run 'gofka topics list' to see all topics",
  TOPIC_ALREADY_EXISTS: "run 'gofka topics describe' to inspect it",
  GROUP_ID_NOT_FOUND: "run 'gofka groups list' to see all groups",
  NON_EMPTY_GROUP: "stop its consumers first; 'gofka groups describe' lists them",
  TOPIC_AUTHORIZATION_FAILED: "run 'gofka acls list' to check permissions",
  GROUP_AUTHORIZATION_FAILED: "run 'gofka acls list' to check permissions",
  CLUSTER_AUTHORIZATION_FAILED: "run 'gofka acls list' to check permissions",
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: "run 'gofka acls list' to check permissions",
  SECURITY_DISABLED: "set authorizer.class.name on the brokers",
  INVALID_REPLICATION_FACTOR: "run 'gofka cluster info' to see the available brokers",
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
  if (unreachable.has(code)) return "run 'gofka doctor' to check the brokers' advertised addresses";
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
      `broker ${broker} not found; run 'gofka cluster info' to see all brokers`,
    );
  }
  const hint = hintFor(error);
  const exitCode = unreachable.has(error.code) ? ExitCode.NO_CLUSTER : ExitCode.FAILED;
  return new CommandError(hint === undefined ? message : withAdvice(message, hint), exitCode);
}
