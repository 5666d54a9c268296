// The console's screens, and the addresses that lead to them.

import type { ComponentType } from "preact";
import type { SessionCluster } from "../api/operations.ts";
import type { PastProps, ScreenProps } from "../kit/index.ts";

export type Route = {
  /** The path below the cluster. `:name` matches any segment, and `:tab` any or none. */
  readonly path: string;
  readonly title: string;
  /** The heading in the navigation. Without one, the screen isn't listed there. */
  readonly section?: "" | "Change" | "Access" | "More";
  readonly screen: () => Promise<ComponentType<ScreenProps>>;
  /** Replaces the screen while a moment is picked. Null: the screen shows the moment itself. */
  readonly past?: (() => Promise<ComponentType<PastProps>>) | null;
  /** Default: every cluster has the screen. */
  readonly isOn?: (cluster: SessionCluster) => boolean;
  readonly needsNoLogin?: true;
};

/** The first match applies. */
export const routes: readonly Route[] = [
  {
    ...{ path: "", title: "Overview", section: "" },
    screen: async () => (await import("../screens/overview/overview.tsx")).OverviewScreen,
    past: async () => (await import("../timeline/past-overview.tsx")).PastOverview,
  },
  {
    ...{ path: "topics", title: "Topics", section: "" },
    screen: async () => (await import("../screens/topics/topics.tsx")).TopicsScreen,
  },
  {
    ...{ path: "topics/:name/produce", title: "Produce" },
    screen: async () => (await import("../screens/produce/produce.tsx")).ProduceScreen,
  },
  {
    ...{ path: "topics/:name/:tab", title: "Topic" },
    screen: async () => (await import("../screens/topics/topic.tsx")).TopicScreen,
    past: async () => (await import("../timeline/past-topic.tsx")).PastTopic,
  },
  {
    ...{ path: "groups", title: "Groups", section: "" },
    screen: async () => (await import("../screens/groups/groups.tsx")).GroupsScreen,
  },
  {
    ...{ path: "groups/:name/:tab", title: "Group" },
    screen: async () => (await import("../screens/groups/group.tsx")).GroupScreen,
    past: async () => (await import("../timeline/past-group.tsx")).PastGroup,
  },
  {
    ...{ path: "nodes", title: "Nodes", section: "" },
    screen: async () => (await import("../screens/nodes/nodes.tsx")).NodesScreen,
    past: async () => (await import("../timeline/past-nodes.tsx")).PastNodes,
  },
  {
    ...{ path: "nodes/:name/:tab", title: "Node" },
    screen: async () => (await import("../screens/nodes/node.tsx")).NodeScreen,
  },
  {
    ...{ path: "connectors", title: "Connectors", section: "" },
    screen: async () => (await import("../screens/connectors/connectors.tsx")).ConnectorsScreen,
    isOn: ({ has_connect }) => has_connect,
  },
  {
    ...{ path: "history", title: "History", section: "Change" },
    screen: async () => (await import("../screens/history/history.tsx")).HistoryScreen,
    past: null,
    isOn: ({ is_gofka }) => is_gofka,
  },
  {
    ...{ path: "reassignments", title: "Reassignments", section: "Change" },
    screen: async () =>
      (await import("../screens/reassignments/reassignments.tsx")).ReassignmentsScreen,
  },
  {
    ...{ path: "transactions", title: "Transactions", section: "Change" },
    screen: async () =>
      (await import("../screens/transactions/transactions.tsx")).TransactionsScreen,
  },
  {
    ...{ path: "users", title: "Users", section: "Access" },
    screen: async () => (await import("../screens/users/users.tsx")).UsersScreen,
  },
  {
    ...{ path: "acls", title: "ACLs", section: "Access" },
    screen: async () => (await import("../screens/acls/acls.tsx")).AclsScreen,
  },
  {
    ...{ path: "quotas", title: "Quotas", section: "Access" },
    screen: async () => (await import("../screens/quotas/quotas.tsx")).QuotasScreen,
  },
  {
    ...{ path: "api", title: "API", section: "More", past: null, needsNoLogin: true },
    screen: async () => (await import("../screens/api/api.tsx")).ApiScreen,
  },
];

export type Match = ScreenProps & { readonly route: Route };

export function matchRoute(segments: readonly string[]): Match | undefined {
  for (const route of routes) {
    const parts = route.path.split("/").filter(Boolean);
    const fits = (part: string, index: number): boolean =>
      part === ":tab" || (part === ":name" ? index < segments.length : part === segments[index]);
    if (segments.length > parts.length || !parts.every(fits)) continue;
    const valueOf = (part: string): string => segments[parts.indexOf(part)] ?? "";
    return { route, name: valueOf(":name"), tab: valueOf(":tab") };
  }
  return undefined;
}

/** Returns the screens that the navigation lists for a cluster. */
export function listedRoutes(cluster: SessionCluster): readonly Route[] {
  return routes.filter(({ section, isOn }) => section !== undefined && (isOn?.(cluster) ?? true));
}
