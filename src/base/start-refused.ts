// Why a node could not be started, for people and for programs: one sentence, and a code that stays the
// same when the sentence changes.

export type StartRefusedCode =
  /** An option of `Gofka.start` or `Gofka.startCluster` that does not exist, or has a wrong value. */
  | "INVALID_OPTION"
  /** A setting of `server.properties`, or the file itself. */
  | "INVALID_SETTING"
  /** Another program listens on the port. */
  | "PORT_IN_USE"
  /** The address is not this machine's, or the port is not this user's to take. */
  | "CANNOT_LISTEN"
  /** Another node, of Gofka or of Kafka, works on the data directory. */
  | "DIRECTORY_IN_USE"
  /** The data directory cannot be read or written, holds other things, or is another node's. */
  | "DIRECTORY_UNUSABLE"
  /** Anything else; the message has it. */
  | "START_FAILED";

/** The first that a sentence matches. A node of a cluster is another process: its words are all there is. */
const sentences: readonly (readonly [RegExp, StartRefusedCode])[] = [
  [/EADDRINUSE|cannot listen on .*: (?:it|the port) is in use/, "PORT_IN_USE"],
  [/cannot listen on /, "CANNOT_LISTEN"],
  [/directory .* is in use by /, "DIRECTORY_IN_USE"],
  [/unknown configuration |Invalid value .* for configuration /, "INVALID_SETTING"],
  [
    /^(?:ssl|listener)\.\S+: |TLS of the (?:controller's )?listener|listener has the certificate of node/,
    "INVALID_SETTING",
  ],
  [
    /cannot (?:use|read|write to) the data directory |is not a Kafka data dir/,
    "DIRECTORY_UNUSABLE",
  ],
  [/ belongs to (?:node|cluster) |meta\.properties cannot be used|log\.dirs/, "DIRECTORY_UNUSABLE"],
  [/ exists in both /, "DIRECTORY_UNUSABLE"],
];

function codeOf(message: string): StartRefusedCode {
  return sentences.find(([pattern]) => pattern.test(message))?.[1] ?? "START_FAILED";
}

/** One sentence of what is wrong and what to do about it: for people, without a stack. */
export class StartRefused extends Error {
  override readonly name = "StartRefused";
  readonly code: StartRefusedCode;

  constructor(message: string, code: StartRefusedCode = codeOf(message)) {
    super(message);
    this.code = code;
  }
}

/** Parts of the published package have classes of their own, so `instanceof` may say no to one of these. */
export function isStartRefused(error: unknown): error is StartRefused {
  return error instanceof Error && error.name === "StartRefused";
}
