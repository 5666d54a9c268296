// Caches the schemas of one registry as codecs. Failures are cached briefly too, so a registry that
// is down delays one record instead of every record.

import { errorText } from "../../../protocol/src/base/error-text.ts";
import { monotonicMs } from "../../../protocol/src/base/timers.ts";
import { RecordsError } from "../records-error.ts";
import type { RegisteredSchema } from "./registry-client.ts";
import { RegistryClient } from "./registry-client.ts";
import type { Codec, SchemaSource, SchemaType } from "./wire-format.ts";
import { withSchemaId } from "./wire-format.ts";

export type SchemaChoice = {
  /** Takes precedence over `subject`. */
  readonly id?: number | undefined;
  readonly subject?: string | undefined;
  /** Default: the latest. */
  readonly version?: number | undefined;
  /** Protobuf message. Default: the first in the schema. */
  readonly messageName?: string | undefined;
};

export type Encoded = {
  readonly bytes: Buffer;
  readonly id: number;
  readonly subject: string | null;
  readonly version: number | null;
  readonly type: SchemaType;
};

export type RegistryOptions = {
  /** Time for one schema and its references. Default: 3,000. */
  readonly timeoutMs?: number;
  /** Time for which a failure or a subject's version is cached. Default: 10,000. */
  readonly retryMs?: number;
};

type Entry = { readonly result: Codec | RecordsError; readonly untilMs: number; size: number };
type Version = { readonly found: Promise<RegisteredSchema>; readonly untilMs: number };

/** Total length of the cached schemas. Each entry adds `ENTRY_OVERHEAD`. */
const CACHE_SIZE_MAX = 8 * 1024 * 1024;
const ENTRY_OVERHEAD = 4 * 1024;
const VERSIONS_MAX = 100;
const REFERENCES_MAX = 100;
/** Binary data can look like a new schema id in every record. Lookups pause after this many. */
const MISSES_MAX = 50;

export class SchemaRegistry {
  readonly #client: RegistryClient;
  readonly #timeoutMs: number;
  readonly #retryMs: number;
  readonly #entries = new Map<number, Entry>();
  readonly #loading = new Map<number, Promise<void>>();
  readonly #versions = new Map<string, Version>();
  #size = 0;
  /** Failed lookups since `untilMs` was set, and the last failure. */
  #failures: { count: number; last: RecordsError; untilMs: number } | undefined;

  /** Throws a `RecordsError` for an invalid URL. */
  constructor(url: string, { timeoutMs = 3_000, retryMs = 10_000 }: RegistryOptions = {}) {
    this.#client = new RegistryClient(url);
    this.#timeoutMs = timeoutMs;
    this.#retryMs = retryMs;
  }

  /** Returns a promise if the schema must be fetched before `codecOf` is called. Never rejects. */
  prepare(id: number): Promise<void> | undefined {
    const untilMs = this.#entries.get(id)?.untilMs ?? 0;
    if (untilMs === Infinity || untilMs > monotonicMs()) return undefined;
    const failures = this.#failures;
    const isPaused = failures !== undefined && failures.count >= MISSES_MAX;
    return isPaused && failures.untilMs > monotonicMs() ? undefined : this.#loaded(id);
  }

  /** Returns the codec, or the reason that there's no codec. */
  codecOf(id: number): Codec | string {
    const result = this.#entries.get(id)?.result;
    if (result !== undefined) return result instanceof RecordsError ? result.message : result;
    const last = this.#failures?.last;
    if (last?.kind === "unavailable") return last.message;
    return `schema ${id} wasn't looked up, because many other ids were unknown`;
  }

  /** Encodes JSON text in Confluent's wire format. Rejects with a `RecordsError`. */
  async encode(choice: SchemaChoice, json: string): Promise<Encoded> {
    const subject = choice.id === undefined ? choice.subject : undefined;
    const found = subject === undefined ? undefined : await this.#version(subject, choice.version);
    const id = choice.id ?? found?.id;
    if (id === undefined) throw new RecordsError("invalid", "a schema needs an id or a subject");
    if ((this.#entries.get(id)?.untilMs ?? 0) <= monotonicMs()) await this.#loaded(id);
    const codec = this.#entries.get(id)?.result ?? new RecordsError("unavailable", "try again");
    if (codec instanceof RecordsError) throw codec;
    try {
      const bytes = withSchemaId(id, codec.encode(json, choice.messageName));
      const version = found?.version ?? null;
      return { bytes, id, subject: subject ?? null, version, type: codec.type };
    } catch (error) {
      const message = `the data doesn't fit schema ${id}: ${errorText(error)}`;
      throw new RecordsError("invalid", message.slice(0, 1_000));
    }
  }

  #version(subject: string, version: number | "latest" = "latest"): Promise<RegisteredSchema> {
    const key = `${version} ${subject}`;
    const known = this.#versions.get(key);
    if (known !== undefined && known.untilMs > monotonicMs()) return known.found;
    if (this.#versions.size >= VERSIONS_MAX) this.#versions.clear();
    const found = this.#client.bySubject(subject, version, AbortSignal.timeout(this.#timeoutMs));
    this.#versions.set(key, { found, untilMs: monotonicMs() + this.#retryMs });
    return found;
  }

  #loaded(id: number): Promise<void> {
    if (!this.#loading.has(id)) {
      const loading = this.#load(id).finally(() => this.#loading.delete(id));
      this.#loading.set(id, loading);
    }
    return this.#loading.get(id)!;
  }

  async #load(id: number): Promise<void> {
    try {
      const signal = AbortSignal.timeout(this.#timeoutMs);
      const schema = await this.#client.byId(id, signal);
      const sources = [...(await this.#referencesOf(schema, signal)), { ...schema, name: "" }];
      const size = sources.reduce((sum, { text }) => sum + text.length, ENTRY_OVERHEAD);
      if (size > CACHE_SIZE_MAX / 2) throw new Error("it's too large");
      this.#keep(id, { result: await codecFor(schema.type, sources), untilMs: Infinity, size });
    } catch (error) {
      const message = `schema ${id} can't be used: ${errorText(error)}`.slice(0, 300);
      const last = error instanceof RecordsError ? error : new RecordsError("invalid", message);
      const untilMs = monotonicMs() + this.#retryMs;
      this.#keep(id, { result: last, untilMs, size: ENTRY_OVERHEAD });
      const before = (this.#failures?.untilMs ?? 0) > monotonicMs() ? this.#failures : undefined;
      const count = last.kind === "unavailable" ? MISSES_MAX : (before?.count ?? 0) + 1;
      this.#failures = { count, last, untilMs: before?.untilMs ?? untilMs };
    }
  }

  /** Returns each reference after those that it depends on. */
  async #referencesOf(
    { type, references }: RegisteredSchema,
    signal: AbortSignal,
    seen = new Set<string>(),
  ): Promise<SchemaSource[]> {
    const sources: SchemaSource[] = [];
    for (const { name, subject, version } of type === "JSONSCHEMA" ? [] : references) {
      if (seen.has(name)) continue;
      if (seen.add(name).size > REFERENCES_MAX) throw new Error("it has too many references");
      const schema = await this.#client.bySubject(subject, version, signal);
      sources.push(...(await this.#referencesOf(schema, signal, seen)), { ...schema, name });
    }
    return sources;
  }

  /** Evicts the oldest entries when the cache is full. */
  #keep(id: number, entry: Entry): void {
    this.#size += entry.size - (this.#entries.get(id)?.size ?? 0);
    this.#entries.delete(id);
    for (const [oldId, { size }] of this.#entries) {
      if (this.#size <= CACHE_SIZE_MAX) break;
      this.#entries.delete(oldId);
      this.#size -= size;
    }
    this.#entries.set(id, entry);
  }
}

const utf8 = new TextDecoder("utf-8", { fatal: true });

function checkedJson(text: string): string {
  JSON.parse(text);
  return text;
}

/** Values aren't validated against the schema, whose patterns could take exponential time. */
const jsonCodec: Codec = {
  type: "JSONSCHEMA",
  decode: (bytes) => checkedJson(utf8.decode(bytes)),
  encode: (json) => Buffer.from(checkedJson(json)),
};

/** The schema itself is the last source. */
async function codecFor(type: SchemaType, sources: readonly SchemaSource[]): Promise<Codec> {
  if (type === "AVRO") return (await import("./avro.ts")).avroCodec(sources);
  if (type === "PROTOBUF") return (await import("./protobuf.ts")).protobufCodec(sources);
  return jsonCodec;
}
