// Parses the arguments of `gofka wire`.

import type { OptionKinds } from "../options.ts";
import { readWords, wantsHelp } from "../options.ts";

export type BytesForm = "hex" | "base64";

export type ConvertArguments = {
  readonly command: "decode" | "encode";
  /** Null means a record batch. */
  readonly message: string | null;
  readonly version: number | null;
  /** Encoding of the bytes. If null, input is detected and output is hex. */
  readonly form: BytesForm | null;
  readonly compact: boolean;
  readonly unknownTags: boolean;
};

export type FrameArguments = {
  readonly command: "frame";
  /** If set, the frame is a response of this API, given by name or key. */
  readonly api: string | null;
  readonly version: number | null;
  readonly form: BytesForm | null;
  readonly compact: boolean;
  readonly records: boolean;
};

export type WireArguments =
  | ConvertArguments
  | FrameArguments
  | { readonly command: "verify" }
  | { readonly command: "help" }
  | { readonly command: "invalid"; readonly problem: string };

export const usage = `Usage: gofka wire COMMAND [options] < input

Convert Kafka protocol messages to and from JSON, in the format of Kafka's JSON converters.

Commands:
  decode --message NAME --version N  convert bytes to JSON
  encode --message NAME --version N  convert JSON to bytes
  frame                              decode a captured request, with its header
  frame --api NAME --version N       decode a captured response
  verify                             check lines of {"message", "version", "json", "hex"} and
                                     print those where the JSON and the hex differ

Messages use Kafka's names, such as FetchRequest, OffsetCommitValue, TopicRecord or RequestHeader.
Input can be hex (including xxd and hexdump -C output), base64 or raw bytes.

Options:
  --message NAME   message to decode or encode (default: record batches)
  --version N      message version; optional if the message has only one
  --api NAME|KEY   API of a captured response (default: treat the frame as a request)
  --records        frame: show every record instead of a summary of each batch
  --unknown-tags   decode: include tagged fields that Kafka 4.3 doesn't define
  --hex, --base64  encoding of the bytes (default: detect input, and write hex)
  --compact        print JSON on one line
  --help           show this help

Example:
  echo 0012 0003 0000 0001 0002 6d65 00 056b636174 0231 00 | gofka wire frame

Exit codes: 0 on success, 1 for invalid input, 2 for invalid usage.
`;

const options = {
  "--message": "value",
  "--version": "value",
  "--api": "value",
  "--key": "value",
  "--records": "flag",
  "--unknown-tags": "flag",
  "--hex": "flag",
  "--base64": "flag",
  "--compact": "flag",
} as const;
type Option = keyof typeof options;

/** Options of each subcommand. */
const known: Readonly<Record<string, readonly Option[]>> = {
  decode: ["--message", "--version", "--hex", "--base64", "--compact", "--unknown-tags"],
  encode: ["--message", "--version", "--hex", "--base64"],
  frame: ["--api", "--key", "--version", "--records", "--hex", "--base64", "--compact"],
  verify: [],
};

export function parseWireArguments(words: readonly string[]): WireArguments {
  const [command, ...rest] = words;
  if (command === undefined || wantsHelp(words)) {
    return { command: "help" };
  }
  const takes = Object.hasOwn(known, command) ? known[command] : undefined;
  if (takes === undefined) return invalid(`unknown command "gofka wire ${command}"`);
  const args = collect(rest, takes);
  if (typeof args === "string") return invalid(`gofka wire ${command}: ${args}`);
  const version = args.get("--version") ?? null;
  if (version !== null && !/^\d{1,5}$/.test(version)) {
    return invalid(`--version must be a number, got "${version}"`);
  }
  if (args.has("--hex") && args.has("--base64"))
    return invalid("use either --hex or --base64, not both");
  return toArguments(command, args, version === null ? null : Number(version));
}

function toArguments(
  command: string,
  args: ReadonlyMap<string, string>,
  version: number | null,
): WireArguments {
  if (command === "verify") return { command };
  const form = args.has("--hex") ? "hex" : args.has("--base64") ? "base64" : null;
  const common = { version, form, compact: args.has("--compact") } as const;
  if (command === "frame") {
    const api = args.get("--api") ?? args.get("--key") ?? null;
    if (api === null && version !== null) return invalid("--version requires --api");
    if (api !== null && version === null) {
      return invalid(
        "--version is required with --api, because responses don't include their version",
      );
    }
    return { command, api, records: args.has("--records"), ...common };
  }
  const message = args.get("--message") ?? null;
  const unknownTags = args.has("--unknown-tags");
  return { command: command as "decode" | "encode", message, unknownTags, ...common };
}

/** Returns the options with their values ("" for flags), or an error message. */
function collect(
  words: readonly string[],
  takes: readonly Option[],
): ReadonlyMap<string, string> | string {
  const kinds: OptionKinds = Object.fromEntries(takes.map((name) => [name, options[name]]));
  const read = readWords(words, kinds, "gofka wire --help");
  if (typeof read === "string") return read;
  const args = new Map<string, string>();
  for (const { name, value } of read) {
    if (name === null) return `unexpected argument "${value}"; input is read from standard input`;
    if (value === "") return `${name} requires a value`;
    args.set(name, value ?? "");
  }
  return args;
}

function invalid(problem: string): WireArguments {
  return { command: "invalid", problem };
}
