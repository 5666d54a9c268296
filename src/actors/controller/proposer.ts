// Proposes records while this controller leads, and maintains the image as it will be once they're
// all committed. Plans use that image, so requests don't have to wait for each other. The image is
// discarded when the term ends.

import { producesHistory } from "../../metadata/history-events.ts";
import { MetadataImage } from "../../metadata/image.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { encodeMetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type { Outbox } from "../../runtime/actor.ts";
import { raftNodeRef } from "../raft-node/messages.ts";
import type { ControllerSelf } from "./messages.ts";
import type { Refusal } from "./plan.ts";
import { recordsPerRequestMax, refusal } from "./plan.ts";
import { changeTopics } from "./committed-image.ts";

/** Kafka's maximum batch size for the metadata log. */
export const proposalBytesMax = 8 * 1024 * 1024;
/** Less than the Raft node's mailbox holds, so that a proposal is never dropped. */
const PROPOSALS_IN_FLIGHT_MAX = 1000;

/** The reason for a change and its requester, for the history. */
export type ChangeReason = { readonly because?: string; readonly askedBy?: string };

/** Maximum length of either text. A client's self-description can be long. */
const WORDS_MAX = 300;

export class Proposer {
  readonly #out: Pick<Outbox<ControllerSelf>, "ask">;
  readonly #wallMs: () => number;
  #term = -1;
  #image: MetadataImage | undefined;
  /** Number of proposals made and answered since the node started. */
  #proposed = 0;
  #answered = 0;

  /**
   * Approximate offset of the last proposed topic change. Higher than anything committed before it.
   */
  topicsChangedAt = -1;

  constructor(out: Pick<Outbox<ControllerSelf>, "ask">, wallMs: () => number) {
    this.#out = out;
    this.#wallMs = wallMs;
  }

  get term(): number {
    return this.#term;
  }

  /** Includes everything proposed in this term. Undefined unless this controller is active. */
  get image(): MetadataImage | undefined {
    return this.#image;
  }

  get isFull(): boolean {
    return this.#proposed - this.#answered >= PROPOSALS_IN_FLIGHT_MAX;
  }

  /** The number of the latest proposal. Those up to `answered` are committed or abandoned. */
  get proposed(): number {
    return this.#proposed;
  }

  get answered(): number {
    return this.#answered;
  }

  /** Starts a term. All entries of earlier terms are committed by now. */
  lead(term: number, committed: MetadataImage): void {
    this.#term = term;
    this.topicsChangedAt = -1;
    this.#image = MetadataImage.from(committed.snapshot());
  }

  /** Ends a term. Returns false if it had already ended. */
  stop(term: number): boolean {
    if (term !== this.#term || this.#image === undefined) return false;
    this.#image = undefined;
    return true;
  }

  /**
   * Proposes the records as one atomic batch. The Raft node appends voter changes of its own, so
   * the batch's offset isn't known until it replies.
   */
  propose(changes: readonly MetadataRecord[], why: ChangeReason = {}): Refusal | undefined {
    const image = this.#image;
    if (image === undefined) return refusal(ErrorCode.NOT_CONTROLLER, null);
    const records = this.#explained(changes, why);
    const encoded = records.map((record) => encodeMetadataRecord(record));
    const sizeBytes = encoded.reduce((sum, { length }) => sum + length, 0);
    if (sizeBytes > proposalBytesMax) {
      return refusal(
        ErrorCode.POLICY_VIOLATION,
        "The request needs more metadata records than fit one batch; split it into several.",
      );
    }
    image.advance({ records, lastOffset: image.lastOffset + records.length });
    if (changeTopics(records)) this.topicsChangedAt = image.lastOffset;
    this.#proposed += 1;
    this.#out.ask(
      raftNodeRef(),
      "propose",
      { term: this.#term, records: encoded },
      { timeoutMs: Infinity, context: { term: this.#term }, into: "proposed" },
    );
    return undefined;
  }

  /** Proposes independent records in as many batches as needed. */
  proposeInParts(records: readonly MetadataRecord[], why: ChangeReason = {}): Refusal | undefined {
    for (let from = 0; from < records.length; from += recordsPerRequestMax) {
      const refused = this.propose(records.slice(from, from + recordsPerRequestMax), why);
      if (refused !== undefined) return refused;
    }
    return undefined;
  }

  /**
   * Adds the reason for the history. It goes last, because a broker's epoch is the offset of its
   * record.
   */
  #explained(
    changes: readonly MetadataRecord[],
    { because = "", askedBy = "" }: ChangeReason,
  ): readonly MetadataRecord[] {
    if (!producesHistory(changes)) return changes;
    const value = {
      explains: changes.length,
      writtenAtMs: this.#wallMs(),
      because: because.slice(0, WORDS_MAX),
      askedBy: askedBy.slice(0, WORDS_MAX),
    };
    return [...changes, { kind: "NoOpRecord", value }];
  }

  /** Counts a proposal as answered, whether it succeeded or not. */
  noteAnswer(): void {
    this.#answered += 1;
  }

  /** Catches up with the committed offset once no proposal is in flight. */
  follow(lastOffset: number): void {
    const image = this.#image;
    if (image === undefined || this.#answered < this.#proposed) return;
    if (image.lastOffset < lastOffset) image.advance({ records: [], lastOffset });
  }
}
