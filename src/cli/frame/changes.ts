import type { ClientError } from "../../../clients/node/src/client-error.ts";
import type { Call } from "./call.ts";
import { ExitCode } from "./exit-codes.ts";
import { hintFor } from "./explain-error.ts";
import type { Fields, RowOf, Value } from "./verb.ts";

/** The last field of every command that makes several changes. */
export const errorField = {
  error: {
    what: "why it was not done, with Kafka's name of the error; null: it is done",
    isRare: true,
  },
} as const satisfies Fields;

export type Change<F extends Fields> = {
  readonly [K in Exclude<keyof F, "error">]: Value;
} & { readonly error: ClientError | null };

/** Prints one row per change, with the error of each that failed. Returns the exit code. */
export function showChanges<F extends Fields>(
  call: Pick<Call<F>, "show" | "say">,
  changes: readonly Change<F>[],
): number {
  call.show(
    changes.map((each) => ({ ...each, error: each.error?.message ?? null }) as unknown as RowOf<F>),
  );
  const errors = changes.flatMap(({ error }) => (error === null ? [] : [error]));
  const hints = new Set(errors.flatMap((error) => hintFor(error) ?? []));
  for (const hint of hints) call.say(`gofka: ${hint}`);
  return errors.length === 0 ? ExitCode.DONE : ExitCode.FAILED;
}
