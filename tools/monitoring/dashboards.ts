// All Grafana dashboards.

import { overview, quorum } from "./dashboards/cluster.ts";
import { group, topic } from "./dashboards/data.ts";
import { node, threads } from "./dashboards/nodes.ts";
import type { Dashboard } from "./description.ts";

export const dashboards: readonly Dashboard[] = [overview, topic, group, node, quorum, threads];
