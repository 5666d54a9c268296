// Connection and thread utilization metrics: Kafka's `socket-server-metrics`, `SocketServer` and
// `Processor`. Workers take the place of Kafka's network processors.

import type { ListenerCounts } from "../../actors/front-door/counters/reading.ts";
import { addUp } from "../../actors/front-door/counters/reading.ts";
import type { RuntimeReport } from "../../node/node-report.ts";
import type { Facts } from "../facts.ts";
import type { Metric, Put } from "../metric.ts";
import { counter, gauge, labels } from "../metric.ts";

type Socket = ListenerCounts & {
  readonly labels: string;
  readonly requests: number;
  readonly bytesIn: number;
  readonly bytesOut: number;
};

function socketsOf({ workers }: Facts): readonly Socket[] {
  return workers.flatMap(({ index, report: { counters } }) => {
    const { apis, listeners } = addUp(counters === null ? [] : [counters]);
    return [...listeners].map(([listener, counts]) => {
      const own = apis.filter((api) => api.listener === listener);
      const sum = (of: (api: (typeof own)[number]) => number): number =>
        own.reduce((all, api) => all + of(api), 0);
      return {
        ...counts,
        labels: labels({ listener, networkProcessor: index }),
        requests: sum(({ requestBytes }) => requestBytes.count),
        bytesIn: sum(({ requestBytes }) => requestBytes.sum),
        bytesOut: sum(({ responseBytes }) => responseBytes),
      };
    });
  });
}

/** Caches the sums, so that they are computed once per reading. */
const known = new WeakMap<Facts, readonly Socket[]>();
function each(facts: Facts, visit: (socket: Socket) => void): void {
  const sockets = known.get(facts) ?? socketsOf(facts);
  known.set(facts, sockets);
  sockets.forEach(visit);
}

const full = (name: string): string => `kafka_server_socket_server_metrics_${name}`;

const ofSocket = (name: string, help: string, of: (socket: Socket) => number): Metric =>
  gauge(full(name), help, (facts, put) => each(facts, (socket) => put(socket.labels, of(socket))));

/** Declares a counter and its per-second rate. */
const counted = (name: string, help: string, of: (socket: Socket) => number): readonly Metric[] => [
  counter(full(`${name}_total`), help, (facts, put) =>
    each(facts, (socket) => put(socket.labels, of(socket))),
  ),
  gauge(full(`${name}_rate`), `Recent rate per second: ${help}`, (facts, put) =>
    each(facts, (socket) => {
      const key = `${name} ${socket.labels}`;
      put(socket.labels, facts.memory.recent.rate(key, of(socket)));
    }),
  ),
];

const connections: readonly Metric[] = [
  ofSocket("connection_count", "Open client connections.", ({ opened, closed }) => opened - closed),
  ...counted("connection_creation", "Connections that were opened.", ({ opened }) => opened),
  ...counted("connection_close", "Connections that were closed.", ({ closed }) => closed),
  ofSocket(
    "expired_connections_killed_count",
    "Connections that were closed for being idle.",
    ({ expired }) => expired,
  ),
  ...counted("successful_authentication", "Successful logins.", ({ loggedIn }) => loggedIn),
  ...counted("failed_authentication", "Failed logins.", ({ loginsFailed }) => loginsFailed),
  ...counted("incoming_byte", "Bytes of requests.", ({ bytesIn }) => bytesIn),
  ...counted("outgoing_byte", "Bytes of responses.", ({ bytesOut }) => bytesOut),
  ...counted("request", "Requests.", ({ requests }) => requests),
  ...counted("response", "Responses.", ({ requests }) => requests),
  ...counted("network_io", "Requests and responses.", ({ requests }) => 2 * requests),
  ofSocket("request_size_avg", "Average request size in bytes.", ({ bytesIn, requests }) =>
    requests === 0 ? 0 : bytesIn / requests,
  ),
  gauge(
    full("connections_software"),
    "Connections by client library.",
    ({ workers }, put) => {
      for (const { index, report } of workers) {
        for (const { listener, name, version, connections: count } of report.door?.clientSoftware ??
          []) {
          const software = { clientSoftwareName: name, clientSoftwareVersion: version };
          put(labels({ ...software, listener, networkProcessor: index }), count);
        }
      }
    },
    { when: "while clients are connected" },
  ),
];

/** Returns the fraction of recent time that a thread was idle. */
export function idleShare({ memory }: Facts, key: string, { vitals }: RuntimeReport): number {
  if (vitals === null) return 1;
  return memory.recent.share(`idle ${key}`, vitals.idleMs, vitals.activeMs);
}

function idleOnAverage(facts: Facts, key: string): number {
  const shares = facts.workers.map(({ index, report }) =>
    idleShare(facts, `${key} ${index}`, report),
  );
  return shares.length === 0 ? 0 : shares.reduce((sum, share) => sum + share, 0) / shares.length;
}

const idle = (name: string, help: string): Metric =>
  gauge(name, help, (facts, put) => put("", idleOnAverage(facts, name)));

function sumOfDoors({ workers }: Facts, of: "admittedBytes" | "admittedBytesMax"): number {
  return workers.reduce((sum, { report }) => sum + (report.door?.[of] ?? 0), 0);
}

const pool = (name: string, help: string, of: (facts: Facts) => number): Metric =>
  gauge(`kafka_network_socketserver_${name}`, help, (facts, put: Put) => put("", of(facts)));

const threads: readonly Metric[] = [
  gauge(
    "kafka_network_processor_idle_percent",
    "Fraction of time that a worker was idle, from 0 to 1.",
    (facts, put) => {
      for (const { index, report } of facts.workers) {
        put(labels({ networkProcessor: index }), idleShare(facts, `processor ${index}`, report));
      }
    },
  ),
  idle(
    "kafka_network_socketserver_networkprocessoravgidle_percent",
    "Average fraction of time that workers were idle, from 0 to 1.",
  ),
  idle(
    "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
    "Average fraction of time that workers were idle. Workers both read and handle requests.",
  ),
  idle(
    "kafka_server_kafkarequesthandlerpool_brokerrequesthandleravgidle_percent",
    "Average fraction of time that the workers for client requests were idle.",
  ),
  gauge(
    "kafka_server_kafkarequesthandlerpool_controllerrequesthandleravgidle_percent",
    "Fraction of time that the metadata worker was idle, from 0 to 1.",
    (facts, put) => {
      const { metadata } = facts.report;
      if (metadata !== null) put("", idleShare(facts, "controller", metadata));
    },
  ),
  gauge(
    "kafka_network_requestchannel_requestqueuesize",
    "Requests waiting for memory before they can be read.",
    ({ workers }, put) =>
      put(
        "",
        workers.reduce((sum, { report }) => sum + (report.door?.admissionsWaiting ?? 0), 0),
      ),
  ),
  pool("memorypoolavailable", "Memory available for incoming requests, in bytes.", (facts) => {
    return sumOfDoors(facts, "admittedBytesMax") - sumOfDoors(facts, "admittedBytes");
  }),
  pool("memorypoolused", "Bytes of requests in memory.", (facts) => {
    return sumOfDoors(facts, "admittedBytes");
  }),
  pool("expiredconnectionskilledcount", "Connections that were closed for being idle.", (facts) =>
    [...facts.counts.listeners.values()].reduce((sum, { expired }) => sum + expired, 0),
  ),
];

export const socketMetrics: readonly Metric[] = [...connections, ...threads];
