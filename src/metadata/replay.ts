// Replays an untrusted metadata log into an image, one record at a time. Invalid records are
// reported instead of applied. The records of a metadata transaction are applied together when it
// ends (KIP-868).

import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import type {
  MetadataRecord,
  UnknownMetadataRecord,
} from "../../protocol/src/kafka/records/metadata-record.ts";
import {
  decodeMetadataRecord,
  metadataRecordKindOf,
} from "../../protocol/src/kafka/records/metadata-record.ts";
import { WireError } from "../../protocol/src/kafka/wire.ts";
import { MetadataImage } from "./image.ts";

export class Replay {
  readonly image = new MetadataImage();
  /** Ids of topics that were deleted. */
  readonly removedTopics = new Set<string>();
  /** Record kinds and unknown type ids that were skipped. */
  readonly skipped = new Set<string>();
  /** The records of the open transaction. */
  #pending: MetadataRecord[] | undefined;

  get isInTransaction(): boolean {
    return this.#pending !== undefined;
  }

  /** Applies the next record. Returns an error message if it's invalid. */
  next(bytes: Uint8Array): string | undefined {
    const decoded = decode(bytes);
    if (!decoded.ok) return decoded.detail;
    const record = decoded.value;
    if (record.kind === "unknown") return this.#skip(record);
    const pending = this.#pending;
    switch (record.kind) {
      case "BeginTransactionRecord":
        if (pending !== undefined) return "a transaction starts inside another one";
        this.#pending = [];
        return undefined;
      case "AbortTransactionRecord":
      case "EndTransactionRecord":
        if (pending === undefined) return "a transaction ends without having started";
        this.#pending = undefined;
        return record.kind === "EndTransactionRecord" ? this.#applyAll(pending) : undefined;
      default:
        if (pending === undefined) return this.#apply(record);
        pending.push(record);
        return undefined;
    }
  }

  /** Scans a record from before the replay's start, only to remember deleted topics. */
  before(bytes: Uint8Array): void {
    const decoded = decode(bytes);
    if (decoded.ok && decoded.value.kind === "RemoveTopicRecord") {
      this.removedTopics.add(decoded.value.value.topicId);
    }
  }

  /** An unknown record type can be skipped safely. An unknown version of a known type can't. */
  #skip({ type, version }: UnknownMetadataRecord): string | undefined {
    const kind = metadataRecordKindOf(type);
    if (kind !== undefined) return `${kind} of version ${version}, which a newer release wrote`;
    this.skipped.add(`type ${type}`);
    return undefined;
  }

  #applyAll(records: readonly MetadataRecord[]): string | undefined {
    for (const record of records) {
      const problem = this.#apply(record);
      if (problem !== undefined) return problem;
    }
    return undefined;
  }

  #apply(record: MetadataRecord): string | undefined {
    const problem = this.image.problemOf(record);
    if (problem !== undefined) return problem;
    this.image.apply(record);
    if (record.kind === "RemoveTopicRecord") this.removedTopics.add(record.value.topicId);
    return undefined;
  }
}

function decode(bytes: Uint8Array): Outcome<MetadataRecord | UnknownMetadataRecord> {
  try {
    return success(decodeMetadataRecord(bytes));
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    return failure("corrupt", error.message);
  }
}
