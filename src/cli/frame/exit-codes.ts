// Exit codes and error messages of commands, with hints for the errors that brokers return.

export const ExitCode = {
  DONE: 0,
  FAILED: 1,
  NOT_UNDERSTOOD: 2,
  NOT_WELL: 3,
  NO_CLUSTER: 4,
} as const;

export const exitCodes: readonly (readonly [code: number, what: string])[] = [
  [ExitCode.DONE, "all is done"],
  [ExitCode.FAILED, "the cluster has refused it, or a part of it, or something else has failed"],
  [
    ExitCode.NOT_UNDERSTOOD,
    "the command line was not understood, or lacks `--yes`; nothing has been asked of the cluster",
  ],
  [ExitCode.NOT_WELL, "all was looked at, and not all is well (`cluster health`, `cluster wait`)"],
  [ExitCode.NO_CLUSTER, "no broker can be reached, or none lets the client in"],
];

/** Ends a command with a message and an exit code. The message should say what to do next. */
export class Complaint extends Error {
  override readonly name = "Complaint";
  readonly exitCode: number;

  constructor(sentence: string, exitCode: number = ExitCode.FAILED) {
    super(sentence);
    this.exitCode = exitCode;
  }
}

export function notUnderstood(sentence: string): Complaint {
  return new Complaint(sentence, ExitCode.NOT_UNDERSTOOD);
}
