// Whether a node is alive, so that it need not be started anew, and whether it is ready: clients can come, and another
// node may be restarted. Each answer says why not.

import type { NodeStanding } from "../../node/node-report.ts";
import type { Route } from "../route.ts";
import { json } from "../route.ts";

const live: Route = {
  method: "GET",
  path: "/health/live",
  answer: async (_, ask) => {
    const asked = await ask("alive", {});
    return asked.ok
      ? json(200, { status: "live", phase: asked.value.phase })
      : json(503, { status: "stuck", reasons: [asked.detail] });
  },
};

const ready: Route = {
  method: "GET",
  path: "/health/ready",
  answer: async (_, ask) => {
    const asked = await ask("standing", {});
    const reasons = asked.ok ? reasonsAgainst(asked.value) : [`${asked.detail}; a disk may hang`];
    const warnings = asked.ok ? warningsOf(asked.value) : [];
    const more = warnings.length > 0 ? { warnings } : {};
    return reasons.length === 0
      ? json(200, { status: "ready", ...more })
      : json(503, { status: "not ready", reasons, ...more });
  },
};

/**
 * A full disk by itself leaves a node ready. Disks of all nodes tend to fill up together, and then no node could be
 * reached to read or delete records.
 */
function warningsOf({ blockedDirectories }: NodeStanding): readonly string[] {
  return blockedDirectories.map(
    (path) => `the data directory ${path} takes no records: its disk is full or hangs`,
  );
}

/** Only this node's own state: otherwise one node's trouble would take all nodes out of service. */
export function reasonsAgainst(standing: NodeStanding): readonly string[] {
  const { nodeId, phase, workers, leaderId, lacksVote } = standing;
  if (phase !== "running") return [`the node is ${phase}`];
  const known = workers.flatMap((each) => each ?? []);
  const reasons = workers.flatMap((each, index) =>
    each === null ? [`worker ${index} does not answer`] : [],
  );
  if (leaderId < 0) {
    reasons.push("no controller is known: too few of the nodes in controller.quorum.voters answer");
  }
  if (lacksVote) {
    reasons.push(
      `this node has no vote yet; if it doesn't get one by itself, run gofka cluster quorum add ${nodeId}`,
    );
  }
  if (known.some(({ isFenced }) => isFenced)) {
    reasons.push("this broker is fenced: the controller does not send clients to it");
  }
  const failed = new Set(known.flatMap(({ failedDirectories }) => failedDirectories));
  for (const path of failed) reasons.push(`the data directory ${path} is offline`);
  const behind = known.reduce((sum, each) => sum + each.behind, 0);
  const replicas = known.reduce((sum, each) => sum + each.replicas, 0);
  const offline = known.reduce((sum, each) => sum + each.offline, 0);
  if (offline > 0) {
    reasons.push(
      `${offline} of its ${replicas} replicas are offline: their data directory has failed, isn't mounted or isn't in log.dirs`,
    );
  }
  if (behind > 0) reasons.push(`${behind} of its ${replicas} replicas are not in sync`);
  return reasons;
}

export const healthRoutes: readonly Route[] = [live, ready];
