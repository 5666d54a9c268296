// Final checks on groups after the faults have stopped. Each group must stabilize within a time
// limit, read to the end, and not rebalance again. After a clean or unclean restart of the node,
// members must be unaffected and the group's description unchanged.

import { CoordinatorLink } from "../../../../clients/node/src/group/coordinator-link.ts";
import { GroupOffsets } from "../../../../clients/node/src/group/group-offsets.ts";
import { keyOf } from "../../../../clients/node/src/group/topic-partition.ts";
import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeGroupsRequest,
  DescribeGroupsResponse,
} from "../../../../protocol/src/kafka/messages/15-describe-groups.ts";
import {
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse,
} from "../../../../protocol/src/kafka/messages/69-consumer-group-describe.ts";
import type { Prng } from "../../../../src/base/prng.ts";
import type { GroupDraw } from "./config.ts";
import { LONG_SESSION_MS } from "./config.ts";
import { delayMsMax } from "../../twins/network.ts";
import type { WorldConfig } from "../../worlds/single/config.ts";
import type { Verdict } from "../../core/verdict.ts";
import type { SimClient } from "../sim-client.ts";
import { allPartitions } from "../sim-client.ts";
import type { GroupMember } from "./member.ts";
import type { ClientPool } from "../client-pool.ts";

/**
 * Longer than a paused member needs to learn that it was removed, and longer than the gap between
 * two assignments.
 */
const STABLE_FOR_MS = 1_500;
const MARGIN_MS = 15_000;
const READ_WITHIN_MS = 120_000;
const STILL_WITHIN_MS = 65_000;
const DESCRIBED_WITHIN_MS = 30_000;

/** The parts of the world that these checks need. */
type Epilogue = {
  readonly config: WorldConfig;
  readonly clientPool: ClientPool;
  readonly verdict: Verdict;
  readonly prng: Prng;
  nowMs(): number;
  newClient(): SimClient;
  mustHappen(what: string, condition: () => boolean, withinMs: number): void;
  pass(spanMs: number): void;
  restart(how: "orderly" | "killed"): void;
  /** Returns the offset up to which a partition must be read. */
  endOf(topic: string, partition: number): number;
};

export function groupEpilogue(epilogue: Epilogue): void {
  const { config, verdict, clientPool } = epilogue;
  if (config.groups.length === 0) return;
  let sinceMs = Infinity;
  const areStable = (): boolean => {
    if (!config.groups.every((draw) => isStable(epilogue, draw))) sinceMs = Infinity;
    else if (sinceMs === Infinity) sinceMs = epilogue.nowMs();
    return epilogue.nowMs() - sinceMs >= STABLE_FOR_MS;
  };
  const withinMs = Math.max(...config.groups.map((draw) => boundOf(config, draw)));
  epilogue.mustHappen("every group becomes stable", areStable, withinMs);
  const haveRead = (): boolean => config.groups.every((draw) => hasReadAll(epilogue, draw));
  epilogue.mustHappen("every group reads to the end", haveRead, READ_WITHIN_MS);
  if (verdict.violation !== undefined) return;
  for (const member of clientPool.groupMembers()) member.still = true;
  const areStill = (): boolean => clientPool.groupMembers().every(({ commits }) => commits === 0);
  epilogue.mustHappen("every commit is settled", areStill, STILL_WITHIN_MS);
  // A member that paused before the faults stopped may have been removed since, and has to rejoin.
  epilogue.mustHappen("every group is stable after commits stop", areStable, withinMs);
  if (verdict.violation !== undefined) return;
  const before = generations(clientPool);
  const sessions = config.groups.map(({ options }) => options.sessionTimeoutMs);
  // A delayed response followed by a delayed heartbeat can exceed a short session timeout.
  if (2 * delayMsMax(config.network) >= Math.min(...sessions)) return;
  stayAsTheyAre(epilogue, before, 1.5 * Math.max(...sessions));
  if (verdict.violation !== undefined || Math.min(...sessions) < LONG_SESSION_MS) return;
  const snapshots = takeSnapshots(epilogue);
  epilogue.restart(epilogue.prng.pick(["orderly", "killed"]));
  const after = takeSnapshots(epilogue);
  for (const [groupId, snapshot] of snapshots) {
    verdict.hold(after.get(groupId) === snapshot, "a group is unchanged after a restart", () => {
      return `${groupId}: ${snapshot}\n  is now ${after.get(groupId)}`;
    });
  }
  stayAsTheyAre(epilogue, before, Math.max(...sessions));
}

function stayAsTheyAre(epilogue: Epilogue, before: string, forMs: number): void {
  epilogue.pass(forMs);
  const now = generations(epilogue.clientPool);
  epilogue.verdict.hold(now === before, "a stable group doesn't rebalance", () => {
    return `${before}\n  is now ${now}`;
  });
}

function takeSnapshots(epilogue: Epilogue): ReadonlyMap<string, string> {
  const { config } = epilogue;
  const client = epilogue.newClient();
  const snapshots = new GroupSnapshots(client, config.groups);
  const areTaken = (): boolean => snapshots.taken.size === config.groups.length;
  epilogue.mustHappen("a healed node describes its groups", areTaken, DESCRIBED_WITHIN_MS);
  client.end();
  return snapshots.taken;
}

/** Allows time to detect a lost response, expire a dead member's session, and rebalance twice. */
function boundOf({ requestTimeoutMs }: WorldConfig, { options }: GroupDraw): number {
  const { sessionTimeoutMs, maxPollIntervalMs } = options;
  return requestTimeoutMs + 4 * sessionTimeoutMs + 4 * maxPollIntervalMs + MARGIN_MS;
}

function membersOf({ clientPool }: Epilogue, draw: GroupDraw): GroupMember[] {
  return clientPool.groupMembers().filter((member) => member.draw === draw);
}

/** True if all members have joined and every partition is assigned. */
function isStable(epilogue: Epilogue, draw: GroupDraw): boolean {
  const members = membersOf(epilogue, draw);
  if (!members.every(({ isSettled }) => isSettled)) return false;
  const owned = members.flatMap(({ consumer }) => consumer!.assignment().map(keyOf));
  const count = allPartitions(epilogue.config.topics).length;
  const generationIds = new Set(members.map(({ consumer }) => consumer!.identity.generationId));
  return owned.length === count && new Set(owned).size === count && generationIds.size === 1;
}

function hasReadAll(epilogue: Epilogue, draw: GroupDraw): boolean {
  const members = membersOf(epilogue, draw);
  return allPartitions(epilogue.config.topics).every((partition) => {
    const end = epilogue.endOf(partition.topic, partition.partition);
    return members.some(({ consumer }) => (consumer?.position(partition) ?? -1) >= end);
  });
}

function generations(clientPool: ClientPool): string {
  const members = clientPool.groupMembers().map(({ draw, consumer }) => {
    const { memberId, generationId } = consumer?.identity ?? { memberId: "away", generationId: -1 };
    return `${draw.options.groupId} ${memberId} ${generationId}`;
  });
  return members.join("; ");
}

// Snapshots of each group's members, generation, assignments and committed offsets, for comparison
// across a restart.

const describeApi = { request: DescribeGroupsRequest, response: DescribeGroupsResponse };
const describeConsumerApi = {
  request: ConsumerGroupDescribeRequest,
  response: ConsumerGroupDescribeResponse,
};
const AGAIN_MS = 100;

type DescribeResponse = {
  readonly groups: readonly {
    readonly errorCode: number;
    readonly members: readonly { readonly memberId: string }[];
  }[];
};

class GroupSnapshots {
  private readonly client: SimClient;
  /** Completed snapshots by group id. */
  readonly taken = new Map<string, string>();

  constructor(client: SimClient, groups: readonly GroupDraw[]) {
    this.client = client;
    client.learn(() => {
      for (const draw of groups) this.take(draw);
    });
  }

  private take(draw: GroupDraw): void {
    const { isMixed, options } = draw;
    const { groupId, protocol } = options;
    const { cluster } = this.client;
    const link = new CoordinatorLink(cluster, groupId);
    const again = (): void => {
      this.client.clock.startTimer(AGAIN_MS, () => this.take(draw));
    };
    const described = (outcome: Outcome<DescribeResponse>): void => {
      const group = outcome.ok ? outcome.value.groups[0] : undefined;
      if (group?.errorCode !== ErrorCode.NONE) return again();
      const groupOffsets = new GroupOffsets(cluster, link, groupId);
      const partitions = allPartitions(this.client.stage.topics);
      groupOffsets.committed(partitions, undefined, (committed) => {
        if (!committed.ok) return again();
        const members = group.members.toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1));
        const offsets = [...committed.value];
        this.taken.set(groupId, asText({ ...group, members, offsets }));
      });
    };
    const asClassic = (): void => link.call(describeApi, { groups: [groupId] }, described);
    if (protocol !== "consumer" && !isMixed) return asClassic();
    const body = { groupIds: [groupId], includeAuthorizedOperations: false };
    link.call(describeConsumerApi, body, (outcome) => {
      // A mixed group may currently use either protocol.
      const isOther =
        outcome.ok && outcome.value.groups[0]?.errorCode === ErrorCode.GROUP_ID_NOT_FOUND;
      if (isMixed && isOther) asClassic();
      else described(outcome);
    });
  }
}

function asText(value: unknown): string {
  return JSON.stringify(value, (_, part: unknown) => {
    if (typeof part === "bigint") return String(part);
    return part instanceof Uint8Array ? Buffer.from(part).toString("hex") : part;
  });
}
