// Names of operators, stores and internal topics, numbered as in Kafka Streams: one counter for all. An application finds
// its state again as long as no operator is added before it.
//
// Gofka 0.1.0 counted differently in a few places. A second counter follows it, so that state under its names is found.

export class Names {
  /** Legacy name for each generated name. */
  readonly legacy = new Map<string, string>();
  #count = 0;
  #legacyCount = 0;

  /** `KSTREAM-FILTER-0000000003`. Takes a number even if the operator has a name, so that the next ones keep theirs. */
  operator(prefix: string, given?: string): string {
    const name = numbered(prefix, this.#count++);
    const legacy = numbered(prefix, this.#legacyCount++);
    if (given === undefined) this.legacy.set(name, legacy);
    return given ?? name;
  }

  /** For `suppress`, `process` and `processValues`, which take no number if they have a name. */
  operatorUnlessNamed(prefix: string, given: string | undefined): string {
    if (given === undefined) return this.operator(prefix);
    this.skipLegacy();
    return given;
  }

  /** A store that has a name takes no number. */
  store(prefix: string, given?: string): string {
    return given ?? this.operator(`${prefix}STATE-STORE-`);
  }

  /** The number of a generated name behind another prefix. */
  sibling(prefix: string, generated: string): string {
    const name = `${prefix}${generated.slice(-DIGITS)}`;
    this.legacy.set(name, `${prefix}${this.legacy.get(generated)!.slice(-DIGITS)}`);
    return name;
  }

  /** For overloads with a `Materialized` without a name, which take one more number. Gofka 0.1.0 didn't have them. */
  materialized(prefix: string): string {
    return numbered(`${prefix}STATE-STORE-`, this.#count++);
  }

  /** Only Gofka 0.1.0 took a number here. */
  skipLegacy(): void {
    this.#legacyCount += 1;
  }
}

const DIGITS = 10;

function numbered(prefix: string, number: number): string {
  return `${prefix}${String(number).padStart(DIGITS, "0")}`;
}
