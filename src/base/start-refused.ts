// The error for a node that can't start: a one-sentence message for people, and a stable code for
// programs.

export type StartRefusedCode =
  /** An option of `Gofka.start` or `Gofka.startCluster` is unknown or invalid. */
  | "INVALID_OPTION"
  /** A broker setting, or the `server.properties` file itself, is invalid. */
  | "INVALID_SETTING"
  /** Another program is listening on the port. */
  | "PORT_IN_USE"
  /** The address doesn't belong to this machine, or this user can't bind the port. */
  | "CANNOT_LISTEN"
  /** Another Gofka or Kafka node is using the data directory. */
  | "DIRECTORY_IN_USE"
  /** The data directory is inaccessible, contains unrelated files, or belongs to another node. */
  | "DIRECTORY_UNUSABLE"
  /** Any other failure. See the message. */
  | "START_FAILED";

/**
 * The first match wins. Codes are derived from the text, since that's all a child process reports.
 */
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

/** A node or cluster couldn't start. `message` says why and what to do, and `code` is stable. */
export class StartRefused extends Error {
  override readonly name = "StartRefused";
  readonly code: StartRefusedCode;

  constructor(message: string, code: StartRefusedCode = codeOf(message)) {
    super(message);
    this.code = code;
  }
}

/**
 * Use this instead of `instanceof`, since each bundle in the package has its own copy of the class.
 */
export function isStartRefused(error: unknown): error is StartRefused {
  return error instanceof Error && error.name === "StartRefused";
}
