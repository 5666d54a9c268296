// ApiVersions (key 18): lists the APIs and versions that a node serves. Clients send it first.
//
// v3 flexible, client software name and version; v4 allows a supported feature to start at level 0
// (KAFKA-17011). The response header is always v0, and an unsupported version gets a v0 response
// (KIP-511).

import type { Infer } from "../schema.ts";
import { arrayOf, boolean, int16, int32, int64, message, string } from "../schema.ts";

export const ApiVersionsRequest = message(
  { name: "ApiVersionsRequest", apiKey: 18, versions: [0, 4], flexibleFrom: 3 },
  {
    /** Letters, digits, dashes and dots; anything else is INVALID_REQUEST. */
    clientSoftwareName: string.from(3).ignorable(),
    clientSoftwareVersion: string.from(3).ignorable(),
  },
);
export type ApiVersionsRequest = Infer<typeof ApiVersionsRequest>;

export const ApiVersionsResponse = message(
  { name: "ApiVersionsResponse", apiKey: 18, versions: [0, 4], flexibleFrom: 3 },
  {
    errorCode: int16,
    apiKeys: arrayOf({
      apiKey: int16,
      minVersion: int16,
      maxVersion: int16,
    }),
    throttleTimeMs: int32.from(1).ignorable(),
    /** Feature level ranges that this node supports. */
    supportedFeatures: arrayOf({
      name: string,
      minVersion: int16,
      maxVersion: int16,
    })
      .from(3)
      .tagged(0)
      .ignorable(),
    /** Metadata offset of the finalized features, or -1 if unknown. */
    finalizedFeaturesEpoch: int64.from(3).tagged(1).orElse(-1).ignorable(),
    /** The cluster's finalized feature levels. Level 0 is omitted. */
    finalizedFeatures: arrayOf({
      name: string,
      maxVersionLevel: int16,
      minVersionLevel: int16,
    })
      .from(3)
      .tagged(2)
      .ignorable(),
    /** Obsolete: true if a controller is ready to migrate from ZooKeeper. */
    zkMigrationReady: boolean.from(3).tagged(3).orElse(false).ignorable(),
  },
);
export type ApiVersionsResponse = Infer<typeof ApiVersionsResponse>;
