// How a level of gofka.version above 1 stands in the metadata log: as the removal of a topic that there never was.
// Gofka 0.1.0 would misread what such a cluster may hold. It does not know the topic, and ends before it has done
// anything, with the topic's id in its last words. Today's nodes find the level behind the id (ADR 0018).

import { int16, message, uuid } from "../schema.ts";
import { RemoveTopicRecord } from "./metadata/09-remove-topic-record.ts";

/** 16 bytes, as any id. */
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
