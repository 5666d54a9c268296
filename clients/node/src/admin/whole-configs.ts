// Computes a resource's full set of configs after a change, because brokers before Kafka 2.3 can
// only replace all of them at once.

import { ClientError } from "../client-error.ts";

type Config = { readonly name: string; readonly value: string | null };
type OwnConfig = Config & { readonly isSensitive: boolean };
type Change = Config & { readonly operation: "set" | "delete" | "append" | "subtract" };

/** `own` holds the configs that are set on the resource itself. */
export function wholeConfigs(
  resource: string,
  own: readonly OwnConfig[],
  changes: readonly Change[],
): readonly Config[] | ClientError {
  const all = new Map(own.map(({ name, value }) => [name, value]));
  for (const { name, operation, value } of changes) {
    if (operation === "set") all.set(name, value);
    else if (operation === "delete") all.delete(name);
    else return refusal(`${resource}: ${operation} of ${name} needs Kafka 2.3; set the whole list`);
  }
  const secret = own.find(({ name, isSensitive }) => isSensitive && all.get(name) === null);
  if (secret !== undefined) {
    return refusal(
      `${resource}: the change would delete ${secret.name}, which is sensitive: include its value in the change`,
    );
  }
  return [...all].map(([name, value]) => ({ name, value }));
}

function refusal(about: string): ClientError {
  return new ClientError("refused", "UNSUPPORTED_VERSION", about);
}
