// Assertions stay on in production. A failed assertion is a bug in Gofka, never bad input or a
// failing device. It ends the process, because a node in an inconsistent state could corrupt data.

/** A violated internal invariant. Only the process entry point may catch it. */
export class AssertionFailed extends Error {
  override readonly name = "AssertionFailed";
}

export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionFailed(message);
}

/** Marks a branch that the types rule out. */
export function unreachable(value: never, message = "unreachable"): never {
  throw new AssertionFailed(`${message}: ${String(value)}`);
}
