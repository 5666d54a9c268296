// Maps code to the stages that a batch passes through. A frame that matches no rule is charged to
// its caller's stage.

export const stages = [
  "socket read",
  "frame",
  "decode",
  "validate",
  "hop",
  "write",
  "read",
  "sync",
  "log keeping",
  "encode",
  "socket write",
  "actors",
  "collector",
  "other",
] as const;

export type Stage = (typeof stages)[number];
/** A stage, or time that isn't the node's own work: idling and profiler overhead. */
export type Place = Stage | "idle" | "probe";

export type Frame = { readonly url: string; readonly functionName: string };

/** A frame matches if it has the function name and is in one of the locations, where given. */
type Rule = {
  readonly place: Place;
  /** Our own files, relative to the repository root. A trailing slash means a whole folder. */
  readonly paths?: readonly string[];
  /** Code outside the repository: Node.js, packages and compiled codecs. */
  readonly url?: RegExp;
  readonly name?: RegExp;
};

const tcp = ["protocol/src/adapters/tcp.ts"];
const disk = ["src/storage/real-disk/", "src/storage/disk-steps.ts"];
const messageCodec = [
  "protocol/src/kafka/schema/",
  "protocol/src/kafka/schema.ts",
  "protocol/src/kafka/frame.ts",
  "protocol/src/kafka/headers.ts",
];

/** The first matching rule wins. */
const rules: readonly Rule[] = [
  { place: "idle", name: /^\(idle\)$/ },
  { place: "collector", name: /^\(garbage collector\)$/ },
  // libuv polls and reads outside of JavaScript.
  { place: "socket read", name: /^\(program\)$/ },
  { place: "probe", url: /^node:inspector/, paths: ["bench/stages/"] },
  { place: "write", name: /^writeSync$/, url: /^node:fs/ },
  { place: "read", name: /^readSync$/, url: /^node:fs/ },
  { place: "sync", name: /^(fdatasync|fsync)/, url: /^node:fs/ },
  { place: "socket write", name: /^(writeGeneric|writevGeneric|handleWriteReq|onWriteComplete)$/ },
  { place: "socket write", url: /^node:internal\/streams\/writable/ },
  { place: "socket write", paths: tcp, name: /^(write|afterWrite)$/ },
  { place: "socket read", name: /^onStreamRead$/ },
  { place: "socket read", url: /^node:internal\/streams\/(readable|add-abort)/, paths: tcp },
  {
    place: "frame",
    paths: [
      "src/actors/front-door/connection/frame-splitter.ts",
      "src/actors/front-door/connection/admission.ts",
      "protocol/src/base/buffer-pool.ts",
    ],
  },
  { place: "decode", url: /^gofka\/\w*Request/ },
  { place: "encode", url: /^gofka\/\w*Response/ },
  {
    place: "decode",
    paths: [...messageCodec, "protocol/src/kafka/wire/reader.ts"],
    name: /^(decode|read|skip)/,
  },
  { place: "encode", paths: messageCodec, name: /^(encode|measure|write)/ },
  { place: "encode", paths: ["protocol/src/kafka/wire/writer.ts"] },
  {
    place: "validate",
    paths: [
      "protocol/src/codec/",
      "protocol/src/base/crc32c.ts",
      "protocol/src/kafka/record-batch/",
      "protocol/src/kafka/record-batch.ts",
      "src/actors/partition/check-batch.ts",
    ],
  },
  {
    place: "hop",
    url: /msgpackr|^node:internal\/worker/,
    paths: ["src/runtime/envelope.ts", "src/runtime/threads/links.ts"],
  },
  { place: "write", paths: disk, name: /write|append/i },
  { place: "read", paths: disk, name: /read/i },
  { place: "sync", paths: disk, name: /sync/i },
  { place: "sync", paths: ["src/storage/log/sync.ts", "src/actors/durability/"] },
  { place: "log keeping", paths: ["src/storage/"] },
  {
    place: "actors",
    paths: [
      "src/actors/",
      "src/runtime/",
      "src/metadata/",
      "src/node/",
      "src/base/",
      "protocol/src/base/",
    ],
  },
];

/** Every path that a rule names. A test checks that they exist. */
export const rulePaths: readonly string[] = rules.flatMap(({ paths }) => paths ?? []);

function matches({ paths, url, name }: Rule, frame: Frame): boolean {
  if (name !== undefined && !name.test(frame.functionName)) return false;
  if (paths === undefined && url === undefined) return true;
  if (url?.test(frame.url) === true) return true;
  return paths?.some((path) => frame.url.includes(`/${path}`)) === true;
}

export function placeOf(frame: Frame): Place | undefined {
  return rules.find((rule) => matches(rule, frame))?.place;
}
