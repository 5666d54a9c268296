// The image of the committed metadata. Also decides when to take a snapshot of it.

import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import {
  decodeMetadataRecord,
  encodeMetadataRecord,
} from "../../../protocol/src/kafka/records/metadata-record.ts";
import { WireError } from "../../../protocol/src/kafka/wire.ts";
import type { BrokerSettings } from "../../config/broker-config.ts";
import { GOFKA_VERSION, latestGofkaVersionOf, levelOf } from "../../metadata/features.ts";
import { advanceWithHistory } from "../../metadata/history-events.ts";
import type { MetadataDelta } from "../../metadata/image.ts";
import { MetadataImage } from "../../metadata/image.ts";
import type { Outbox } from "../../runtime/actor.ts";
import { historyRef } from "../history/messages.ts";
import type { CommittedEntry } from "../raft-node/messages.ts";
import { raftNodeRef } from "../raft-node/messages.ts";
import type { ControllerSelf } from "./messages.ts";
import { Elections } from "./reading.ts";

type ImageOutbox = Pick<Outbox<ControllerSelf>, "tell" | "log" | "startTimer" | "stopNode">;

export class CommittedImage {
  readonly #out: ImageOutbox;
  readonly #snapshotBytes: number;
  readonly #snapshotIntervalMs: number;
  /** The highest `gofka.version` that this node supports. */
  readonly #gofkaVersion: number;
  /** Bytes of records committed since the last snapshot. */
  #bytes = 0;
  #image = new MetadataImage();
  /**
   * Last offset at which topics changed. A snapshot doesn't record it, so it's then the snapshot's
   * offset.
   */
  topicsChangedAt = -1;
  readonly elections = new Elections();
  /** Number of snapshots that have replaced the image. */
  snapshots = 0;

  constructor(config: BrokerSettings, out: ImageOutbox) {
    this.#out = out;
    this.#snapshotBytes = config.metadataLogMaxRecordBytesBetweenSnapshots;
    this.#snapshotIntervalMs = config.metadataLogMaxSnapshotIntervalMs;
    this.#gofkaVersion = latestGofkaVersionOf(config);
    this.#startTimer();
  }

  get image(): MetadataImage {
    return this.#image;
  }

  replace(entries: readonly CommittedEntry[], lastOffset: number): void {
    this.#image = MetadataImage.from({ records: this.#decode(entries), lastOffset });
    this.#bytes = 0;
    this.snapshots += 1;
    this.topicsChangedAt = lastOffset;
  }

  advance(entries: readonly CommittedEntry[], lastOffset: number): MetadataDelta {
    const offsets: number[] = [];
    const delta = { records: this.#decode(entries, offsets), lastOffset };
    const events = advanceWithHistory(this.#image, delta, offsets, (record) =>
      this.elections.note(this.#image, record),
    );
    if (events.length > 0) this.#out.tell(historyRef(), "noted", { events });
    if (changeTopics(delta.records)) this.topicsChangedAt = lastOffset;
    for (const { record } of entries) this.#bytes += record.length;
    if (this.#bytes >= this.#snapshotBytes) this.#takeSnapshot();
    return delta;
  }

  onTimer(): void {
    if (this.#bytes > 0) this.#takeSnapshot();
    this.#startTimer();
  }

  #startTimer(): void {
    if (this.#snapshotIntervalMs === 0) return;
    this.#out.startTimer("snapshot", this.#snapshotIntervalMs, "snapshotDue", {});
  }

  #takeSnapshot(): void {
    this.#bytes = 0;
    // A newer release may have written records that this image lacks. The node is about to stop
    // (`BrokerLifecycle.metadataChanged`).
    if (levelOf(this.#image, GOFKA_VERSION) > this.#gofkaVersion) return;
    const { records, lastOffset } = this.#image.snapshot();
    const encoded = records.map((record) => encodeMetadataRecord(record));
    this.#out.tell(raftNodeRef(), "snapshotTaken", { offset: lastOffset, records: encoded });
  }

  /** Appends the offset of each returned record to `offsets`. */
  #decode(entries: readonly CommittedEntry[], offsets: number[] = []): readonly MetadataRecord[] {
    const records: MetadataRecord[] = [];
    for (const { offset, record } of entries) {
      try {
        const decoded = decodeMetadataRecord(record);
        if (decoded.kind !== "unknown") {
          records.push(decoded);
          offsets.push(offset);
        } else
          this.#out.log(
            "warn",
            "ignored a metadata record of an unknown type or version: a newer release wrote it",
            { offset, ...decoded },
          );
      } catch (error) {
        if (!(error instanceof WireError)) throw error;
        this.#out.stopNode(
          `cannot decode the metadata record at offset ${offset}: ${error.message}`,
        );
      }
    }
    return records;
  }
}

// Records that create or delete topics or partitions. Leader changes don't count.

const topicRecordKinds: ReadonlySet<MetadataRecord["kind"]> = new Set([
  "TopicRecord",
  "PartitionRecord",
  "RemoveTopicRecord",
]);

export function changeTopics(records: readonly MetadataRecord[]): boolean {
  return records.some(({ kind }) => topicRecordKinds.has(kind));
}
