// What a broker says of the versions that it serves.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { ApiVersionsResponse } from "../../../protocol/src/kafka/messages/18-api-versions.ts";
import type { Infer } from "../../../protocol/src/kafka/schema.ts";
import type { Reader } from "../../../protocol/src/kafka/wire.ts";

export type Range = { readonly min: number; readonly max: number };

/** By the key of the API. */
export function rangesOf({
  apiKeys,
}: Infer<typeof ApiVersionsResponse>): ReadonlyMap<number, Range> {
  return new Map(
    apiKeys.map(({ apiKey, minVersion, maxVersion }) => [
      apiKey,
      { min: minVersion, max: maxVersion },
    ]),
  );
}

/** An error comes in the form of version 0, whatever was asked for (KIP-511). */
export function decodeVersions(reader: Reader, version: number): Infer<typeof ApiVersionsResponse> {
  const at = reader.at;
  const refused = reader.int16() === ErrorCode.UNSUPPORTED_VERSION;
  reader.at = at;
  return ApiVersionsResponse.at(refused ? 0 : version).decodeWhole(reader);
}
