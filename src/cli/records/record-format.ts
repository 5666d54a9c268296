// ---------------------------------------------------------------- format strings

import { notUnderstood } from "../frame/exit-codes.ts";
import { unescaped } from "./escapes.ts";
import type { ShownRecord } from "./json-record.ts";

export const formatLetters: Readonly<Record<string, string>> = {
  "%s": "value",
  "%S": "its size in bytes, -1 where it is null",
  "%R": "the same as 4 bytes",
  "%k": "key",
  "%K": "its size in bytes, -1 where it is null",
  "%h": "headers, as name=value, with commas between them",
  "%t": "topic",
  "%p": "partition",
  "%o": "offset",
  "%T": "timestamp in milliseconds",
  "%%": "a percent sign",
};

type Part = (record: ShownRecord) => Uint8Array | string;

const nothing = new Uint8Array(0);

const parts: Readonly<Record<string, Part>> = {
  s: ({ value }) => value ?? nothing,
  S: ({ value }) => String(value?.length ?? -1),
  R: ({ value }) => {
    const size = Buffer.alloc(4);
    size.writeInt32BE(value?.length ?? -1);
    return size;
  },
  k: ({ key }) => key ?? nothing,
  K: ({ key }) => String(key?.length ?? -1),
  h: ({ headers }) =>
    Buffer.concat(
      headers.flatMap(({ key, value }, at) => [
        Buffer.from(`${at === 0 ? "" : ","}${key}=`),
        value ?? Buffer.from("NULL"),
      ]),
    ),
  t: ({ topic }) => topic,
  p: ({ partition }) => String(partition),
  o: ({ offset }) => String(offset),
  T: ({ timestampMs }) => String(timestampMs),
  "%": () => "%",
};

export function compileFormat(text: string): (record: ShownRecord) => Uint8Array {
  const compiled: Part[] = [];
  for (const [piece, letter] of text.matchAll(/%(.?)|(?:\\.?|[^%\\])+/gsu)) {
    if (letter !== undefined) {
      const part = Object.hasOwn(parts, letter) ? parts[letter] : undefined;
      if (part === undefined) {
        const letters = Object.keys(formatLetters).join(" ");
        throw notUnderstood(`%${letter} means nothing in a format; there are ${letters}`);
      }
      compiled.push(part);
    } else {
      const fixed = unescaped(piece);
      compiled.push(() => fixed);
    }
  }
  return (record) =>
    Buffer.concat(
      compiled.map((part) => {
        const piece = part(record);
        return typeof piece === "string" ? Buffer.from(piece) : piece;
      }),
    );
}
