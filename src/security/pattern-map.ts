// Values by the patterns of ACLs, and all those whose patterns a name comes under.

import type { Acl } from "./acl.ts";
import { PatternType, WILDCARD } from "./acl.ts";
import { PrefixMap } from "./prefix-map.ts";

export type Pattern = Pick<Acl, "patternType" | "resourceName">;

export class PatternMap<T> {
  readonly #literal = new Map<string, T>();
  #prefixed: PrefixMap<T> | undefined;

  get isEmpty(): boolean {
    return this.#literal.size === 0 && (this.#prefixed?.size ?? 0) === 0;
  }

  get({ patternType, resourceName }: Pattern): T | undefined {
    const isPrefix = patternType === PatternType.PREFIXED;
    return (isPrefix ? this.#prefixed : this.#literal)?.get(resourceName);
  }

  set({ patternType, resourceName }: Pattern, value: T): void {
    if (patternType === PatternType.PREFIXED) {
      (this.#prefixed ??= new PrefixMap()).set(resourceName, value);
    } else this.#literal.set(resourceName, value);
  }

  delete({ patternType, resourceName }: Pattern): void {
    const isPrefix = patternType === PatternType.PREFIXED;
    (isPrefix ? this.#prefixed : this.#literal)?.delete(resourceName);
  }

  *patterns(): Generator<Pattern> {
    for (const resourceName of this.#literal.keys()) {
      yield { patternType: PatternType.LITERAL, resourceName };
    }
    for (const resourceName of this.#prefixed?.keys() ?? []) {
      yield { patternType: PatternType.PREFIXED, resourceName };
    }
  }

  /** Adds to `found` what belongs to patterns that the name comes under. */
  collect(name: string, found: T[]): void {
    const own = this.#literal.get(name);
    if (own !== undefined) found.push(own);
    const all = name === WILDCARD ? undefined : this.#literal.get(WILDCARD);
    if (all !== undefined) found.push(all);
    this.#prefixed?.collect(name, found);
  }
}
