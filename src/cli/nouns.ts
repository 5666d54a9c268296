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
    description: "topics, their partitions and settings",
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
    description: "groups of consumers: how far they are, and why they stand still",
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
    description: "applications of streams: how far they are, and how they begin anew",
    verbs: {
      list: () => import("./verbs/streams/list.ts"),
      describe: () => import("./verbs/streams/describe.ts"),
      reset: () => import("./verbs/streams/reset.ts"),
    },
  },
  cluster: {
    description: "the cluster as a whole, or one of several nodes on this machine",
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
    description: "who leads them, and where their replicas are",
    verbs: {
      leaders: () => import("./verbs/partitions/leaders.ts"),
      elect: () => import("./verbs/partitions/elect.ts"),
      reassign: () => import("./verbs/partitions/reassign.ts"),
      moves: () => import("./verbs/partitions/moves.ts"),
    },
  },
  transactions: {
    description: "transactions, and those that hang",
    verbs: {
      list: () => import("./verbs/transactions/list.ts"),
      describe: () => import("./verbs/transactions/describe.ts"),
      "find-hanging": () => import("./verbs/transactions/find-hanging.ts"),
      abort: () => import("./verbs/transactions/abort.ts"),
    },
  },
  acls: {
    description: "who may do what",
    verbs: {
      list: () => import("./verbs/acls/list.ts"),
      create: () => import("./verbs/acls/create.ts"),
      delete: () => import("./verbs/acls/delete.ts"),
    },
  },
  users: {
    description: "who can log in by SCRAM",
    verbs: {
      list: () => import("./verbs/users/list.ts"),
      set: () => import("./verbs/users/set.ts"),
      delete: () => import("./verbs/users/delete.ts"),
    },
  },
  quotas: {
    description: "how much somebody may send, fetch or ask",
    verbs: {
      list: () => import("./verbs/quotas/list.ts"),
      set: () => import("./verbs/quotas/set.ts"),
    },
  },
  bench: {
    description: "how fast a cluster is, in the words of Kafka's own tools",
    verbs: {
      produce: () => import("./verbs/bench/produce.ts"),
      consume: () => import("./verbs/bench/consume.ts"),
      e2e: () => import("./verbs/bench/e2e.ts"),
    },
  },
  dump: {
    description: "what is in the files of a data directory",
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
  consume: { description: "shows the records of topics", load: () => import("./verbs/consume.ts") },
  dev: { description: "starts a node for a developer's day", load: () => import("./verbs/dev.ts") },
  doctor: {
    description: "finds out why clients cannot reach a cluster, and which line to change",
    load: () => import("./verbs/doctor.ts"),
  },
  history: {
    description: "tells what changed in a cluster, when and why",
    load: () => import("./verbs/history.ts"),
  },
  produce: { description: "writes records to a topic", load: () => import("./verbs/produce.ts") },
  "log-dirs": {
    description: "what lies in the directories of brokers, and how much room is left",
    load: () => import("./verbs/log-dirs.ts"),
  },
  completion: {
    description: "lets a shell complete what is typed behind gofka",
    load: () => import("./verbs/completion.ts"),
  },
};

/** Commands that src/main.ts dispatches directly. Each has its own parser and help page. */
export const others: Readonly<Record<string, string>> = {
  start: "starts one node and serves clients until it is told to stop",
  secure: "makes certificates, a user and settings",
  compat: "answers as Kafka's own tools do, for scripts that have their flags",
  wire: "turns bytes of Kafka's protocol into JSON and back",
};
