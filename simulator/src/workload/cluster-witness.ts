// A client that keeps listing the end offsets of the records topic, and commits an increasing
// number as its group's offset. It checks that a high watermark never decreases, even across
// leaders, and that acknowledged commits survive.

import { CoordinatorLink } from "../../../clients/node/src/group/coordinator-link.ts";
import { GroupOffsets } from "../../../clients/node/src/group/group-offsets.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from "../../../protocol/src/kafka/messages/02-list-offsets.ts";
import type { Verdict } from "../core/verdict.ts";
import type { ClusterClient } from "./cluster-clients.ts";
import { RECORDS_TOPIC } from "./cluster-clients.ts";
import { commitStandalone } from "./groups/standalone-commit.ts";

const PAUSE_MS = 60;
const LATEST = -1n;
const GROUP = "witness";
const listApi = { request: ListOffsetsRequest, response: ListOffsetsResponse };

type Mark = { readonly end: number; readonly leaderEpoch: number; readonly atMs: number };

export type WitnessContext = {
  readonly verdict: Verdict;
  readonly nowMs: () => number;
  /** True if the partition may have lost acknowledged records since that time. */
  readonly mayGoBack: (partition: number, sinceMs: number) => boolean;
};

export class ClusterWitness {
  /** Number of end offsets received, and the last acknowledged commit. */
  responses = 0;
  committed = 0;
  readonly #client: ClusterClient;
  readonly #about: WitnessContext;
  readonly #link: CoordinatorLink;
  readonly #marks = new Map<number, Mark>();
  #asked = 0;
  #next = 0;

  constructor(client: ClusterClient, about: WitnessContext) {
    this.#client = client;
    this.#about = about;
    this.#link = new CoordinatorLink(client.cluster, GROUP);
  }

  begin(): void {
    this.#client.cluster.refresh([RECORDS_TOPIC], () => {
      this.#look();
      this.#commit();
    });
  }

  end(): void {
    this.#client.life.end();
  }

  // End offsets

  #look(): void {
    const { life, cluster } = this.#client;
    const partitions = cluster.topic(RECORDS_TOPIC)?.partitions;
    const partitionIndex = this.#next++ % (partitions?.size || 1);
    const { leaderId = -1, leaderEpoch = -1 } = partitions?.get(partitionIndex) ?? {};
    const again = (): void => void life.after(PAUSE_MS, "witness", () => this.#look());
    const known = this.#marks.get(partitionIndex);
    // A lagging node may have reported an old leader.
    const isOld = leaderEpoch < (known?.leaderEpoch ?? 0);
    if (leaderId < 0 || isOld) return cluster.refresh([RECORDS_TOPIC], again);
    const asked = { partitionIndex, currentLeaderEpoch: leaderEpoch, timestamp: LATEST };
    const body = {
      replicaId: -1,
      isolationLevel: 0,
      topics: [{ name: RECORDS_TOPIC, partitions: [asked] }],
    };
    cluster.callBroker(leaderId, listApi, body, (outcome) => {
      const answer = outcome.ok ? outcome.value.topics[0]?.partitions[0] : undefined;
      if (answer?.errorCode !== ErrorCode.NONE) return cluster.refresh([RECORDS_TOPIC], again);
      this.#checkMark(partitionIndex, {
        end: answer.offset,
        leaderEpoch,
        atMs: this.#about.nowMs(),
      });
      again();
    });
  }

  #checkMark(partition: number, mark: Mark): void {
    const { verdict, mayGoBack } = this.#about;
    const known = this.#marks.get(partition);
    this.responses += 1;
    this.#marks.set(partition, mark);
    if (known === undefined || mayGoBack(partition, known.atMs)) return;
    verdict.hold(known.end <= mark.end, "a reported high watermark never decreases", () => {
      const of = ({ end, leaderEpoch }: Mark): string => `${end} in epoch ${leaderEpoch}`;
      return `partition ${partition}: from ${of(known)} to ${of(mark)}`;
    });
  }

  // Commits

  #commit(): void {
    const { life, cluster } = this.#client;
    const offset = ++this.#asked;
    const commit = { groupId: GROUP, topic: RECORDS_TOPIC, offset };
    commitStandalone(cluster, this.#link, commit, (isAcked) => {
      if (isAcked) this.committed = offset;
      life.after(PAUSE_MS, "witness commits", () => this.#commit());
    });
  }

  /** Fetches the committed offset through another client, retrying until it succeeds. */
  checkCommits({ cluster, life }: ClusterClient, done: () => void): void {
    const offsets = new GroupOffsets(cluster, new CoordinatorLink(cluster, GROUP), GROUP);
    const at = { topic: RECORDS_TOPIC, partition: 0 };
    const ask = (): void =>
      offsets.committed([at], undefined, (outcome) => {
        if (!outcome.ok) return void life.after(PAUSE_MS, "ask again", ask);
        const found = [...outcome.value.values()][0]?.offset ?? 0;
        this.#about.verdict.hold(
          this.committed <= found && found <= this.#asked,
          "a group keeps its committed offsets",
          () => `got ${found}; ${this.committed} was acknowledged and ${this.#asked} was sent`,
        );
        done();
      });
    cluster.refresh([RECORDS_TOPIC], ask);
  }
}
