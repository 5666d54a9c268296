// The fake broker's Fetch handling: sessions, long polling and redirects to a nearby replica.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { FetchRequest } from "../../../protocol/src/kafka/messages/01-fetch.ts";
import type { FakeBroker } from "./fake-broker.ts";

type FetchPosition = {
  readonly topic: string;
  readonly index: number;
  readonly offset: number;
  readonly leaderEpoch: number;
};

const nothing = new Uint8Array(0);

export class FakeFetches {
  private readonly broker: FakeBroker;
  private readonly after: (delayMs: number, run: () => void) => void;
  private readonly sessions = new Map<number, Map<string, FetchPosition>>();
  private readonly parked = new Set<() => void>();
  private nextId = 1;

  constructor(broker: FakeBroker, after: (delayMs: number, run: () => void) => void) {
    this.broker = broker;
    this.after = after;
  }

  /** Simulates a restart or session eviction. */
  forgetSessions(): void {
    this.sessions.clear();
  }

  /** Completes waiting fetches after a write. */
  wake(): void {
    for (const finish of [...this.parked]) finish();
  }

  answer(
    request: FetchRequest,
    errorCode: number | undefined,
    done: (response: unknown) => void,
  ): void {
    const { sessionId, sessionEpoch, maxWaitMs, rackId } = request;
    if (sessionEpoch > 0 && !this.sessions.has(sessionId)) {
      return done({ errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND, sessionId: 0, responses: [] });
    }
    const id = sessionEpoch > 0 ? sessionId : sessionEpoch === 0 ? this.nextId++ : 0;
    const session = this.sessions.get(id) ?? new Map<string, FetchPosition>();
    if (id > 0) this.sessions.set(id, session);
    this.change(session, request);
    const read = () =>
      [...session.values()]
        .map((asked) => ({ asked, answer: this.read(asked, rackId, errorCode) }))
        .filter(
          ({ answer }) =>
            answer.records.length > 0 ||
            answer.errorCode !== ErrorCode.NONE ||
            "preferredReadReplica" in answer,
        );
    const finish = () => {
      if (!this.parked.delete(finish)) return;
      const responses = read().map(({ asked, answer }) => ({
        topic: asked.topic,
        topicId: this.broker.idOf(asked.topic),
        partitions: [
          { partitionIndex: asked.index, highWatermark: 0, abortedTransactions: null, ...answer },
        ],
      }));
      done({ errorCode: 0, sessionId: id, responses, nodeEndpoints: this.broker.brokers });
    };
    this.parked.add(finish);
    if (read().length > 0) finish();
    else this.after(maxWaitMs, finish);
  }

  private change(
    session: Map<string, FetchPosition>,
    { topics, forgottenTopicsData }: FetchRequest,
  ): void {
    for (const { topic, topicId, partitions } of forgottenTopicsData) {
      for (const index of partitions) {
        session.delete(`${this.broker.nameOf(topic, topicId)}-${index}`);
      }
    }
    for (const { topic, topicId, partitions } of topics) {
      const name = this.broker.nameOf(topic, topicId);
      for (const { partition: index, fetchOffset: offset, currentLeaderEpoch } of partitions) {
        const asked = { topic: name, index, offset, leaderEpoch: currentLeaderEpoch };
        session.set(`${name}-${index}`, asked);
      }
    }
  }

  private read(
    { topic, index, offset, leaderEpoch }: FetchPosition,
    rackId: string,
    errorCode?: number,
  ) {
    if (errorCode !== undefined) return { errorCode, records: nothing };
    const { broker } = this;
    const refusal = broker.refusalOf(topic, index, leaderEpoch);
    const isFollowed = refusal?.errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER;
    if (refusal !== undefined && !(isFollowed && broker.servesReaders)) {
      return { ...refusal, records: nothing };
    }
    const nearest = rackId === "" || isFollowed ? undefined : broker.nearestTo(rackId);
    if (nearest !== undefined && nearest !== broker.nodeId) {
      return { errorCode: ErrorCode.NONE, preferredReadReplica: nearest, records: nothing };
    }
    return broker.partition(topic, index).read(offset);
  }
}
