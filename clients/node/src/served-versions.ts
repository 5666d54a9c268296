// Decodes the API versions that a broker supports.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { ApiVersionsResponse } from "../../../protocol/src/kafka/messages/18-api-versions.ts";
import type { Infer } from "../../../protocol/src/kafka/schema.ts";
import type { Reader } from "../../../protocol/src/kafka/wire.ts";

export type Range = { readonly min: number; readonly max: number };

/** Returns the version ranges by API key. */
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

/** An UNSUPPORTED_VERSION response always uses the version 0 format (KIP-511). */
export function decodeVersions(reader: Reader, version: number): Infer<typeof ApiVersionsResponse> {
  const at = reader.at;
  const refused = reader.int16() === ErrorCode.UNSUPPORTED_VERSION;
  reader.at = at;
  return ApiVersionsResponse.at(refused ? 0 : version).decodeWhole(reader);
}
