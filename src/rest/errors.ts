// Error responses. They have the shape of Confluent's REST Proxy: a numeric code and a message.

import Type from "typebox";
import type { Static } from "typebox";
import { ClientError } from "../../clients/node/src/index.ts";
import { RecordsError } from "../records/records-error.ts";

export const ErrorBody = Type.Object(
  {
    error_code: Type.Integer({
      description: "The HTTP status, or the status and two more digits.",
    }),
    message: Type.String(),
  },
  { title: "Error" },
);

export class ApiError extends Error {
  readonly status: number;
  readonly errorCode: number;

  constructor(status: number, message: string, errorCode = status) {
    super(message);
    this.status = status;
    this.errorCode = errorCode;
  }

  get body(): Static<typeof ErrorBody> {
    return { error_code: this.errorCode, message: this.message };
  }
}

/** HTTP status and error code by the client's error code. The first match applies. */
const statuses: readonly (readonly [code: RegExp, status: number, errorCode?: number])[] = [
  [/^SASL_AUTHENTICATION_FAILED$/, 401, 40101],
  [/_AUTHORIZATION_FAILED$/, 403, 40301],
  [/^UNKNOWN_TOPIC_/, 404, 40403],
  [/_NOT_FOUND$/, 404],
  [/^(?:MESSAGE|RECORD_LIST)_TOO_LARGE$/, 413],
  [/^(?:THROTTLING_QUOTA_EXCEEDED|BUFFER_FULL)$/, 429],
  [/^COORDINATOR_LOAD_|^NETWORK_|^UNABLE_TO_|CERT(?:_|$)/, 503, 50003],
  [/^(?:NON_EMPTY_GROUP|GROUP_SUBSCRIBED_TO_TOPIC|UNKNOWN_MEMBER_ID|\w+_IN_PROGRESS)$/, 409],
  [/_NOT_AVAILABLE$|^NOT_(?:LEADER|COORDINATOR|CONTROLLER|ENOUGH)|TIMED_OUT$|STORAGE/, 503, 50003],
  [/^UNKNOWN_SERVER_ERROR$/, 502],
  // The broker doesn't support the request.
  [/^refused$/, 501],
  // Kafka's error names have an underscore. The other codes are network failures and timeouts.
  [/^(?!ERR_|EAI_)[A-Z]+_/, 400, 40002],
  [/^/, 503, 50003],
];

const recordsStatuses = { invalid: 400, missing: 404, replaced: 409, unavailable: 503 } as const;

/** Returns undefined for an error that is a bug in the server. */
export function apiErrorOf(error: unknown): ApiError | undefined {
  if (error instanceof ApiError) return error;
  if (error instanceof RecordsError)
    return new ApiError(recordsStatuses[error.kind], error.message);
  if (error instanceof ClientError) {
    const [, status, errorCode] = statuses.find(([code]) => code.test(error.code))!;
    return new ApiError(status, error.message, errorCode);
  }
  // Fastify's errors for malformed requests have a status.
  const { statusCode = 500, message } = error as Error & { statusCode?: number };
  return statusCode < 500 ? new ApiError(statusCode, message) : undefined;
}

/** Like `apiErrorOf`, but throws a bug in the server again. */
export function failureOf(error: unknown): ApiError {
  const known = apiErrorOf(error);
  if (known === undefined) throw error;
  return known;
}

type Denial = `${string}_AUTHORIZATION_FAILED`;

export function isDenial(error: unknown): error is ClientError & { readonly code: Denial } {
  return error instanceof ClientError && error.code.endsWith("_AUTHORIZATION_FAILED");
}

/** Returns the error for a request that no route matches. */
export function noSuchRoute(method: string, path: string): ApiError {
  if (!/^\/consumers(?:\/|$)/.test(path))
    return new ApiError(404, `no such route: ${method} ${path}`);
  const route = "GET /v3/clusters/{cluster_id}/topics/{topic_name}/records";
  return new ApiError(404, `consumer instances aren't supported; read without one: ${route}`);
}
