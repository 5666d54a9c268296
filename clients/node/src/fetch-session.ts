// An incremental fetch session with one broker. Requests list only the partitions that changed
// (KIP-227).

import type { FetchRequest } from "../../../protocol/src/kafka/messages/01-fetch.ts";
import type { Draft } from "../../../protocol/src/kafka/schema.ts";

/** A partition and its fetch position. */
export type Place = {
  readonly key: string;
  readonly topic: string;
  readonly topicId: string;
  readonly index: number;
  readonly offset: number;
  /** Current leader epoch, or -1 to skip the broker's check. */
  readonly leaderEpoch: number;
};

type Request = Draft<typeof FetchRequest>;
type AskedTopic = Omit<Request["topics"][number], "partitions"> & {
  readonly partitions: Request["topics"][number]["partitions"][number][];
};

const EPOCH_MAX = 0x7fff_ffff;

export class FetchSession {
  #id = 0;
  #epoch = 0;
  /** The position that the broker has cached for each partition. */
  readonly #asked = new Map<string, Place>();
  readonly #names = new Map<string, string>();

  /** True once the broker has created the session. */
  get isOpen(): boolean {
    return this.#epoch > 0;
  }

  /** Advances the session epoch after a response. */
  goOn(id: number): void {
    this.#id = id;
    this.#epoch = this.#epoch === EPOCH_MAX ? 1 : this.#epoch + 1;
  }

  askedOf(key: string): Place | undefined {
    return this.#asked.get(key);
  }

  nameOf(topicId: string): string | undefined {
    return this.#names.get(topicId);
  }

  /** Builds the request fields that make the session cover exactly these partitions. */
  ask(places: readonly Place[], partitionMaxBytes: number) {
    const topics = new Map<string, AskedTopic>();
    const forgotten: Place[] = [];
    for (const place of places) {
      const { key, topic, topicId, index, offset, leaderEpoch } = place;
      const before = this.#asked.get(key);
      const isSameTopic = before?.topicId === topicId;
      if (isSameTopic && before.offset === offset && before.leaderEpoch === leaderEpoch) continue;
      if (before !== undefined && !isSameTopic) forgotten.push(before);
      this.#asked.set(key, { key, topic, topicId, index, offset, leaderEpoch });
      let named = topics.get(topic);
      if (named === undefined) {
        named = { topic, topicId, partitions: [] };
        topics.set(topic, named);
        this.#names.set(topicId, topic);
      }
      named.partitions.push({
        partition: index,
        currentLeaderEpoch: leaderEpoch,
        fetchOffset: offset,
        partitionMaxBytes,
      });
    }
    if (this.#asked.size > places.length) forgotten.push(...this.#forgetOthers(places));
    return {
      sessionId: this.#id,
      sessionEpoch: this.#epoch,
      topics: [...topics.values()],
      forgottenTopicsData: forgotten.map(({ topic, topicId, index }) => {
        return { topic, topicId, partitions: [index] };
      }),
    };
  }

  #forgetOthers(places: readonly Place[]): Place[] {
    const wanted = new Set(places.map(({ key }) => key));
    const others = [...this.#asked.values()].filter(({ key }) => !wanted.has(key));
    for (const { key } of others) this.#asked.delete(key);
    return others;
  }
}
