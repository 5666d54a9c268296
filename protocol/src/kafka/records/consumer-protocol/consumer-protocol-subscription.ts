// ConsumerProtocolSubscription: a member's subscription in a classic consumer group, prefixed with
// an int16 version. No version is flexible. For a newer version, readers decode only the fields
// they know.
//
// v1 owned partitions; v2 the generation they were owned in; v3 rack.

import type { Infer } from "../../schema.ts";
import { arrayOf, bytes, int32, message, string } from "../../schema.ts";

export const ConsumerProtocolSubscription = message(
  { name: "ConsumerProtocolSubscription", apiKey: -1, versions: [0, 3], flexibleFrom: Infinity },
  {
    topics: arrayOf(string),
    userData: bytes.nullable().orElse(null),
    ownedPartitions: arrayOf({
      topic: string,
      partitions: arrayOf(int32),
    })
      .from(1)
      .ignorable(),
    generationId: int32.from(2).orElse(-1).ignorable(),
    rackId: string.from(3).nullable().orElse(null).ignorable(),
  },
);
export type ConsumerProtocolSubscription = Infer<typeof ConsumerProtocolSubscription>;
