// Of single nodes: their clients, threads and disks.

import type { Dashboard } from "../description.ts";
import { lines, query } from "../panels.ts";

const onNode = 'instance=~"$instance"';

export const node: Dashboard = {
  uid: "gofka-node",
  title: "Gofka: node",
  variables: [{ name: "instance", from: "gofka_info" }],
  rows: [
    {
      title: "Clients",
      panels: [
        lines(
          "Connections",
          "none",
          "By listener.",
          query(
            `sum by (instance, listener) (kafka_server_socket_server_metrics_connection_count{${onNode}})`,
            "{{instance}} {{listener}}",
          ),
        ),
        lines(
          "Client libraries",
          "none",
          "Connections by what the client says of itself.",
          query(
            `sum by (clientSoftwareName, clientSoftwareVersion) (kafka_server_socket_server_metrics_connections_software{${onNode}})`,
            "{{clientSoftwareName}} {{clientSoftwareVersion}}",
          ),
        ),
        lines(
          "Busiest clients",
          "Bps",
          "Bytes of requests and responses by user and client id.",
          query(
            `topk(10, sum by (user, client_id) (rate(gofka_client_bytes_total{${onNode}}[])))`,
            "{{user}} {{client_id}}",
          ),
        ),
        lines(
          "Logins that failed",
          "ops",
          "A second, by listener.",
          query(
            `sum by (instance, listener) (rate(kafka_server_socket_server_metrics_failed_authentication_total{${onNode}}[]))`,
            "{{instance}} {{listener}}",
          ),
        ),
      ],
    },
    {
      title: "Requests",
      panels: [
        lines(
          "Requests",
          "ops",
          "A second, by API.",
          query(
            `sum by (request) (rate(kafka_network_requestmetrics_requests_total{${onNode}}[]))`,
            "{{request}}",
          ),
        ),
        lines(
          "Latency",
          "s",
          "For one request in a hundred, by API, without the time for which it waited for records.",
          query(
            `histogram_quantile(0.99, sum by (le, request) (rate(gofka_request_duration_seconds_bucket{${onNode}}[])))`,
            "{{request}}",
          ),
        ),
        lines(
          "Errors",
          "ops",
          "Error codes in responses, a second. Many are part of the protocol: clients ask again, or elsewhere.",
          query(
            `sum by (request, error) (rate(kafka_network_requestmetrics_errors_total{${onNode},error!="NONE"}[]))`,
            "{{request}} {{error}}",
          ),
        ),
        lines(
          "Responses not taken",
          "bytes",
          "In memory, because clients read slowly.",
          query(`sum by (instance) (gofka_response_unsent_bytes{${onNode}})`),
        ),
      ],
    },
    {
      title: "The process",
      panels: [
        lines(
          "Memory",
          "bytes",
          "Of the process.",
          query(`process_resident_memory_bytes{${onNode}}`),
        ),
        lines(
          "Processors",
          "none",
          "How many it keeps busy.",
          query(`rate(process_cpu_seconds_total{${onNode}}[])`),
        ),
        lines("Files and sockets", "none", "That are open.", query(`process_open_fds{${onNode}}`)),
        lines(
          "Partitions",
          "none",
          "Replicas on the node, and those that it leads.",
          query(`kafka_server_replicamanager_partitioncount{${onNode}}`, "{{instance}} all"),
          query(`kafka_server_replicamanager_leadercount{${onNode}}`, "{{instance}} led"),
        ),
      ],
    },
  ],
};

export const threads: Dashboard = {
  uid: "gofka-threads",
  title: "Gofka: threads and disks",
  variables: [{ name: "instance", from: "gofka_info" }],
  rows: [
    {
      title: "Threads",
      panels: [
        lines(
          "Busy",
          "percentunit",
          "The share of time in which a worker has something to do.",
          query(`rate(gofka_worker_active_seconds_total{${onNode}}[])`, "{{instance}} {{worker}}"),
        ),
        lines(
          "Late",
          "s",
          "By how much the event loop of a worker was late for one turn in a hundred. Every request waits as long.",
          query(
            `gofka_event_loop_delay_seconds{${onNode},percentile="99"}`,
            "{{instance}} {{worker}}",
          ),
        ),
        lines(
          "Messages that wait",
          "none",
          "In the mailboxes of a worker's actors. They are empty between two turns of the event loop.",
          query(`gofka_mailbox_messages{${onNode}}`, "{{instance}} {{worker}}"),
        ),
        lines(
          "Between workers",
          "ops",
          "Envelopes a second from one worker of a node to another.",
          query(`rate(gofka_hops_total{${onNode}}[])`, "{{instance}} {{worker}}"),
        ),
        lines(
          "Memory",
          "bytes",
          "Of a worker's objects and buffers.",
          query(
            `gofka_worker_heap_bytes{${onNode}} + gofka_worker_buffer_bytes{${onNode}}`,
            "{{instance}} {{worker}}",
          ),
        ),
      ],
    },
    {
      title: "Disks",
      panels: [
        lines(
          "Syncs",
          "ops",
          "A second, until records are safe from a power cut.",
          query(`sum by (instance) (rate(gofka_sync_duration_seconds_count{${onNode}}[]))`),
        ),
        lines(
          "How long a sync takes",
          "s",
          "For one in a hundred. With gofka.flush.policy=group producers wait for it.",
          query(
            `histogram_quantile(0.99, sum by (le, instance) (rate(gofka_sync_duration_seconds_bucket{${onNode}}[])))`,
          ),
        ),
        lines(
          "Free",
          "bytes",
          "Now, and in a day if it goes on as in the last six hours.",
          query(`gofka_disk_free_bytes{${onNode}}`, "{{instance}} {{directory}}"),
          query(
            `predict_linear(gofka_disk_free_bytes{${onNode}}[6h], 86400)`,
            "{{instance}} {{directory}} in a day",
          ),
        ),
        lines(
          "Written and read",
          "Bps",
          "By the process.",
          query(
            `rate(kafka_server_kafkaserver_linux_disk_write_bytes{${onNode}}[])`,
            "{{instance}} written",
          ),
          query(
            `rate(kafka_server_kafkaserver_linux_disk_read_bytes{${onNode}}[])`,
            "{{instance}} read",
          ),
        ),
      ],
    },
  ],
};
