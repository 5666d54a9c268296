// Maps a declared field to its Python type, default value and `struct` format letter.

import { isField } from "../../protocol/src/kafka/schema/target.ts";
import type { AnyField, Shape, Spec, WireType } from "../../protocol/src/kafka/schema.ts";
import type { ModuleSource } from "./module-source.ts";
import { className } from "./names.ts";

/** Format letter and size in bytes of each fixed-size type. */
const fixed: Readonly<Partial<Record<WireType, readonly [letter: string, size: number]>>> = {
  boolean: ["?", 1],
  int8: ["b", 1],
  int16: ["h", 2],
  uint16: ["H", 2],
  int32: ["i", 4],
  uint32: ["I", 4],
  int64: ["q", 8],
  float64: ["d", 8],
  uuid: ["16s", 16],
};

export function fixedOf(spec: Spec): readonly [letter: string, size: number] | undefined {
  return fixed[spec.wire];
}

export function structOf(spec: Spec): Shape | undefined {
  const element = spec.element;
  return element === undefined || isField(element) ? undefined : element;
}

export function plainElementOf(spec: Spec): Spec | undefined {
  const element = spec.element as AnyField | Shape | undefined;
  return element !== undefined && isField(element) ? element.spec : undefined;
}

/** Type annotation for a field. `owner` is the dotted name of its class. */
export function pythonType(source: ModuleSource, owner: string, key: string, spec: Spec): string {
  const type = bareType(source, owner, key, spec);
  const nullable = spec.nullableSince !== Infinity || spec.fallback === null;
  return nullable ? `Optional[${type}]` : type;
}

function bareType(source: ModuleSource, owner: string, key: string, spec: Spec): string {
  switch (spec.wire) {
    case "boolean":
      return "bool";
    case "float64":
      return "float";
    case "string":
      return "str";
    case "uuid":
      return "bytes";
    case "bytes":
      return source.helper("Buffer");
    case "struct":
      return `${owner}.${className(key, false)}`;
    case "array": {
      const plain = plainElementOf(spec);
      const element =
        plain === undefined
          ? `${owner}.${className(key, true)}`
          : pythonType(source, owner, key, plain);
      return `Sequence[${element}]`;
    }
    default:
      return "int";
  }
}

/** Default for the constructor parameter, also used when a version lacks the field. */
export function pythonDefault(source: ModuleSource, spec: Spec): string {
  const { fallback } = spec;
  if (fallback === null) return "None";
  switch (spec.wire) {
    case "boolean":
      return fallback === true ? "True" : "False";
    case "string":
      return JSON.stringify(fallback);
    case "uuid":
      return source.helper("ZERO_UUID");
    case "bytes":
      return 'b""';
    case "array":
      return "()";
    default:
      return `${fallback as number}`;
  }
}
