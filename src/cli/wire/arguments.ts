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

Kafka's protocol as JSON and back, in the shape of Kafka's own JSON converters.

  decode --message NAME --version N    bytes into JSON
  encode --message NAME --version N    JSON into bytes
  frame                                a captured request, its header and body
  frame --api NAME --version N         a captured response
  verify                               lines of {"message", "version", "json", "hex"}: whether
                                       hex and json are the same; the differing ones are printed

Messages have Kafka's names: FetchRequest, OffsetCommitValue, TopicRecord, RequestHeader. Without
--message the bytes are record batches. Bytes are taken as hex (also with blanks, 0x, or as xxd and
hexdump -C print it), as base64, or as they are.

  --message NAME    what to decode or encode                 (default: a record batch)
  --version N       its version                              (default: the only one there is)
  --api NAME|KEY    the API that a captured frame answers    (default: the frame is a request)
  --records         frame: every record of its batches       (default: a line for each batch)
  --unknown-tags    decode: also tagged fields that Kafka 4.3 does not know
  --hex, --base64   what the bytes are, or are to be         (default: as they look; encode: hex)
  --compact         JSON on one line
  --help            this page

For example: echo 0012 0003 0000 0001 0002 6d65 00 056b636174 0231 00 | gofka wire frame

The exit code is 0 if all went well, 1 if the input is not what it should be, 2 if the command is not.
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
  if (takes === undefined) return invalid(`there is no command "gofka wire ${command}"`);
  const args = collect(rest, takes);
  if (typeof args === "string") return invalid(`gofka wire ${command}: ${args}`);
  const version = args.get("--version") ?? null;
  if (version !== null && !/^\d{1,5}$/.test(version)) {
    return invalid(`--version takes a number, not "${version}"`);
  }
  if (args.has("--hex") && args.has("--base64")) return invalid("either --hex or --base64");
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
    if (api === null && version !== null) return invalid("--version goes with --api");
    if (api !== null && version === null) {
      return invalid("a response does not say its version: --version is needed with --api");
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
    if (name === null) return `"${value}" is not expected; the input is read from standard input`;
    if (value === "") return `${name} needs a value`;
    args.set(name, value ?? "");
  }
  return args;
}

function invalid(problem: string): WireArguments {
  return { command: "invalid", problem };
}
