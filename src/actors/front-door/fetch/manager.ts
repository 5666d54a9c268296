// State shared by all fetches of a worker: sessions, watches, parked fetches, and the read budget.

import type { Environment } from "../../../runtime/actor.ts";
import type { ResponseMemory } from "../connection/memory.ts";
import type { FrontDoorSettings } from "../messages.ts";
import type { FrontDoorOutbox } from "../services.ts";
import { FetchBudget } from "./reader.ts";
import { FetchSessionCache, FetchSessions } from "./sessions.ts";
import { FetchWatches, Purgatory } from "./watches.ts";

/** Limit on partitions across all sessions of a node. Each takes about 300 bytes. */
const SESSION_PARTITIONS_MAX = 200_000;

export class FetchManager {
  readonly cache: FetchSessionCache;
  readonly sessions: FetchSessions;
  readonly watches: FetchWatches;
  readonly purgatory = new Purgatory();
  readonly budget: FetchBudget;

  constructor(
    out: FrontDoorOutbox,
    environment: Environment,
    { config, doorCount }: FrontDoorSettings,
    memory: ResponseMemory,
  ) {
    const { workerIndex, workerCount } = out;
    this.watches = new FetchWatches(out);
    this.cache = new FetchSessionCache({
      slots: Math.ceil(config.maxIncrementalFetchSessionCacheSlots / doorCount),
      partitionsMax: Math.ceil(SESSION_PARTITIONS_MAX / doorCount),
      workerIndex,
      workerCount,
      uint32: () => environment.uint32(),
    });
    this.sessions = new FetchSessions(this.cache);
    this.budget = new FetchBudget(memory);
  }

  connectionClosed(connectionId: number): void {
    this.purgatory.connectionClosed(connectionId);
  }
}
