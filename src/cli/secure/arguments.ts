// Parses the arguments of `gofka secure`.

import { withoutBrackets } from "../../../protocol/src/base/bootstrap-address.ts";
import type { OptionKinds } from "../options.ts";
import { parseInteger, PORT_MAX, readWords } from "../options.ts";

export type SecureArguments = {
  readonly folder: string;
  readonly nodeId: number;
  readonly port: number;
  /** Extra names and addresses for the certificate, beyond this machine's own. */
  readonly hosts: readonly string[];
  /** In the format of `controller.quorum.voters`. Null for a single node. */
  readonly voters: string | null;
};

export const secureUsage = `Usage: gofka secure --dir DIR [options]

Set up a node with TLS and authentication. Creates certificates, an admin user with a random
password, and settings files for the node and its clients.

Options:
  --dir DIR      output directory (required)
  --host NAME    host name or address that clients use to reach the node (repeatable);
                 localhost and this machine's name are always included
  --port N       port to listen on (default 9092)
  --node ID      node ID; to add a node, run again with the same DIR or a copy of it (default 1)
  --voters LIST  voters of the metadata quorum, the same for every node:
                 1@host1:9093,2@host2:9093,3@host3:9093
`;

export const secureOptions: OptionKinds = {
  "--dir": "value",
  "--host": "value",
  "--port": "value",
  "--node": "value",
  "--voters": "value",
};
const HOST = /^[A-Za-z0-9.:*_-]{1,253}$/;
const VOTERS = /^\d+@[^,\s]+:\d+(,\d+@[^,\s]+:\d+)*$/;
const NODE_ID_MAX = 2_147_483_647;

/** Returns the arguments, or an error message. */
export function parseSecureArguments(words: readonly string[]): SecureArguments | string {
  const read = readWords(words, secureOptions, "gofka secure --help");
  if (typeof read === "string") return read;
  const args: { -readonly [K in keyof SecureArguments]: SecureArguments[K] } = {
    folder: "",
    nodeId: 1,
    port: 9092,
    hosts: [],
    voters: null,
  };
  for (const { name, value } of read) {
    const text = value ?? "";
    if (name === null) return `unexpected argument "${text}"; gofka secure takes only options`;
    if (name === "--dir") args.folder = text;
    if (name === "--host") {
      const host = withoutBrackets(text);
      if (!HOST.test(host)) return `--host must be a host name or an address, got "${text}"`;
      args.hosts = [...args.hosts, host];
    }
    if (name === "--voters") {
      if (!VOTERS.test(text)) return `--voters must be ID@HOST:PORT,ID@HOST:PORT..., got "${text}"`;
      args.voters = text;
    }
    if (name === "--port" || name === "--node") {
      const max = name === "--port" ? PORT_MAX : NODE_ID_MAX;
      const number = parseInteger(name, text, { max });
      if (typeof number === "string") return number;
      args[name === "--port" ? "port" : "nodeId"] = number;
    }
  }
  return args.folder === "" ? "--dir is required, for example: gofka secure --dir secrets" : args;
}
