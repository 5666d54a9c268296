// Server-sent notices that say which part of a cluster has changed, so a page can refresh at once.

import Type from "typebox";
import type { Static } from "typebox";
import { monotonicMs, pause, wallMs } from "../../../../protocol/src/base/timers.ts";
import { failureOf } from "../../errors.ts";
import { clusterRoute, eventStream } from "../../route.ts";
import { Long, oneOf } from "../../schemas.ts";
import type { Watched } from "./watcher.ts";
import { areas, Watcher } from "./watcher.ts";

/** Proxies close connections that stay silent, typically after a minute. */
const KEEP_ALIVE_MS = 15_000;

const Notice = Type.Object(
  {
    at_ms: Long,
    is_reachable: Type.Boolean({ description: "False while the cluster doesn't respond." }),
    changed: Type.Array(oneOf(areas), {
      description:
        "Empty in the first notice and in keep-alives. Lag and sizes aren't watched. On Apache Kafka, only changes of the nodes are noticed.",
    }),
  },
  { title: "ChangeNotice" },
);

export const watchChanges = clusterRoute(
  {
    id: "watchChanges",
    method: "GET",
    path: "/events",
    tag: "History",
    summary: "Stream a notice whenever topics, groups, nodes or settings change",
    response: Notice,
    streamedResponse: ["text/event-stream"],
  },
  ({ caller, signal }) => eventStream(notices(caller.state(Watcher), signal)),
);

async function* notices(
  watcher: Watcher,
  signal: AbortSignal,
): AsyncGenerator<Static<typeof Notice>> {
  let seen: Watched["versions"] | undefined;
  let sent = { isReachable: true, atMs: -Infinity };
  while (!signal.aborted && !watcher.isClosed) {
    const versions = await versionsOf(watcher);
    const isReachable = versions !== undefined;
    const changed = areas.filter(
      (area) => seen !== undefined && (versions ?? seen)[area] !== seen[area],
    );
    seen = versions ?? seen;
    if (
      changed.length > 0 ||
      isReachable !== sent.isReachable ||
      monotonicMs() - sent.atMs >= KEEP_ALIVE_MS
    ) {
      sent = { isReachable, atMs: monotonicMs() };
      yield { at_ms: wallMs(), is_reachable: isReachable, changed };
    }
    // All streams wake up at the same time, so they share one poll.
    await pause(watcher.pollEveryMs - (monotonicMs() % watcher.pollEveryMs));
  }
}

/** Returns undefined if the cluster is unreachable. */
async function versionsOf(watcher: Watcher): Promise<Watched["versions"] | undefined> {
  try {
    return (await watcher.poll()).versions;
  } catch (error) {
    return void failureOf(error);
  }
}
