// What no Kafka tells: threads, mailboxes and what workers send to one another, syncs, disks, certificates.

import { numbersOf } from "../../actors/meter/rows.ts";
import { Histogram } from "../../base/histogram.ts";
import { gofkaVersion } from "../../../protocol/src/base/version.ts";
import type { RuntimeReport } from "../../node/node-report.ts";
import type { ThreadVitals } from "../../runtime/vitals.ts";
import type { Facts } from "../facts.ts";
import type { Metric, Put } from "../metric.ts";
import { counter, gauge, histogram, labels } from "../metric.ts";
import { directoriesOf, sumOfWorkers } from "./broker.ts";
import { namesOf } from "./requests.ts";

/** Every worker, that of the metadata too. */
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
    "By how much a worker's event loop was late in the last minute or two: in the median, for one turn in a hundred, at most.",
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
    "Time in which a worker had something to do.",
    vital(({ activeMs }) => activeMs / 1000),
  ),
  threadCounter(
    "gofka_worker_idle_seconds_total",
    "Time in which it had not.",
    vital(({ idleMs }) => idleMs / 1000),
  ),
  threadGauge(
    "gofka_worker_heap_bytes",
    "Memory of a worker's objects.",
    vital(({ heapBytes }) => heapBytes),
  ),
  threadGauge(
    "gofka_worker_buffer_bytes",
    "Memory of a worker's buffers.",
    vital(({ externalBytes }) => externalBytes),
  ),
  threadGauge("gofka_actors", "Actors on a worker.", ({ stats }) => stats.actors),
  threadGauge(
    "gofka_mailbox_messages",
    "Messages that wait for their actor.",
    ({ stats }) => stats.mailboxMessages,
  ),
  threadGauge("gofka_mailbox_bytes", "What they weigh.", ({ stats }) => stats.mailboxBytes),
  threadGauge(
    "gofka_calls_pending",
    "Questions between actors that are not answered yet.",
    ({ stats }) => stats.pendingCalls,
  ),
  threadCounter(
    "gofka_turns_total",
    "Messages and steps that actors have dealt with.",
    ({ stats }) => stats.messagesHandled,
  ),
  threadCounter(
    "gofka_hops_total",
    "Envelopes that a worker has sent to others of its node.",
    ({ traffic }) => traffic.envelopesSent,
  ),
  threadCounter(
    "gofka_hop_bytes_total",
    "Bytes in them.",
    ({ traffic }) => traffic.envelopeBytesSent,
  ),
];

const followers = gauge(
  "gofka_follower_lag_records",
  "Records that the follower lacks which is furthest behind, over all partitions that this node leads.",
  ({ partitions }, put) => {
    put(
      "",
      partitions.most(({ followerLag }) => followerLag),
    );
  },
);

const unsent = gauge(
  "gofka_response_unsent_bytes",
  "Bytes of responses that clients have not taken yet.",
  (facts, put) =>
    put(
      "",
      sumOfWorkers(facts, ({ door }) => door?.unsentBytes ?? 0),
    ),
);

const directions = { in: "bytesIn", out: "bytesOut" } as const;

const peers = counter(
  "gofka_peer_bytes_total",
  "Bytes between nodes: `control` is the quorum's, `snapshot` the metadata's, `bulk` has records.",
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

/** Powers of two of microseconds: from a quarter of a millisecond to a minute. */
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
    "From a request to its response, less the time for which it waited for records or for other members of a group.",
    ({ apis }, put) => {
      for (const api of apis) putHistogram(put, { request: namesOf(api)[0]! }, api.time("localUs"));
    },
  ),
  histogram("gofka_sync_duration_seconds", "Syncs of files.", ({ workers }, put) => {
    for (const { index, report } of workers) {
      putHistogram(put, { worker: index }, new Histogram(numbersOf(report.syncs)));
    }
  }),
  gauge("gofka_syncs_waiting", "Files that wait for a sync.", ({ workers }, put) => {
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
    "Whether this node is to vote and has no vote yet: its disk was replaced, or it joins.",
    ({ raft }, put) => {
      if (raft !== null) put("", Number(raft.lacksVote));
    },
  ),
  gauge(
    "gofka_quorum_voter_caught_up",
    "Whether a voter answers, has its vote and has all metadata.",
    ({ raft }, put) => {
      for (const { nodeId, state } of raft?.voterStates ?? []) {
        put(labels({ voter: nodeId }), Number(state === "caughtUp"));
      }
    },
    { when: "from the active controller" },
  ),
  gauge(
    "gofka_topics_short_of_replicas",
    "Topics with fewer replicas than default.replication.factor or min.insync.replicas, although there are brokers for more.",
    ({ controller }, put) => {
      if (controller !== null) put("", controller.topicsShortOfReplicas);
    },
  ),
];

const disks: readonly Metric[] = [
  gauge(
    "gofka_broker_blocked_directories",
    "Data directories of a broker whose disks are full or hang. A node that waits for a disk may not answer scrapes itself.",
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
    "Whether a data directory takes no records because its disk is full or hangs. Always 0 on a node without others.",
    (facts, put) => {
      const blocked = facts.controller?.blockedDirectories ?? [];
      for (const { path } of directoriesOf(facts)) {
        put(labels({ directory: path }), Number(blocked.includes(path)));
      }
    },
  ),
  ofDisk("gofka_disk_free_bytes", "Room left where a data directory lies.", "freeBytes"),
  ofDisk("gofka_disk_size_bytes", "All room there.", "totalBytes"),
  gauge(
    "gofka_certificate_expires_timestamp_seconds",
    "Until when the certificate of a listener holds, as a Unix time.",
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
  "Bytes of requests (`in`) and responses (`out`) by user and client id. Those beyond a bound are summed.",
  ({ clients }, put) => {
    for (const { user, clientId, ...bytes } of clients) {
      for (const direction of ["in", "out"] as const) {
        put(labels({ client_id: clientId, user, direction }), bytes[direction]);
      }
    }
  },
  { when: "once a client has come" },
);

const itself: readonly Metric[] = [
  gauge("gofka_info", "1, with the release.", ({ report }, put) =>
    put(labels({ node: report.nodeId, version: gofkaVersion }), 1),
  ),
  gauge(
    "gofka_names_summed",
    "Topics, groups and clients without series of their own.",
    ({ memory }, put) => {
      put(labels({ kind: "topics" }), memory.topics.left);
      put(labels({ kind: "groups" }), memory.groups.left);
      put(labels({ kind: "clients" }), memory.clients.left);
    },
  ),
  gauge(
    "gofka_collect_duration_seconds",
    "How long the node took to tell all this.",
    ({ around }, put) => put("", around.collectedMs / 1000),
  ),
];

const process: readonly Metric[] = [
  counter("process_cpu_seconds_total", "Processor time of the process.", ({ around }, put) =>
    put("", around.process.cpuSeconds),
  ),
  gauge("process_resident_memory_bytes", "Memory of the process.", ({ around }, put) =>
    put("", around.process.residentBytes),
  ),
  gauge(
    "process_start_time_seconds",
    "When the process began, as a Unix time.",
    ({ around }, put) => put("", around.process.startedMs / 1000),
  ),
  gauge(
    "process_open_fds",
    "Files and sockets that are open.",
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
