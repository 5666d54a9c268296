// A gofka.version level above 1 is stored in the metadata log as the removal of a topic that never
// existed. Gofka 0.1.0 would misread such a cluster's data, but the unknown topic makes it exit
// first, with the topic id in its error message. Current nodes read the level that follows the id
// (ADR 0018).

import { int16, message, uuid } from "../schema.ts";
import { RemoveTopicRecord } from "./metadata/09-remove-topic-record.ts";

/** Decodes to 16 bytes, like any topic id. */
export const noTopicId = "upgrade-this-Gofka-now";

/** Kafka has no record of this name. */
const GofkaVersionRecord = message(
  {
    name: "GofkaVersionRecord",
    apiKey: RemoveTopicRecord.apiKey,
    versions: [0, 0],
    flexibleFrom: 0,
  },
  { topicId: uuid, featureLevel: int16.tagged(0).orElse(0) },
);

export const gofkaVersionCodec = GofkaVersionRecord.at(0);
