// The declaration of an emulated Kafka tool, and the option syntax and table layout that they
// share.

import type { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import type { ClientError } from "../../../clients/node/src/client-error.ts";
import type { Terminal } from "../frame/terminal.ts";
import type { JavaOptions, JavaSpec } from "./java-options.ts";

export type ToolCall = {
  readonly options: JavaOptions;
  /** Client properties from files and from the command line. */
  readonly properties: Readonly<Record<string, string>>;
  readonly requests: AdminRequests;
  readonly terminal: Terminal;
};

export type Tool = {
  readonly options: JavaSpec;
  /** Formats an error that Kafka's tool prints to stdout. Without it, errors go to stderr. */
  readonly complains?: (reason: string) => string;
  /** Exit code on errors. Default: 1. */
  readonly failsWith?: number;
  /** The tool runs until its output is closed. */
  readonly isEndless?: true;
  run(call: ToolCall): Promise<number | void>;
};

/** Strips the error name, which Java shows as an exception class instead. */
export function sentenceOf({ message, code }: ClientError): string {
  return message.startsWith(`${code}: `) ? message.slice(code.length + 2) : message;
}
