// A partition's ISR, ELR and leader after each kind of change.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type {
  PartitionRules,
  PartitionUpdate,
} from "../../../src/actors/controller/partition-change.ts";
import { changePartition, NO_LEADER } from "../../../src/actors/controller/partition-change.ts";
import { reverted, towards } from "../../../src/metadata/reassignment.ts";
import type { PartitionRegistration } from "../../../src/metadata/image.ts";
import { changedPartition } from "../../../src/metadata/image.ts";

/** Three replicas, with min.insync.replicas=2. */
const three: PartitionRegistration = {
  partitionId: 0,
  replicas: [1, 2, 3],
  isr: [1, 2, 3],
  removingReplicas: [],
  addingReplicas: [],
  leader: 1,
  leaderRecoveryState: 0,
  leaderEpoch: 5,
  partitionEpoch: 9,
  directories: ["d1", "d2", "d3"],
  eligibleLeaderReplicas: null,
  lastKnownElr: null,
};

class Partition {
  state: PartitionRegistration;
  readonly #rules: Partial<PartitionRules>;

  constructor(state: Partial<PartitionRegistration> = {}, rules: Partial<PartitionRules> = {}) {
    this.state = { ...three, ...state };
    this.#rules = rules;
  }

  /** `there` lists the brokers that may lead. */
  change(
    update: PartitionUpdate,
    there: readonly number[],
    rules: Partial<PartitionRules> = {},
  ): string {
    const record = changePartition("t", this.state, update, {
      mayLead: (brokerId) => there.includes(brokerId),
      isBlocked: () => false,
      minInSync: 2,
      isUncleanAllowed: false,
      hasElr: true,
      hasDisk: () => true,
      newDirectory: (brokerId) => `d${brokerId}`,
      ...this.#rules,
      ...rules,
    });
    if (record === undefined) return "nothing";
    this.state = changedPartition(this.state, record.value);
    return this.toString();
  }

  /** Leader/epoch, ISR, ELR, and the last known ELR if there is one. */
  toString(): string {
    const { leader, leaderEpoch, isr, eligibleLeaderReplicas: elr, lastKnownElr } = this.state;
    const last = lastKnownElr?.length ? ` last ${lastKnownElr.join()}` : "";
    return `${leader === NO_LEADER ? "none" : leader}/${leaderEpoch} isr ${isr.join()} elr ${elr?.join() ?? ""}${last}`;
  }

  without(brokerId: number): { readonly isr: readonly number[] } {
    return { isr: this.state.isr.filter((id) => id !== brokerId) };
  }
}

describe("a partition whose brokers leave and return", () => {
  test("elects an in-sync replica, then an eligible one, and no other", () => {
    const partition = new Partition();
    assert.equal(partition.change(partition.without(1), [2, 3]), "2/6 isr 2,3 elr ");
    assert.equal(partition.change(partition.without(2), [3]), "3/7 isr 3 elr 2");
    assert.equal(partition.change(partition.without(3), []), "none/8 isr  elr 2,3 last 3");
    assert.equal(partition.change({}, [1]), "nothing", "it has missed what others acknowledged");
    assert.equal(partition.change({}, [1, 2]), "2/9 isr 2 elr 3");
    assert.equal(partition.state.leaderRecoveryState, 0, "nothing is lost");
    const grown = partition.change({ isr: [2, 1] }, [1, 2]);
    assert.equal(
      grown,
      "2/9 isr 2,1 elr ",
      "formerly eligible replicas lack the newly acknowledged records",
    );
  });

  test("keeps its leader and epoch when a follower leaves or joins", () => {
    const partition = new Partition();
    assert.equal(partition.change(partition.without(3), [1, 2]), "1/5 isr 1,2 elr ");
    assert.equal(partition.change({ isr: [1, 2, 3] }, [1, 2, 3]), "1/5 isr 1,2,3 elr ");
    assert.equal(partition.state.partitionEpoch, 11);
    assert.equal(partition.change({ isr: [1, 2, 3] }, [1, 2, 3]), "nothing");
  });

  test("drops replicas that shut down uncleanly, and falls back to the last known leader", () => {
    const partition = new Partition({ isr: [3], leader: 3, eligibleLeaderReplicas: [2] });
    assert.equal(partition.change(partition.without(3), []), "none/6 isr  elr 2,3 last 3");
    assert.equal(partition.change({ unclean: 3 }, []), "none/6 isr  elr 2 last 3");
    assert.equal(partition.change({}, [3]), "nothing", "an eligible replica may come back");
    assert.equal(partition.change({ unclean: 2 }, []), "none/6 isr  elr  last 3,2");
    assert.equal(partition.change({}, [1, 2]), "nothing");
    assert.equal(partition.change({}, [1, 2, 3]), "3/7 isr 3 elr  last 2");
    assert.equal(partition.state.leaderRecoveryState, 1);
    partition.change({ isr: [3, 1], isRecovered: true }, [1, 2, 3]);
    assert.equal(partition.state.leaderRecoveryState, 0);
  });

  test("drops a replica whose disk is full or hanging, if enough others are in sync", () => {
    const all = [1, 2, 3];
    const blocked = (...ids: number[]) => ({ isBlocked: (id: number) => ids.includes(id) });
    const partition = new Partition();
    assert.equal(partition.change({}, all, blocked(3)), "1/5 isr 1,2 elr ");
    assert.equal(partition.change({ isr: all }, all), "1/5 isr 1,2,3 elr ");
    assert.equal(partition.change({}, all, blocked(1)), "2/6 isr 2,3 elr ");
    assert.equal(
      partition.change({}, all, blocked(2)),
      "3/7 isr 2,3 elr ",
      "two have to be in sync",
    );
    assert.equal(partition.change({ isr: all }, all, blocked(2)), "3/7 isr 1,3 elr ");
    assert.equal(partition.change({ isr: all }, all), "3/7 isr 1,2,3 elr ");
    assert.equal(partition.change({}, all, blocked(...all)), "nothing");
    assert.equal(partition.change({ prefersFirst: true }, all, blocked(1)), "3/7 isr 2,3 elr ");
  });

  test("elects another last known replica if the last leader lost its disk", () => {
    const partition = new Partition({ isr: [2, 3], leader: 3 });
    assert.equal(partition.change(partition.without(3), [2]), "2/6 isr 2 elr 3");
    assert.equal(partition.change({ unclean: 3 }, [2]), "2/6 isr 2 elr  last 3");
    assert.equal(partition.change({ unclean: 2 }, [3]), "none/7 isr  elr  last 2,3");
    assert.equal(partition.change({}, [3]), "nothing", "the last leader may still come back");
    const hasDisk = (brokerId: number): boolean => brokerId !== 2;
    assert.equal(partition.change({}, [3], { hasDisk }), "3/8 isr 3 elr  last 2");
    assert.equal(partition.change({ isr: [3, 2] }, [3, 2], { hasDisk }), "3/8 isr 3,2 elr ");
    assert.deepEqual(partition.state.directories, ["d1", "d2", "d3"]);
  });

  test("elects an arbitrary live replica only if its topic allows unclean elections", () => {
    const lost = { isr: [], leader: NO_LEADER, eligibleLeaderReplicas: [2], lastKnownElr: [2] };
    assert.equal(new Partition(lost).change({}, [1, 3]), "nothing");
    const partition = new Partition(lost, { isUncleanAllowed: true });
    assert.equal(partition.change({}, [1, 3]), "1/6 isr 1 elr ");
    assert.equal(partition.state.leaderRecoveryState, 1);
    const clean = new Partition(lost, { isUncleanAllowed: true });
    assert.equal(clean.change({}, [1, 2, 3]), "2/6 isr 2 elr ", "a clean election is preferred");
  });

  test("waits for a sole replica, and elects it again however it stopped", () => {
    const only = { replicas: [1], isr: [1], directories: ["d1"] };
    const partition = new Partition(only);
    assert.equal(partition.change({ isr: [] }, []), "none/6 isr  elr 1 last 1");
    assert.equal(partition.change({}, [1]), "1/7 isr 1 elr ");
    assert.equal(partition.change({ unclean: 1 }, []), "none/8 isr  elr  last 1");
    assert.equal(partition.change({}, [1]), "1/9 isr 1 elr ");
  });

  test("keeps its last ISR member if the cluster has no ELR", () => {
    const only = { replicas: [1], isr: [1], directories: ["d1"] };
    const partition = new Partition(only, { hasElr: false });
    assert.equal(partition.change({ isr: [] }, []), "none/6 isr 1 elr ");
    assert.equal(partition.change({}, [1]), "1/7 isr 1 elr ");
    partition.change({ isr: [] }, []);
    // The feature level has been raised since.
    assert.equal(partition.change({ unclean: 1 }, [], { hasElr: true }), "none/8 isr  elr  last 1");
    assert.equal(partition.change({}, [1], { hasElr: true }), "1/9 isr 1 elr ");
  });

  test("has no eligible replicas if one in-sync replica is enough to acknowledge writes", () => {
    const lost = { isr: [], leader: NO_LEADER, eligibleLeaderReplicas: [2, 3], lastKnownElr: [3] };
    assert.equal(new Partition(lost).change({}, [2]), "2/6 isr 2 elr 3");
    assert.equal(new Partition(lost, { minInSync: 1 }).change({}, [2]), "2/6 isr 2 elr ");
    const lowered = new Partition({ isr: [1], eligibleLeaderReplicas: [2] }, { minInSync: 1 });
    assert.equal(lowered.change({}, [1, 2]), "1/5 isr 1 elr ");
  });
});

describe("a manual election", () => {
  test("elects the preferred replica if it's in sync and available", () => {
    const moved = { leader: 2, isr: [2, 1] };
    assert.equal(new Partition(moved).change({}, [1, 2]), "nothing");
    assert.equal(new Partition(moved).change({ prefersFirst: true }, [1, 2]), "1/6 isr 2,1 elr ");
    assert.equal(new Partition(moved).change({ prefersFirst: true }, [2]), "nothing");
    const behind = new Partition({ leader: 2, isr: [2, 3] });
    assert.equal(behind.change({ prefersFirst: true }, [1, 2, 3]), "nothing");
  });
});

describe("a partition that is reassigned", () => {
  test("switches once all new replicas are in sync, and stays writable until then", () => {
    const partition = new Partition({ replicas: [1], isr: [1], directories: ["d1"] });
    const assignment = towards(partition.state, [1, 2, 3]);
    assert.equal(partition.change({ assignment }, [1, 2, 3]), "1/5 isr 1 elr ");
    assert.deepEqual(partition.state.replicas, [1, 2, 3]);
    assert.deepEqual(partition.state.addingReplicas, [2, 3]);
    assert.deepEqual(partition.state.directories, ["d1", "d2", "d3"]);
    partition.change({ isr: [1, 2] }, [1, 2, 3]);
    assert.deepEqual(partition.state.addingReplicas, [2, 3], "one replica is still catching up");
    assert.equal(partition.change({ isr: [1, 2, 3] }, [1, 2, 3]), "1/5 isr 1,2,3 elr ");
    assert.deepEqual(partition.state.addingReplicas, []);
  });

  test("drops the removed replicas in a new epoch, including the leader", () => {
    const partition = new Partition();
    const assignment = towards(partition.state, [4, 2]);
    partition.change({ assignment }, [1, 2, 3, 4]);
    assert.deepEqual(partition.state.replicas, [4, 2, 1, 3]);
    assert.deepEqual(partition.state.removingReplicas, [1, 3]);
    assert.equal(partition.change({ isr: [1, 2, 3, 4] }, [1, 2, 3, 4]), "4/6 isr 2,4 elr ");
    assert.deepEqual(partition.state.replicas, [4, 2]);
    assert.deepEqual(partition.state.directories, ["d4", "d2"]);

    const fewer = new Partition();
    const update = { assignment: towards(fewer.state, [1, 2]) };
    assert.equal(fewer.change(update, [1, 2, 3]), "1/6 isr 1,2 elr ");
  });

  test("returns to its old replicas when the reassignment is canceled", () => {
    const partition = new Partition();
    partition.change({ assignment: towards(partition.state, [4, 2]) }, [1, 2, 3, 4]);
    partition.change({ isr: [1, 2, 3] }, [1, 2, 3, 4]);
    partition.change({ assignment: reverted(partition.state) }, [1, 2, 3, 4]);
    assert.deepEqual(partition.state.replicas, [2, 1, 3]);
    assert.deepEqual(partition.state.removingReplicas, []);
  });

  test("keeps waiting for a replica being added if a new assignment includes it", () => {
    const partition = new Partition({ replicas: [1], isr: [1], directories: ["d1"] });
    partition.change({ assignment: towards(partition.state, [1, 2]) }, [1, 2]);
    partition.change({ assignment: towards(partition.state, [1, 2, 3]) }, [1, 2, 3]);
    assert.deepEqual(partition.state.addingReplicas, [2, 3]);
  });
});
