// Calls the REST API by operation id. Parameters, bodies and responses have the types that
// operations.ts generates from the OpenAPI document.

import { clusterName } from "../address/location.ts";
import type { Error as ErrorBody, Operations } from "./operations.ts";
import { operations } from "./operations.ts";

export type OperationId = keyof Operations;
/** Path and query parameters. `cluster_id` defaults to the cluster in the address. */
export type ParametersOf<Id extends OperationId> = Omit<
  Operations[Id]["parameters"],
  "cluster_id"
> & { readonly cluster_id?: string };
export type BodyOf<Id extends OperationId> = Operations[Id]["body"];
export type ResponseOf<Id extends OperationId> = Operations[Id]["response"];

const API_ROOT = new URL("..", document.baseURI).pathname.slice(0, -1);

/** The only error code that doesn't start with its HTTP status. */
const RETRIABLE_ERROR = 50_003;

export class ApiFailure extends Error {
  /** The HTTP status. 0: the server didn't respond. */
  readonly status: number;
  readonly errorCode: number;

  constructor(status: number, message: string, errorCode = status) {
    super(message);
    this.status = status;
    this.errorCode = errorCode;
  }

  /** True if the server or the cluster is unavailable, so a retry can succeed. */
  get isTemporary(): boolean {
    return this.status === 0 || this.status === 429 || this.status >= 502;
  }
}

/** Dispatches `unauthorized` when the server asks for a login. */
export const apiEvents = new EventTarget();

function targetOf(id: OperationId, parameters: object): { url: string; headers: Headers } {
  const values = new Map<string, unknown>(Object.entries(parameters));
  const unsendable = new URLSearchParams();
  const path = operations[id][1].replaceAll(/\{(\w+)\}/g, (_, name: string) => {
    const text = String((values.get(name) as string | undefined) ?? clusterName.value);
    values.delete(name);
    if (!/^\.{0,2}$/.test(text)) return encodeURIComponent(text.toWellFormed());
    // Browsers remove such a segment from the path, so a header carries it.
    unsendable.set(name, text);
    return "-";
  });
  const query = new URLSearchParams();
  for (const [name, value] of values) {
    if (value === undefined) continue;
    for (const each of [value].flat()) query.append(name, `${each as string | number}`);
  }
  return {
    url: API_ROOT + path + (query.size === 0 ? "" : `?${query}`),
    headers: new Headers(unsendable.size === 0 ? {} : { "gofka-path-parameters": `${unsendable}` }),
  };
}

/** Returns an operation's URL, for a download link. */
export function urlOf<Id extends OperationId>(id: Id, parameters: ParametersOf<Id>): string {
  return targetOf(id, parameters).url;
}

/** Returns the URL of a path below the API's root, such as `/v3/openapi.json`. */
export const apiUrl = (path: string): string => API_ROOT + path;

/** Converts an error that arrives within a stream. */
export function failureFrom({ error_code: code, message }: ErrorBody): ApiFailure {
  const status = code === RETRIABLE_ERROR ? 503 : Number(String(code).slice(0, 3));
  return new ApiFailure(status, message, code);
}

async function failureOf(response: Response): Promise<ApiFailure> {
  // A proxy's error page isn't JSON.
  const body = (await response.json().catch(() => null)) as Partial<ErrorBody> | null;
  const message = body?.message ?? `the server responded with status ${response.status}`;
  return new ApiFailure(response.status, message, body?.error_code);
}

/** Converts the errors of `fetch`, and of reading its body. */
export function asFailure(error: unknown): ApiFailure {
  if (error instanceof ApiFailure) return error;
  return (error as Error).name === "TimeoutError"
    ? new ApiFailure(504, "the cluster didn't respond in time")
    : new ApiFailure(0, "the console's server can't be reached");
}

/** Sends a request with a body that's already encoded. Rejects with an `ApiFailure`. */
export async function request<Id extends OperationId>(
  id: Id,
  parameters: ParametersOf<Id>,
  options: { body?: string | undefined; accept?: string; signal?: AbortSignal | undefined } = {},
): Promise<Response> {
  const { body = null, accept = "application/json", signal = null } = options;
  const { url, headers } = targetOf(id, parameters);
  headers.set("accept", accept);
  if (body !== null) headers.set("content-type", "application/json");
  const init = { method: operations[id][0], headers, body, signal, cache: "no-store" } as const;
  const response = await fetch(url, init).catch((error: unknown) => {
    throw asFailure(error);
  });
  if (response.ok) return response;
  if (response.status === 401 && operations[id][1].includes("{cluster_id}")) {
    apiEvents.dispatchEvent(new Event("unauthorized"));
  }
  throw await failureOf(response);
}

/** Calls an operation once. Screens read with `useQuery`, and write with `mutate`. */
export async function call<Id extends OperationId>(
  id: Id,
  parameters: ParametersOf<Id>,
  body?: BodyOf<Id>,
  signal?: AbortSignal,
): Promise<ResponseOf<Id>> {
  const encoded = body === undefined ? undefined : JSON.stringify(body);
  const response = await request(id, parameters, { body: encoded, signal });
  try {
    const text = await response.text();
    return (text === "" ? undefined : JSON.parse(text)) as ResponseOf<Id>;
  } catch (error) {
    throw asFailure(error);
  }
}
