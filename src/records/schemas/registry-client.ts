// Requests to a schema registry with Confluent's API. Errors never include the URL, which may hold
// a password.

import { HttpService } from "../http-service.ts";
import { RecordsError } from "../records-error.ts";
import type { SchemaType } from "./wire-format.ts";

export type Reference = {
  readonly name: string;
  readonly subject: string;
  readonly version: number;
};

export type RegisteredSchema = {
  readonly type: SchemaType;
  readonly text: string;
  readonly references: readonly Reference[];
  /** NaN in the response for an id, like `version`. */
  readonly id: number;
  readonly version: number;
};

const RESPONSE_BYTES_MAX = 2 * 1024 * 1024;
const types = new Map<unknown, SchemaType>([
  ["AVRO", "AVRO"],
  ["PROTOBUF", "PROTOBUF"],
  ["JSON", "JSONSCHEMA"],
]);

export class RegistryClient {
  readonly #service: HttpService;

  constructor(address: string) {
    const url = URL.parse(address);
    if (url === null || !/^https?:$/.test(url.protocol)) {
      throw new RecordsError("invalid", "the schema registry's URL must start with http(s)://");
    }
    const accept = "application/vnd.schemaregistry.v1+json, application/json";
    this.#service = new HttpService(url, { accept, bytesMax: RESPONSE_BYTES_MAX });
  }

  async byId(id: number, signal: AbortSignal): Promise<RegisteredSchema> {
    return await this.#get(`/schemas/ids/${id}`, `schema ${id}`, signal);
  }

  async bySubject(
    subject: string,
    version: number | "latest",
    signal: AbortSignal,
  ): Promise<RegisteredSchema> {
    const about = `version ${version} of subject ${JSON.stringify(subject)}`;
    // In a URL, these two names would select another path.
    if (subject === "." || subject === "..") throw missing(about);
    const path = `/subjects/${encodeURIComponent(subject.toWellFormed())}/versions/${version}`;
    return await this.#get(path, about, signal);
  }

  async #get(path: string, about: string, signal: AbortSignal): Promise<RegisteredSchema> {
    const { status, text } = await this.#service
      .send("GET", path, signal)
      .catch((error: unknown) => {
        if (signal.aborted) throw unavailable("didn't respond in time");
        const code = (error as { cause?: { code?: string } }).cause?.code ?? "network error";
        throw unavailable(`can't be reached (${code})`);
      });
    // Access can be granted per subject, so other schemas may still be readable.
    if (status === 403) throw new RecordsError("invalid", `the registry denies access to ${about}`);
    if (status === 404 || status === 422) throw missing(about);
    if (status === 401) throw unavailable("rejected the user name or password in its URL");
    if (status !== 200) throw unavailable(`responded with status ${status}`);
    if (text === null) throw new RecordsError("invalid", `${about} is too large`);
    return schemaIn(text);
  }
}

function schemaIn(body: string): RegisteredSchema {
  try {
    const { schema, schemaType, references, id, version } = JSON.parse(body);
    const type = types.get(schemaType ?? "AVRO");
    const listed = ((references ?? []) as readonly Record<string, unknown>[]).map((each) => ({
      name: String(each["name"]),
      subject: String(each["subject"]),
      version: Number(each["version"]),
    }));
    if (typeof schema === "string" && type !== undefined) {
      return { type, text: schema, references: listed, id: Number(id), version: Number(version) };
    }
  } catch {
    // Reported below.
  }
  throw unavailable("sent a response that isn't a schema");
}

function missing(about: string): RecordsError {
  return new RecordsError("invalid", `the schema registry doesn't have ${about}`);
}

function unavailable(what: string): RecordsError {
  return new RecordsError("unavailable", `the schema registry ${what}`);
}
