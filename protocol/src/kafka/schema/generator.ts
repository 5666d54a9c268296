// State shared by the decoder and encoder generators: unique names, fallbacks and generated
// functions. The traced form of a codec tracks the path of the current field. It's compiled and run
// only after a failure, so good error messages cost the normal form nothing.

import type { Shape, Spec } from "../schema.ts";
import { assert } from "../../base/assert.ts";
import type { Target } from "./target.ts";
import { fallbackOf, isNullable } from "./target.ts";

const NAME = /^[a-z][a-zA-Z0-9]*$/;

export class Generator {
  readonly target: Target;
  readonly traced: boolean;
  /** Fallbacks that can't be written as literals. Generated code refers to this array as `d`. */
  readonly fallbacks: unknown[] = [];
  readonly functions: string[] = [];
  private readonly fallbackNames = new Map<Spec, string>();
  private names = 0;

  constructor(target: Target, traced: boolean) {
    this.target = target;
    this.traced = traced;
  }

  /** Returns an identifier that is unique in the generated code. */
  name(stem: string): string {
    return `${stem}${this.names++}`;
  }

  /** Returns the field's fallback as an expression. */
  fallback(spec: Spec): string {
    const value = fallbackOf(spec, this.target);
    if (typeof value === "bigint") return `${value}n`;
    if (value === null || typeof value !== "object") return JSON.stringify(value);
    // Decoder and encoder share one object, so the encoder recognizes a decoded default by
    // identity.
    const name = this.fallbackNames.get(spec) ?? `d[${this.fallbacks.push(value) - 1}]`;
    this.fallbackNames.set(spec, name);
    return name;
  }

  /** In traced code, records the next field. `p` is the path of the enclosing struct. */
  mark(key: string): string[] {
    return this.traced ? [`t.path = p + "${key}";`] : [];
  }

  /** Returns the extra `, path` argument for traced code. */
  passPath(path: string): string {
    return this.traced ? `, ${path}` : "";
  }

  /** Returns the Reader or Writer method for a field, such as `compactNullableString`. */
  method(spec: Spec): string {
    const flexible = this.target.flexible && !spec.inflexible;
    const type = spec.wire === "bytes" && !flexible ? "bytes32" : spec.wire;
    const words = [...(isNullable(spec, this.target) ? ["nullable"] : []), type];
    if (flexible) words.unshift("compact");
    return words.reduce((name, word) => name + word.charAt(0).toUpperCase() + word.slice(1));
  }
}

/** Returns a shape's fields, after checking that their names are safe to use in source code. */
export function fieldsOf(shape: Shape): readonly [key: string, spec: Spec][] {
  return Object.entries(shape).map(([key, { spec }]) => {
    assert(NAME.test(key), `${key} is not a valid field name`);
    return [key, spec];
  });
}

/** Returns the Reader or Writer method for a nullable struct's presence marker. */
export function presence(spec: Spec): string {
  return spec.tag < 0 ? "present" : "taggedPresent";
}

export function capitalized(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1);
}
