// What one of Kafka's tools is made of.

import type { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import type { ClientError } from "../../../clients/node/src/client-error.ts";
import type { Terminal } from "../frame/terminal.ts";
import type { JavaOptions, JavaSpec } from "./java-options.ts";

/** What a tool is given: its options, a cluster, and where to write. */
export type ToolCall = {
  readonly options: JavaOptions;
  /** Of the client, from its file and from single ones on the command line. */
  readonly properties: Readonly<Record<string, string>>;
  readonly requests: AdminRequests;
  readonly terminal: Terminal;
};

export type Tool = {
  readonly options: JavaSpec;
  /** What Kafka's tool writes before the reason where it fails; it writes that to stdout. */
  readonly complains?: (reason: string) => string;
  /** Its exit code then; 1 where it is left out. */
  readonly failsWith?: number;
  /** It goes on for as long as somebody reads its output. */
  readonly isEndless?: true;
  run(call: ToolCall): Promise<number | void>;
};

/** Without the name of the error, which Java has as the class of an exception. */
export function sentenceOf({ message, code }: ClientError): string {
  return message.startsWith(`${code}: `) ? message.slice(code.length + 2) : message;
}
