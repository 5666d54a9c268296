// A record as a filter sees it. Its key and value are decoded and parsed on first use.

import type { ReadRecord } from "../../../clients/node/src/index.ts";
import { parseExactJson } from "../../../protocol/src/base/exact-json.ts";
import type { Decoders } from "../decoder.ts";
import { Decoder } from "../decoder.ts";

export type Part = "key" | "value";

/** Thrown when a record needs more steps than a filter may take. */
export class TooManySteps extends Error {}

/** Native string functions handle about this many characters in the time of one step. */
export const CHARACTERS_PER_STEP = 16;

const UNPARSED = Symbol("unparsed");
/** A text that starts otherwise isn't parsed, because a failed parse is slow. */
const container = /^\s*[[{]/;

export const headerDecoder = new Decoder("text");

export class Subject {
  readonly record: ReadRecord;
  readonly partition: number;
  /** Set by a condition whose result depends on digits that `JSON.parse` may have dropped. */
  needsDigits = false;
  readonly #decoders: Decoders;
  readonly #texts: Record<Part, string | undefined> = { key: undefined, value: undefined };
  #values: Record<Part, unknown> = { key: UNPARSED, value: UNPARSED };
  #parse: (text: string) => unknown = JSON.parse;
  #searchable: readonly string[] | undefined;
  #stepsLeft: number;

  constructor(record: ReadRecord, partition: number, decoders: Decoders, stepsMax: number) {
    this.record = record;
    this.partition = partition;
    this.#decoders = decoders;
    this.#stepsLeft = stepsMax;
  }

  text(part: Part): string | null {
    const bytes = this.record[part];
    return bytes === null ? null : (this.#texts[part] ??= this.#decoders[part].textOf(bytes));
  }

  /** Returns undefined unless the part is a JSON object or array. */
  json(part: Part): unknown {
    if (this.#values[part] === UNPARSED) this.#values[part] = this.#parsed(this.text(part) ?? "");
    return this.#values[part];
  }

  /** The key, the value and the headers in lower case. JSON's `\uXXXX` escapes are resolved too. */
  get searchable(): readonly string[] {
    if (this.#searchable !== undefined) return this.#searchable;
    const texts = [this.text("value") ?? "", this.text("key") ?? ""];
    for (const { key, value } of this.record.headers) {
      texts.push(key, value === null ? "" : headerDecoder.textOf(value));
    }
    for (const text of texts.filter((each) => each.includes("\\u"))) {
      this.spend(text.length);
      texts.push(
        text.replaceAll(/(?:\\u[\da-fA-F]{4}){1,64}/g, (units) => JSON.parse(`"${units}"`)),
      );
    }
    return (this.#searchable = texts.map((text) => text.toLowerCase()));
  }

  /** Makes `json` keep every digit from now on, which is slower. */
  keepDigits(): void {
    this.#parse = parseExactJson;
    this.#values = { key: UNPARSED, value: UNPARSED };
  }

  spend(steps: number): void {
    this.#stepsLeft -= steps;
    if (this.#stepsLeft < 0) throw new TooManySteps();
  }

  #parsed(text: string): unknown {
    if (!container.test(text)) return undefined;
    this.spend(this.#parse === JSON.parse ? text.length : text.length * 4);
    try {
      return this.#parse(text);
    } catch (error) {
      // Exact parsing recurses, so deeply nested JSON overflows the stack. `JSON.parse` doesn't.
      return error instanceof RangeError ? JSON.parse(text) : undefined;
    }
  }
}
