// Metrics that Kafka doesn't have: threads, mailboxes, traffic between workers, syncs, disks and
// certificates.

import { numbersOf } from "../../actors/meter/rows.ts";
import { Histogram } from "../../base/histogram.ts";
import { gofkaVersion } from "../../../protocol/src/base/version.ts";
import type { RuntimeReport } from "../../node/node-report.ts";
import type { ThreadVitals } from "../../runtime/ports.ts";
import type { Facts } from "../facts.ts";
import type { Metric, Put } from "../metric.ts";
import { counter, gauge, histogram, labels } from "../metric.ts";
import { directoriesOf, sumOfWorkers } from "./broker.ts";
import { namesOf } from "./requests.ts";

/** Yields every worker, including the metadata worker. */
function* threadsOf({ workers, aside }: Facts): Generator<[labels: string, RuntimeReport]> {
  for (const { index, report } of workers) yield [labels({ worker: index }), report];
  if (aside !== undefined) yield [labels({ worker: "metadata" }), aside];
}

const ofThread =
  (declare: typeof gauge) =>
  (name: string, help: string, of: (report: RuntimeReport) => number): Metric =>
    declare(name, help, (facts, put) => {
      for (const [thread, report] of threadsOf(facts)) put(thread, of(report));
    });
const threadGauge = ofThread(gauge);
const threadCounter = ofThread(counter);

const vital = (of: (vitals: ThreadVitals) => number) => (report: RuntimeReport) =>
  report.vitals === null ? 0 : of(report.vitals);

const threads: readonly Metric[] = [
  gauge(
    "gofka_event_loop_delay_seconds",
    "Event loop delay of a worker over the last minute or two: median, 99th percentile and maximum.",
    (facts, put) => {
      const { workers, aside } = facts;
      const all = workers.map(({ index, report }) => [String(index), report] as const);
      for (const [worker, { vitals }] of [
        ...all,
        ...(aside ? [["metadata", aside] as const] : []),
      ]) {
        if (vitals === null) continue;
        const { median, p99, max } = vitals.delayMs;
        put(labels({ percentile: 50, worker }), median / 1000);
        put(labels({ percentile: 99, worker }), p99 / 1000);
        put(labels({ percentile: 100, worker }), max / 1000);
      }
    },
  ),
  threadCounter(
    "gofka_worker_active_seconds_total",
    "Time that a worker was busy.",
    vital(({ activeMs }) => activeMs / 1000),
  ),
  threadCounter(
    "gofka_worker_idle_seconds_total",
    "Time that a worker was idle.",
    vital(({ idleMs }) => idleMs / 1000),
  ),
  threadGauge(
    "gofka_worker_heap_bytes",
    "Heap memory that a worker uses.",
    vital(({ heapBytes }) => heapBytes),
  ),
  threadGauge(
    "gofka_worker_buffer_bytes",
    "Buffer memory that a worker uses.",
    vital(({ externalBytes }) => externalBytes),
  ),
  threadGauge("gofka_actors", "Actors on a worker.", ({ stats }) => stats.actors),
  threadGauge(
    "gofka_mailbox_messages",
    "Messages waiting in actor mailboxes.",
    ({ stats }) => stats.mailboxMessages,
  ),
  threadGauge(
    "gofka_mailbox_bytes",
    "Size of the messages waiting in actor mailboxes.",
    ({ stats }) => stats.mailboxBytes,
  ),
  threadGauge(
    "gofka_calls_pending",
    "Calls between actors that are waiting for a reply.",
    ({ stats }) => stats.pendingCalls,
  ),
  threadCounter(
    "gofka_turns_total",
    "Messages and routine steps that actors have processed.",
    ({ stats }) => stats.messagesHandled,
  ),
  threadCounter(
    "gofka_hops_total",
    "Envelopes sent to other workers on this node.",
    ({ traffic }) => traffic.envelopesSent,
  ),
  threadCounter(
    "gofka_hop_bytes_total",
    "Bytes sent to other workers on this node.",
    ({ traffic }) => traffic.envelopeBytesSent,
  ),
];

const followers = gauge(
  "gofka_follower_lag_records",
  "Largest follower lag in records, across all partitions that this node leads.",
  ({ partitions }, put) => {
    put(
      "",
      partitions.most(({ followerLag }) => followerLag),
    );
  },
);

const unsent = gauge(
  "gofka_response_unsent_bytes",
  "Response bytes that clients haven't read yet.",
  (facts, put) =>
    put(
      "",
      sumOfWorkers(facts, ({ door }) => door?.unsentBytes ?? 0),
    ),
);

const directions = { in: "bytesIn", out: "bytesOut" } as const;

const peers = counter(
  "gofka_peer_bytes_total",
  "Bytes between nodes: `control` for the quorum, `snapshot` for metadata snapshots, `bulk` for records.",
  (facts, put) => {
    for (const lane of ["control", "snapshot", "bulk"] as const) {
      for (const [direction, of] of Object.entries(directions)) {
        const own = facts.aside?.traffic.lanes[lane][of] ?? 0;
        put(
          labels({ direction, lane }),
          own + sumOfWorkers(facts, ({ traffic }) => traffic.lanes[lane][of]),
        );
      }
    }
  },
);

/** Bucket bounds as powers of two of microseconds, from about 0.25 ms to a minute. */
const POWERS = [8, 10, 12, 14, 16, 18, 20, 22, 24, 26];

function putHistogram(
  put: Put,
  named: Readonly<Record<string, string | number>>,
  measured: Histogram,
): void {
  for (const power of POWERS) {
    put(labels({ ...named, le: 2 ** power / 1e6 }), measured.below(power), "_bucket");
  }
  put(labels({ ...named, le: "+Inf" }), measured.count, "_bucket");
  put(labels(named), measured.sum / 1e6, "_sum");
  put(labels(named), measured.count, "_count");
}

const times: readonly Metric[] = [
  histogram(
    "gofka_request_duration_seconds",
    "Request duration, excluding time spent waiting for records or for other group members.",
    ({ apis }, put) => {
      for (const api of apis) putHistogram(put, { request: namesOf(api)[0]! }, api.time("localUs"));
    },
  ),
  histogram("gofka_sync_duration_seconds", "File sync duration.", ({ workers }, put) => {
    for (const { index, report } of workers) {
      putHistogram(put, { worker: index }, new Histogram(numbersOf(report.syncs)));
    }
  }),
  gauge("gofka_syncs_waiting", "Files waiting for a sync.", ({ workers }, put) => {
    for (const { index, report } of workers) put(labels({ worker: index }), report.syncsWaiting);
  }),
];

const ofDisk = (name: string, help: string, of: "freeBytes" | "totalBytes"): Metric =>
  gauge(name, help, (facts, put) => {
    for (const directory of directoriesOf(facts)) {
      if (directory[of] >= 0) put(labels({ directory: directory.path }), directory[of]);
    }
  });

const redundancy: readonly Metric[] = [
  gauge(
    "gofka_quorum_vote_missing",
    "Whether this node should be a voter but isn't yet, because it's joining or its disk was replaced.",
    ({ raft }, put) => {
      if (raft !== null) put("", Number(raft.lacksVote));
    },
  ),
  gauge(
    "gofka_quorum_voter_caught_up",
    "Whether a voter is responding, has its vote and is caught up on metadata.",
    ({ raft }, put) => {
      for (const { nodeId, state } of raft?.voterStates ?? []) {
        put(labels({ voter: nodeId }), Number(state === "caughtUp"));
      }
    },
    { when: "from the active controller" },
  ),
  gauge(
    "gofka_topics_short_of_replicas",
    "Topics with fewer replicas than default.replication.factor or min.insync.replicas, even though there are enough brokers.",
    ({ controller }, put) => {
      if (controller !== null) put("", controller.topicsShortOfReplicas);
    },
  ),
];

const disks: readonly Metric[] = [
  gauge(
    "gofka_broker_blocked_directories",
    "Data directories of a broker whose disks are full or hung. A node with a hung disk may not answer scrapes itself.",
    ({ controller }, put) => {
      if (controller?.isActive !== true) return;
      for (const { brokerId, isFenced, blockedDirectories } of controller.brokers) {
        if (!isFenced) put(labels({ broker: brokerId }), blockedDirectories);
      }
    },
    { when: "from the active controller" },
  ),
  gauge(
    "gofka_disk_blocked",
    "Whether a data directory rejects records because its disk is full or hung. Always 0 on a single node.",
    (facts, put) => {
      const blocked = facts.controller?.blockedDirectories ?? [];
      for (const { path } of directoriesOf(facts)) {
        put(labels({ directory: path }), Number(blocked.includes(path)));
      }
    },
  ),
  ofDisk("gofka_disk_free_bytes", "Free space on a data directory's disk.", "freeBytes"),
  ofDisk("gofka_disk_size_bytes", "Total size of a data directory's disk.", "totalBytes"),
  gauge(
    "gofka_certificate_expires_timestamp_seconds",
    "Expiration time of a listener's certificate, in Unix time.",
    ({ around }, put) => {
      for (const { listener, expiresMs } of around.certificates) {
        put(labels({ listener }), expiresMs / 1000);
      }
    },
    { when: "for listeners with TLS" },
  ),
];

const clientBytes = counter(
  "gofka_client_bytes_total",
  "Bytes of requests (`in`) and responses (`out`) by user and client id. Clients beyond the series limit are summed.",
  ({ clients }, put) => {
    for (const { user, clientId, ...bytes } of clients) {
      for (const direction of ["in", "out"] as const) {
        put(labels({ client_id: clientId, user, direction }), bytes[direction]);
      }
    }
  },
  { when: "once a client has connected" },
);

const itself: readonly Metric[] = [
  gauge("gofka_info", "Always 1. The labels have the node ID and the version.", ({ report }, put) =>
    put(labels({ node: report.nodeId, version: gofkaVersion }), 1),
  ),
  gauge(
    "gofka_names_summed",
    "Topics, groups and clients that are summed instead of having their own series.",
    ({ memory }, put) => {
      put(labels({ kind: "topics" }), memory.topics.left);
      put(labels({ kind: "groups" }), memory.groups.left);
      put(labels({ kind: "clients" }), memory.clients.left);
    },
  ),
  gauge(
    "gofka_collect_duration_seconds",
    "Time that it took to collect these metrics.",
    ({ around }, put) => put("", around.collectedMs / 1000),
  ),
];

const process: readonly Metric[] = [
  counter("process_cpu_seconds_total", "CPU time of the process.", ({ around }, put) =>
    put("", around.process.cpuSeconds),
  ),
  gauge("process_resident_memory_bytes", "Resident memory of the process.", ({ around }, put) =>
    put("", around.process.residentBytes),
  ),
  gauge(
    "process_start_time_seconds",
    "Start time of the process, in Unix time.",
    ({ around }, put) => put("", around.process.startedMs / 1000),
  ),
  gauge(
    "process_open_fds",
    "Open files and sockets.",
    ({ around }, put) => {
      if (around.process.openFiles !== null) put("", around.process.openFiles);
    },
    { when: "on Linux" },
  ),
];

export const gofkaMetrics: readonly Metric[] = [
  clientBytes,
  ...itself,
  ...threads,
  peers,
  followers,
  unsent,
  ...times,
  ...redundancy,
  ...disks,
  ...process,
];
