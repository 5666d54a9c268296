// The language for declaring protocol messages. Each message is declared once, as data. On first
// use, each version is compiled into a straight-line decoder and encoder, so the hot path has no
// version checks or lookups (schema/compile.ts). TypeScript types are inferred from the same
// declaration.
//
//   export const HeartbeatRequest = message(
//     { name: "HeartbeatRequest", apiKey: 12, versions: [0, 4], flexibleFrom: 4 },
//     { groupId: string, generationId: int32, groupInstanceId: string.from(3).nullable().orElse(null) },
//   );
//   export type HeartbeatRequest = Infer<typeof HeartbeatRequest>;

import { assert } from "../base/assert.ts";
import { ZERO_UUID } from "../base/uuid.ts";
import type { AnyCodec } from "./schema/compile.ts";
import { compileShape } from "./schema/compile.ts";
import type { IntegerMode } from "./schema/target.ts";
import type { Reader, Writer } from "./wire.ts";

export type WireType =
  | "boolean"
  | "int8"
  | "int16"
  | "uint16"
  | "int32"
  | "uint32"
  | "int64"
  | "float64"
  | "uuid"
  | "string"
  | "bytes"
  | "struct"
  | "array";

/** The properties of one field. Version bounds are inclusive. */
export type Spec = {
  readonly wire: WireType;
  /** An array's element type (a shape or a plain field), or a struct's shape. */
  readonly element: Shape | AnyField | undefined;
  /** Default value, used if the version lacks the field or a draft omits it. */
  readonly fallback: unknown;
  readonly since: number;
  readonly last: number;
  readonly nullableSince: number;
  /** Tag number, or -1 for an untagged field. */
  readonly tag: number;
  /** If true, the field is silently dropped in versions that lack it. */
  readonly ignorable: boolean;
  /** If true, a draft may omit the field, and the fallback is written. */
  readonly optional: boolean;
  /** int64 only: always a bigint, because all 64 bits matter. */
  readonly exact: boolean;
  /** int64 only: a bigint if a number would lose precision. */
  readonly mayBeWide: boolean;
  /** Strings and bytes only: keeps the non-compact length in flexible versions. */
  readonly inflexible: boolean;
  /** Bytes only: they hold record batches. */
  readonly batches: boolean;
};

/** `T` is the decoded type, `D` the type to encode, and `O` whether a draft may omit the field. */
export type Field<T, D = T, O extends boolean = boolean> = {
  readonly spec: Spec;
  readonly decoded?: T;
  readonly draft?: D;
  readonly optional?: O;
  /** First version that has the field. */
  from(version: number): Field<T, D, true>;
  /** Last version that has the field. */
  upTo(version: number): Field<T, D, true>;
  nullable(since?: number): Field<T | null, D | null, O>;
  orElse<U extends T>(fallback: U): Field<T, D, true>;
  tagged(tag: number): Field<T, D, true>;
  ignorable(): Field<T, D, O>;
  inflexible(): Field<T, D, O>;
};

// The schema compiler is the only place where types are erased.
// eslint-disable-next-line typescript/no-explicit-any
export type AnyField = Field<any, any, any>;
export type Shape = { readonly [name: string]: AnyField };

type DecodedOf<F> = F extends Field<infer T, infer _D, infer _O> ? T : never;
type DraftOf<F> = F extends Field<infer _T, infer D, infer _O> ? D : never;
type OptionalKeys<S> = {
  [K in keyof S]: S[K] extends Field<infer _T, infer _D, infer O>
    ? true extends O
      ? K
      : never
    : never;
}[keyof S];

/** A tagged field that this release doesn't know. It's preserved and written back. */
export type UnknownTag = { readonly tag: number; readonly bytes: Uint8Array };
type WithUnknownTags = { readonly unknownTags?: readonly UnknownTag[] };

export type InferShape<S extends Shape> = {
  readonly [K in keyof S]: DecodedOf<S[K]>;
} & WithUnknownTags;
export type DraftShape<S extends Shape> = {
  readonly [K in Exclude<keyof S, OptionalKeys<S>>]: DraftOf<S[K]>;
} & { readonly [K in OptionalKeys<S>]?: DraftOf<S[K]> } & WithUnknownTags;

/** Each method returns a new field. All declarations together create a few thousand. */
class FieldSteps {
  readonly spec: Spec;
  constructor(spec: Spec) {
    this.spec = spec;
  }
  private but(patch: Partial<Spec>): AnyField {
    return new FieldSteps({ ...this.spec, ...patch });
  }
  from(since: number): AnyField {
    return this.but({ since, optional: true });
  }
  upTo(last: number): AnyField {
    return this.but({ last, optional: true });
  }
  nullable(nullableSince = 0): AnyField {
    return this.but({ nullableSince });
  }
  orElse(fallback: unknown): AnyField {
    return this.but({ fallback, optional: true });
  }
  tagged(tag: number): AnyField {
    return this.but({ tag, optional: true });
  }
  ignorable(): AnyField {
    return this.but({ ignorable: true });
  }
  inflexible(): AnyField {
    return this.but({ inflexible: true });
  }
}

function field<T, D, O extends boolean>(spec: Spec): Field<T, D, O> {
  return new FieldSteps(spec) as Field<T, D, O>;
}

function plain<T>(wire: WireType, fallback: T, patch: Partial<Spec> = {}): Field<T, T, false> {
  return field({
    wire,
    element: undefined,
    fallback,
    since: 0,
    last: Infinity,
    nullableSince: Infinity,
    tag: -1,
    ignorable: false,
    optional: false,
    exact: false,
    mayBeWide: false,
    inflexible: false,
    batches: false,
    ...patch,
  });
}

export const boolean = plain<boolean>("boolean", false);
export const int8 = plain<number>("int8", 0);
export const int16 = plain<number>("int16", 0);
export const uint16 = plain<number>("uint16", 0);
export const int32 = plain<number>("int32", 0);
export const uint32 = plain<number>("uint32", 0);
/** Decodes to a number. Decoding fails for values beyond 2^53. */
export const int64 = plain<number>("int64", 0);
/** Decodes to a bigint, for values that may use all 64 bits. */
export const exactInt64 = plain<bigint>("int64", 0n, { exact: true });
/**
 * Decodes to a number if that is exact, otherwise to a bigint. Used for timestamps, which clients
 * can set to any value.
 */
export const wideInt64 = plain<number | bigint>("int64", 0, { mayBeWide: true });
export const float64 = plain<number>("float64", 0);
export const uuid = plain<string>("uuid", ZERO_UUID);
export const string = plain<string>("string", "");
/** Decodes to a view into the frame, without copying. */
export const bytes = plain<Uint8Array>("bytes", new Uint8Array(0));
/** Record batches. Encoded like `bytes`, but marked so that tools can display them. */
export const records = plain<Uint8Array>("bytes", new Uint8Array(0), { batches: true });

export function arrayOf<S extends Shape>(
  element: S,
): Field<readonly InferShape<S>[], readonly DraftShape<S>[], false>;
export function arrayOf<T, D, O extends boolean>(
  element: Field<T, D, O>,
): Field<readonly T[], readonly D[], false>;
export function arrayOf(element: Shape | AnyField): AnyField {
  return plain<readonly unknown[]>("array", Object.freeze([]), { element });
}

/** A nested struct. In versions that lack it, each of its fields has its fallback. */
export function struct<S extends Shape>(element: S): Field<InferShape<S>, DraftShape<S>, false> {
  return field({ ...plain("struct", null).spec, element, fallback: fallbackOf(element) });
}

function fallbackOf(shape: Shape): unknown {
  return Object.freeze(
    Object.fromEntries(Object.entries(shape).map(([name, { spec }]) => [name, spec.fallback])),
  );
}

export type Codec<T, D = T> = {
  decode(reader: Reader): T;
  /** Like `decode`, but throws if any bytes are left over. */
  decodeWhole(reader: Reader): T;
  encode(writer: Writer, value: D): void;
};

export type MessageHead = {
  readonly name: string;
  /** -1 for declarations without an API key, such as headers. */
  readonly apiKey: number;
  readonly versions: readonly [min: number, max: number];
  /** First flexible version (KIP-482), or `Infinity` if there isn't one. */
  readonly flexibleFrom: number;
};

export type Message<S extends Shape> = MessageHead & {
  readonly shape: S;
  /** Returns the codec for a version. The caller must check that the version exists. */
  at(version: number): Codec<InferShape<S>, DraftShape<S>>;
  /** Like `at`, but every int64 is a bigint. For tools that must not lose precision. */
  exactly(version: number): Codec<Record<string, unknown>, Record<string, unknown>>;
};

/** The decoded type of a message or shape. */
export type Infer<M> =
  M extends Message<infer S> ? InferShape<S> : M extends Shape ? InferShape<M> : never;
/** The type that a message's encoder accepts. */
export type Draft<M> =
  M extends Message<infer S> ? DraftShape<S> : M extends Shape ? DraftShape<M> : never;

export function message<const S extends Shape>(head: MessageHead, shape: S): Message<S> {
  const [min, max] = head.versions;
  const codecs: Record<IntegerMode, (AnyCodec | undefined)[]> = { number: [], bigint: [] };
  const codec = (version: number, mode: IntegerMode): AnyCodec => {
    const kept = codecs[mode][version];
    if (kept !== undefined) return kept;
    const known = Number.isInteger(version) && min <= version && version <= max;
    assert(known, `${head.name} has versions ${min} to ${max}, not ${version}`);
    const flexible = version >= head.flexibleFrom;
    const made = compileShape(shape, { version, flexible, mode, name: head.name });
    codecs[mode][version] = made;
    return made;
  };
  return {
    ...head,
    shape,
    at: (version) => codec(version, "number") as Codec<InferShape<S>, DraftShape<S>>,
    exactly: (version) =>
      codec(version, "bigint") as Codec<Record<string, unknown>, Record<string, unknown>>,
  };
}
