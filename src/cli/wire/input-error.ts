// Input that is not what the command was told it is.

export class InputError extends Error {
  override readonly name = "InputError";
}
