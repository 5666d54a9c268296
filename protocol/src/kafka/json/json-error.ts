// The error for JSON that doesn't match a declaration, with the path of the field.

import type { Json } from "./text.ts";
import { printJson } from "./text.ts";

const SHOWN_CHARACTERS_MAX = 40;

export class JsonError extends Error {
  override readonly name = "JsonError";
  /**
   * A path such as `topics[3].partitions[0].offset`. Complete once the error reaches the top level.
   */
  path = "";
  readonly what: string;

  constructor(what: string, given?: Json) {
    super(what);
    this.what = given === undefined ? what : `${what}: ${shortened(given)}`;
    this.message = this.what;
  }

  /** Prepends a step to the path. */
  under(step: string): this {
    const between = this.path === "" || this.path.startsWith("[") ? "" : ".";
    this.path = `${step}${between}${this.path}`;
    this.message = `${this.path} ${this.what}`;
    return this;
  }

  /** Returns the result of `read`. If it throws, prepends `step` to the error's path. */
  static within<T>(step: string, read: () => T): T {
    try {
      return read();
    } catch (error) {
      throw error instanceof JsonError ? error.under(step) : error;
    }
  }
}

function shortened(json: Json): string {
  const text = printJson(json);
  return text.length <= SHOWN_CHARACTERS_MAX ? text : `${text.slice(0, SHOWN_CHARACTERS_MAX)}...`;
}
