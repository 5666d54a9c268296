// Connections by listener and worker, which takes the place of Kafka's network processors: `socket-server-metrics`,
// `SocketServer`, `Processor`, and how busy threads are.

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

/** Adding up once a reading is enough for all of these. */
const known = new WeakMap<Facts, readonly Socket[]>();
function each(facts: Facts, visit: (socket: Socket) => void): void {
  const sockets = known.get(facts) ?? socketsOf(facts);
  known.set(facts, sockets);
  sockets.forEach(visit);
}

const full = (name: string): string => `kafka_server_socket_server_metrics_${name}`;

const ofSocket = (name: string, help: string, of: (socket: Socket) => number): Metric =>
  gauge(full(name), help, (facts, put) => each(facts, (socket) => put(socket.labels, of(socket))));

/** A counter, and by how much it grows in a second. */
const counted = (name: string, help: string, of: (socket: Socket) => number): readonly Metric[] => [
  counter(full(`${name}_total`), help, (facts, put) =>
    each(facts, (socket) => put(socket.labels, of(socket))),
  ),
  gauge(full(`${name}_rate`), `A second, lately: ${help}`, (facts, put) =>
    each(facts, (socket) => {
      const key = `${name} ${socket.labels}`;
      put(socket.labels, facts.memory.recent.rate(key, of(socket)));
    }),
  ),
];

const connections: readonly Metric[] = [
  ofSocket("connection_count", "Connections of clients.", ({ opened, closed }) => opened - closed),
  ...counted("connection_creation", "Connections that were opened.", ({ opened }) => opened),
  ...counted("connection_close", "Connections that were closed.", ({ closed }) => closed),
  ofSocket(
    "expired_connections_killed_count",
    "Connections that were closed because nothing was asked on them.",
    ({ expired }) => expired,
  ),
  ...counted("successful_authentication", "Logins.", ({ loggedIn }) => loggedIn),
  ...counted("failed_authentication", "Logins that failed.", ({ loginsFailed }) => loginsFailed),
  ...counted("incoming_byte", "Bytes of requests.", ({ bytesIn }) => bytesIn),
  ...counted("outgoing_byte", "Bytes of responses.", ({ bytesOut }) => bytesOut),
  ...counted("request", "Requests.", ({ requests }) => requests),
  ...counted("response", "Responses.", ({ requests }) => requests),
  ...counted("network_io", "Requests and responses.", ({ requests }) => 2 * requests),
  ofSocket("request_size_avg", "Bytes of a request on average.", ({ bytesIn, requests }) =>
    requests === 0 ? 0 : bytesIn / requests,
  ),
  gauge(
    full("connections_software"),
    "Connections by the client's library.",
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

/** The share of time in which a thread had nothing to do, lately. */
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
    "The share of time, 0 to 1, in which a worker had nothing to do.",
    (facts, put) => {
      for (const { index, report } of facts.workers) {
        put(labels({ networkProcessor: index }), idleShare(facts, `processor ${index}`, report));
      }
    },
  ),
  idle(
    "kafka_network_socketserver_networkprocessoravgidle_percent",
    "The share of time, 0 to 1, in which workers had nothing to do.",
  ),
  idle(
    "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
    "The same: what takes requests also carries them out.",
  ),
  idle(
    "kafka_server_kafkarequesthandlerpool_brokerrequesthandleravgidle_percent",
    "The same again.",
  ),
  gauge(
    "kafka_server_kafkarequesthandlerpool_controllerrequesthandleravgidle_percent",
    "The share of time, 0 to 1, in which the metadata worker had nothing to do.",
    (facts, put) => {
      const { metadata } = facts.report;
      if (metadata !== null) put("", idleShare(facts, "controller", metadata));
    },
  ),
  gauge(
    "kafka_network_requestchannel_requestqueuesize",
    "Requests that wait for memory before they are read.",
    ({ workers }, put) =>
      put(
        "",
        workers.reduce((sum, { report }) => sum + (report.door?.admissionsWaiting ?? 0), 0),
      ),
  ),
  pool("memorypoolavailable", "Bytes of requests that may still be read.", (facts) => {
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
