// Everything that fetches of one worker share: sessions, standing watches, parked fetches, and the
// memory their answers may take.

import type { Environment } from "../../../runtime/actor.ts";
import type { ResponseMemory } from "../connection/memory.ts";
import type { FrontDoorOutbox } from "../services.ts";
import type { FrontDoorSettings } from "../messages.ts";
import { FetchBudget } from "./reader.ts";
import { FetchSessionCache, FetchSessions } from "./sessions.ts";
import { FetchWatches, Purgatory } from "./watches.ts";

/** Partitions that all sessions of a node name together, some 300 bytes each. */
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
