// The command table. Each command has its own file under verbs/, which declares its options and
// output and is loaded only when the command runs.

import type { Verb } from "./frame/verb.ts";

/** Shape of a file under verbs/. */
export type VerbFile = { readonly command: Verb };
export type Load = () => Promise<VerbFile>;

export type Noun = {
  readonly description: string;
  readonly verbs: Readonly<Record<string, Load>>;
  /** Subcommands that have their own parser and help page. */
  readonly own?: {
    readonly verbs: readonly string[];
    readonly page: () => Promise<string>;
  };
};

export const nouns: Readonly<Record<string, Noun>> = {
  topics: {
    description: "manage topics",
    verbs: {
      list: () => import("./verbs/topics/list.ts"),
      describe: () => import("./verbs/topics/describe.ts"),
      create: () => import("./verbs/topics/create.ts"),
      delete: () => import("./verbs/topics/delete.ts"),
      alter: () => import("./verbs/topics/alter.ts"),
      "add-partitions": () => import("./verbs/topics/add-partitions.ts"),
      trim: () => import("./verbs/topics/trim.ts"),
      copy: () => import("./verbs/topics/copy.ts"),
      export: () => import("./verbs/topics/export.ts"),
      import: () => import("./verbs/topics/import.ts"),
    },
  },
  groups: {
    description: "inspect and manage consumer groups",
    verbs: {
      list: () => import("./verbs/groups/list.ts"),
      describe: () => import("./verbs/groups/describe.ts"),
      watch: () => import("./verbs/groups/watch.ts"),
      explain: () => import("./verbs/groups/explain.ts"),
      reset: () => import("./verbs/groups/reset.ts"),
      delete: () => import("./verbs/groups/delete.ts"),
    },
  },
  streams: {
    description: "inspect and reset streams applications",
    verbs: {
      list: () => import("./verbs/streams/list.ts"),
      describe: () => import("./verbs/streams/describe.ts"),
      reset: () => import("./verbs/streams/reset.ts"),
    },
  },
  cluster: {
    description: "manage a cluster, or run one on this machine",
    verbs: {
      info: () => import("./verbs/cluster/info.ts"),
      health: () => import("./verbs/cluster/health.ts"),
      wait: () => import("./verbs/cluster/wait.ts"),
      quorum: () => import("./verbs/cluster/quorum.ts"),
      "quorum add": () => import("./verbs/cluster/quorum-add.ts"),
      "quorum remove": () => import("./verbs/cluster/quorum-remove.ts"),
      "quorum recover": () => import("./verbs/cluster/quorum-recover.ts"),
      unregister: () => import("./verbs/cluster/unregister.ts"),
      features: () => import("./verbs/cluster/features.ts"),
      configs: () => import("./verbs/cluster/configs.ts"),
      alter: () => import("./verbs/cluster/alter.ts"),
    },
    own: {
      verbs: ["start", "stop", "kill", "pause", "resume", "replicate", "status"],
      page: async () => (await import("./cluster/arguments.ts")).clusterUsage,
    },
  },
  partitions: {
    description: "manage partition leaders and replicas",
    verbs: {
      leaders: () => import("./verbs/partitions/leaders.ts"),
      elect: () => import("./verbs/partitions/elect.ts"),
      reassign: () => import("./verbs/partitions/reassign.ts"),
      moves: () => import("./verbs/partitions/moves.ts"),
    },
  },
  transactions: {
    description: "inspect transactions and abort hanging ones",
    verbs: {
      list: () => import("./verbs/transactions/list.ts"),
      describe: () => import("./verbs/transactions/describe.ts"),
      "find-hanging": () => import("./verbs/transactions/find-hanging.ts"),
      abort: () => import("./verbs/transactions/abort.ts"),
    },
  },
  acls: {
    description: "manage access control lists",
    verbs: {
      list: () => import("./verbs/acls/list.ts"),
      create: () => import("./verbs/acls/create.ts"),
      delete: () => import("./verbs/acls/delete.ts"),
    },
  },
  users: {
    description: "manage SCRAM users",
    verbs: {
      list: () => import("./verbs/users/list.ts"),
      set: () => import("./verbs/users/set.ts"),
      delete: () => import("./verbs/users/delete.ts"),
    },
  },
  quotas: {
    description: "manage client quotas",
    verbs: {
      list: () => import("./verbs/quotas/list.ts"),
      set: () => import("./verbs/quotas/set.ts"),
    },
  },
  profile: {
    description: "save how to connect to a cluster under a name",
    verbs: {
      list: () => import("./verbs/profile/list.ts"),
      show: () => import("./verbs/profile/show.ts"),
      create: () => import("./verbs/profile/create.ts"),
      set: () => import("./verbs/profile/set.ts"),
      use: () => import("./verbs/profile/use.ts"),
      delete: () => import("./verbs/profile/delete.ts"),
    },
  },
  bench: {
    description: "measure throughput and latency",
    verbs: {
      produce: () => import("./verbs/bench/produce.ts"),
      consume: () => import("./verbs/bench/consume.ts"),
      e2e: () => import("./verbs/bench/e2e.ts"),
    },
  },
  dump: {
    description: "inspect the files in a data directory",
    verbs: {
      batches: () => import("./verbs/dump/batches.ts"),
      records: () => import("./verbs/dump/records.ts"),
    },
  },
};

/** Joins a two-word subcommand, such as `quorum add`, into one argument. */
export function withVerbJoined(words: readonly string[]): readonly string[] {
  const [noun = "", first, second, ...rest] = words;
  const joined = `${first} ${second}`;
  const isKnown = Object.hasOwn(nouns, noun) && Object.hasOwn(nouns[noun]!.verbs, joined);
  return isKnown ? [noun, joined, ...rest] : words;
}

/** Commands without subcommands. */
export const singles: Readonly<
  Record<string, { readonly description: string; readonly load: Load }>
> = {
  console: {
    description: "serve the web console and the REST API for any cluster",
    load: () => import("./verbs/console.ts"),
  },
  consume: { description: "read records from topics", load: () => import("./verbs/consume.ts") },
  dev: { description: "start a local node for development", load: () => import("./verbs/dev.ts") },
  doctor: {
    description: "diagnose why clients can't connect to a cluster",
    load: () => import("./verbs/doctor.ts"),
  },
  history: {
    description: "show what changed in a cluster, when and why",
    load: () => import("./verbs/history.ts"),
  },
  produce: { description: "write records to a topic", load: () => import("./verbs/produce.ts") },
  "log-dirs": {
    description: "show disk usage of the brokers' data directories",
    load: () => import("./verbs/log-dirs.ts"),
  },
  completion: {
    description: "print a shell completion script",
    load: () => import("./verbs/completion.ts"),
  },
};

/** Commands that src/main.ts dispatches directly. Each has its own parser and help page. */
export const others: Readonly<Record<string, string>> = {
  start: "start a node",
  secure: "create certificates, an admin user and secure settings",
  compat: "run drop-in replacements for Kafka's tools",
  wire: "convert Kafka protocol messages to and from JSON",
};
