// Kafka metrics that Gofka doesn't export, with the reasons. Together with src/metrics/names/, this
// covers every metric in Kafka 4.3.1.

export type LeftOut = { readonly why: string; readonly names: readonly string[] };

const under = (prefix: string, ...names: readonly string[]): readonly string[] =>
  names.map((name) => `${prefix}_${name}`);

const controller = "kafka_controller_kafkacontroller";
const metadata = "kafka_server_brokermetadatametrics";
const topics = "kafka_server_brokertopicmetrics";
const requests = "kafka_network_requestmetrics";
const sockets = "kafka_server_socket_server_metrics";
const channel = "kafka_server_raftchannelmetrics";

const selector = ["io_ratio", "io_wait_ratio", "select_rate", "select_total"];
const selectorTimes = ["io_time_ns", "io_wait_time_ns"].flatMap((name) => [
  `${name}_avg`,
  `${name}_total`,
]);
const logins = ["failed", "successful"].flatMap((how) => [
  `${how}_reauthentication_rate`,
  `${how}_reauthentication_total`,
]);
const counted = (name: string): readonly string[] => [name, `${name}_count_total`];

export const leftOut: readonly LeftOut[] = [
  {
    why: "Gofka doesn't support share groups.",
    names: [
      ...under(
        topics,
        "totalsharefetchrequests_total",
        "failedsharefetchrequests_total",
        "totalshareacknowledgementrequests_total",
        "failedshareacknowledgementrequests_total",
      ),
      ...counted("kafka_server_sharegroupmetrics_partitionloadtimems"),
      "kafka_server_sharegroupmetrics_recordacknowledgements_total",
      ...under(
        "kafka_server_sharesessioncache",
        "sharepartitionscount",
        "sharesessionevictions_total",
        "sharesessionscount",
      ),
    ],
  },
  {
    why: "Gofka has no Java selectors. For thread utilization, use `kafka_network_processor_idle_percent` and `gofka_worker_active_seconds_total`.",
    names: [
      ...under(sockets, ...selector, ...selectorTimes),
      ...under(channel, ...selector, ...selectorTimes),
    ],
  },
  {
    why: "Reauthentications are counted with other authentications.",
    names: [
      ...under(
        sockets,
        ...logins,
        "reauthentication_latency_avg",
        "reauthentication_latency_max",
        "successful_authentication_no_reauth_total",
      ),
    ],
  },
  {
    why: "Nodes authenticate with certificates when a stream opens. Failures are logged.",
    names: under(
      channel,
      ...logins,
      "failed_authentication_rate",
      "failed_authentication_total",
      "successful_authentication_rate",
      "successful_authentication_total",
      "reauthentication_latency_avg",
      "reauthentication_latency_max_total",
      "successful_authentication_no_reauth_total",
    ),
  },
  {
    why: "Gofka keeps histograms, which have no exact maximum.",
    names: [
      `${sockets}_request_size_max`,
      `${channel}_request_size_max_total`,
      "kafka_server_raftmetrics_commit_latency_max_total",
      "kafka_server_raftmetrics_election_latency_max_total",
    ],
  },
  {
    why: "Gofka never converts batches.",
    names: [
      ...under(topics, "fetchmessageconversions_total", "producemessageconversions_total"),
      ...counted(`${requests}_messageconversionstimems`),
      ...counted(`${requests}_temporarymemorybytes`),
    ],
  },
  {
    why: "Responses aren't queued. `gofka_response_unsent_bytes` shows the bytes that clients haven't read yet.",
    names: [
      ...counted(`${requests}_responsequeuetimems`),
      ...counted(`${requests}_responsesendtimems`),
      "kafka_network_requestchannel_responsequeuesize",
    ],
  },
  {
    why: "Pending work waits in actor mailboxes instead. Use `gofka_mailbox_messages` and `gofka_event_loop_delay_seconds`.",
    names: [
      ...counted("kafka_controller_controllereventmanager_eventqueueprocessingtimems"),
      ...counted("kafka_controller_controllereventmanager_eventqueuetimems"),
      `${controller}_eventqueueoperationstimedoutcount`,
      "kafka_network_acceptor_acceptorblockedpercent_count_total",
      ...under(
        "kafka_server_kafkarequesthandlerpool",
        "requesthandleravgidlepercent_count_total",
        "brokerrequesthandleravgidlepercent_count_total",
        "controllerrequesthandleravgidlepercent_count_total",
      ),
    ],
  },
  {
    why: "The metadata log only grows when something changes, so the last record's age is meaningless.",
    names: [
      ...under(controller, "lastappliedrecordlagms", "lastappliedrecordtimestamp"),
      ...under(metadata, "last_applied_record_lag_ms", "last_applied_record_timestamp"),
    ],
  },
  {
    why: "A node that can't apply metadata logs the reason and exits.",
    names: [
      `${controller}_metadataerrorcount`,
      ...under(metadata, "metadata_apply_error_count", "metadata_load_error_count"),
    ],
  },
  {
    why: "Use `gofka cluster quorum` to list the voters.",
    names: [
      `${controller}_ignoredstaticvoters`,
      `${metadata}_ignored_static_voters`,
      "kafka_server_raftmetrics_number_unknown_voter_connections",
    ],
  },
  {
    why: "Gofka has no fetcher threads: leaders push records to followers. For follower lag, use `gofka_follower_lag_records`.",
    names: ["replicafetchermanager", "replicaalterlogdirsmanager"].flatMap((manager) =>
      under(
        `kafka_server_${manager}`,
        "deadthreadcount",
        "failedpartitionscount",
        "maxlag",
        "minfetchrate",
      ),
    ),
  },
  {
    why: "Gofka doesn't support cordoning data directories or moving replicas between them.",
    names: [
      "kafka_log_logmanager_cordonedlogdirectorycount",
      "kafka_log_logmanager_logdirectorycordoned",
      "kafka_server_assignmentsmanager_queuedreplicatodirassignments",
    ],
  },
  {
    why: "Compaction has no dedicated threads, and its memory and speed are bounded.",
    names: [
      ...under(
        "kafka_log_logcleaner",
        "deadthreadcount",
        "max_buffer_utilization_percent",
        "max_compaction_delay_secs",
      ),
      "kafka_utils_throttler_cleaner_io_count_total",
    ],
  },
  {
    why: "Not counted separately. Rejected records appear by error code in `kafka_network_requestmetrics_errors_total`, and reassignment traffic is part of replication traffic.",
    names: under(
      topics,
      "invalidmagicnumberrecords_total",
      "invalidoffsetorsequencerecords_total",
      "nokeycompactedtopicrecords_total",
      "reassignmentbytesin_total",
      "reassignmentbytesout_total",
    ),
  },
  {
    why: "These count Kafka's own metrics.",
    names: [
      "kafka_server_kafkaserver_yammer_metrics_count",
      "kafka_server_controllerserver_yammer_metrics_count",
    ],
  },
];
