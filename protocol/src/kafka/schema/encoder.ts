// Generates encoder source. Consecutive fixed-size fields reserve their space together. Tagged
// fields with their default value are omitted (KIP-482). A field that the version lacks may be set
// only if it's ignorable.

import type { AnyField, Shape, Spec } from "../schema.ts";
import type { Generator } from "./generator.ts";
import { capitalized, fieldsOf, presence } from "./generator.ts";
import { fixedBytesOf, isBigInt, isField, isHere, isNullable } from "./target.ts";

/** Generates the function that writes `shape`, along with its helpers, and returns its name. */
export function addWriter(g: Generator, shape: Shape, stem: string): string {
  const name = g.name(`write${capitalized(stem)}`);
  const lines: string[] = [];
  let run: FixedField[] = [];
  const endRun = (): void => {
    if (run.length > 0) lines.push(...writeRun(g, run));
    run = [];
  };
  for (const [key, spec] of fieldsOf(shape)) {
    if (!isHere(spec, g.target)) {
      if (!spec.ignorable) lines.push(...g.mark(key), ...refuseSet(g, key, spec));
      continue;
    }
    if (spec.tag >= 0) continue;
    const value = g.name("f");
    lines.push(...g.mark(key), ...takeValue(g, key, spec, value));
    const size = fixedBytesOf(spec);
    if (size !== undefined) {
      run.push({ spec, value, size });
      if (g.traced) endRun();
    } else {
      endRun();
      lines.push(...writeValue(g, spec, value, key));
    }
  }
  endRun();
  lines.push(...(g.target.flexible ? writeTags(g, shape) : refuseTags(g)));
  g.functions.push(`function ${name}(w, o${g.passPath("p")}) {\n${lines.join("\n")}\n}`);
  return name;
}

type FixedField = { readonly spec: Spec; readonly value: string; readonly size: number };

function refuseSet(g: Generator, key: string, spec: Spec): string[] {
  const value = g.name("f");
  return [
    `const ${value} = o.${key};`,
    `if (${value} !== undefined && ${differs(g, spec, value)}) refuseSet(${g.target.version});`,
  ];
}

function refuseTags(g: Generator): string[] {
  const { version } = g.target;
  return [
    ...g.mark("unknownTags"),
    `if (o.unknownTags !== undefined && o.unknownTags.length > 0) refuseSet(${version});`,
  ];
}

/** Reads the field from the draft, using the fallback if an optional field is omitted. */
function takeValue(g: Generator, key: string, spec: Spec, value: string): string[] {
  if (spec.optional) {
    return [
      `let ${value} = o.${key};`,
      `if (${value} === undefined) ${value} = ${g.fallback(spec)};`,
    ];
  }
  const check = g.traced ? [`if (${value} === undefined) refuseMissing();`] : [];
  return [`const ${value} = o.${key};`, ...check];
}

function writeRun(g: Generator, run: readonly FixedField[]): string[] {
  const a = g.name("a");
  const v = g.name("v");
  const total = run.reduce((sum, { size }) => sum + size, 0);
  const lines = [`const ${a} = w.room(${total}), ${v} = w.view;`];
  let offset = 0;
  for (const { spec, value, size } of run) {
    lines.push(setFixed(g, spec, { v, at: offset === 0 ? a : `${a} + ${offset}`, value }));
    offset += size;
  }
  return lines;
}

/** Returns a statement that validates a fixed-size value and writes it at `at` in the view `v`. */
function setFixed(
  g: Generator,
  spec: Spec,
  { v, at, value }: { v: string; at: string; value: string },
): string {
  switch (spec.wire) {
    case "boolean":
      return `${v}.setUint8(${at}, checkBoolean(${value}));`;
    case "uuid":
      return `setUuid(w.buffer, ${at}, ${value});`;
    case "int64":
      return `${int64Setter(spec, g)}(${v}, ${at}, ${value});`;
    default: {
      const type = capitalized(spec.wire);
      return `${v}.set${type}(${at}, check${type}(${value}));`;
    }
  }
}

function int64Setter(spec: Spec, g: Generator): string {
  if (isBigInt(spec, g.target)) return "setInt64Exact";
  return spec.mayBeWide ? "setWideInt64" : "setInt64";
}

function writeValue(g: Generator, spec: Spec, value: string, key: string): string[] {
  switch (spec.wire) {
    case "string":
    case "bytes":
      return [`w.${g.method(spec)}(${value});`];
    case "struct": {
      const writer = addWriter(g, spec.element as Shape, key);
      const write = `${writer}(w, ${value}${g.passPath(`p + "${key}."`)});`;
      if (!isNullable(spec, g.target)) return [write];
      return [`w.${presence(spec)}(${value} !== null);`, `if (${value} !== null) ${write}`];
    }
    case "array":
      return writeArray(g, spec, value, key);
    default:
      return writeRun(g, [{ spec, value, size: fixedBytesOf(spec) ?? 0 }]);
  }
}

function writeArray(g: Generator, spec: Spec, value: string, key: string): string[] {
  const element = spec.element as Shape | AnyField;
  const count = g.target.flexible ? "compactCount" : "count";
  const all = [`w.${count}(${value}.length);`];
  const loop = `for (let i = 0; i < ${value}.length; i++)`;
  if (!isField(element)) {
    const writer = addWriter(g, element, key);
    const path = g.passPath(`p + "${key}[" + i + "]."`);
    all.push(`${loop} ${writer}(w, ${value}[i]${path});`);
  } else if (fixedBytesOf(element.spec) !== undefined && !g.traced) {
    all.push(...writeFixed(g, element.spec, value));
  } else {
    const marked = g.traced ? [`t.path = p + "${key}[" + i + "]";`] : [];
    const e = g.name("e");
    const write = writeValue(g, element.spec, e, key);
    all.push(`${loop} {`, ...marked, `const ${e} = ${value}[i];`, ...write, "}");
  }
  if (!isNullable(spec, g.target)) return all;
  return [`if (${value} === null) w.${count}(-1);`, "else {", ...all, "}"];
}

/** Writes an array of fixed-size elements, reserving the space once. */
function writeFixed(g: Generator, spec: Spec, values: string): string[] {
  const size = fixedBytesOf(spec)!;
  const [a, v] = [g.name("a"), g.name("v")];
  const set = setFixed(g, spec, { v, at: a, value: `${values}[i]` });
  return [
    `let ${a} = w.room(${values}.length * ${size});`,
    `const ${v} = w.view;`,
    `for (let i = 0; i < ${values}.length; i++, ${a} += ${size}) ${set}`,
  ];
}

/** Returns an expression that is true if a defined value differs from the fallback. */
function differs(g: Generator, spec: Spec, value: string): string {
  if (spec.fallback === null) return `${value} !== null`;
  switch (spec.wire) {
    case "array":
    case "bytes":
      return `(${value} === null || ${value}.length !== 0)`;
    case "struct": {
      const fallback = g.fallback(spec);
      const name = addDiffers(g, spec.element as Shape);
      return `(${value} !== ${fallback} && (${value} === null || ${name}(${value})))`;
    }
    default:
      return `${value} !== ${g.fallback(spec)}`;
  }
}

/** Generates a function that tests whether any field of a struct differs from its fallback. */
function addDiffers(g: Generator, shape: Shape): string {
  const name = g.name("differs");
  const tests = fieldsOf(shape).map(
    ([key, spec]) => `o.${key} !== undefined && ${differs(g, spec, `o.${key}`)}`,
  );
  tests.push("o.unknownTags !== undefined && o.unknownTags.length > 0");
  g.functions.push(`function ${name}(o) {\nreturn ${tests.join("\n|| ")};\n}`);
  return name;
}

/** Writes the tagged fields, including preserved unknown ones, in ascending tag order. */
function writeTags(g: Generator, shape: Shape): string[] {
  const tagged = fieldsOf(shape)
    .filter(([, spec]) => spec.tag >= 0 && isHere(spec, g.target))
    .sort(([, a], [, b]) => a.tag - b.tag)
    .map(([key, spec]) => ({ key, spec, value: g.name("f"), set: g.name("s") }));
  const lines = [
    ...g.mark("unknownTags"),
    "const u = o.unknownTags === undefined ? undefined : inOrder(o.unknownTags);",
    ...tagged.flatMap(({ key, spec, value, set }) => [
      ...g.mark(key),
      `const ${value} = o.${key};`,
      `const ${set} = ${value} !== undefined && ${differs(g, spec, value)};`,
    ]),
    `w.uvarint(${["(u === undefined ? 0 : u.length)", ...tagged.map((t) => `(${t.set} ? 1 : 0)`)].join(" + ")});`,
  ];
  if (tagged.length > 0) lines.push("let k = 0;");
  for (const { key, spec, value, set } of tagged) {
    const size = g.name("z");
    lines.push(
      `if (${set}) {`,
      ...g.mark(key),
      `if (u !== undefined) k = writeUnknown(w, u, k, ${spec.tag});`,
      `w.uvarint(${spec.tag});`,
      `const ${size} = w.beginSized();`,
      ...writeValue(g, spec, value, key),
      `w.endSized(${size});`,
      "}",
    );
  }
  const from = tagged.length > 0 ? "k" : "0";
  lines.push(`if (u !== undefined) writeUnknown(w, u, ${from}, Infinity);`);
  return lines;
}
