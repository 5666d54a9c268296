// Names that Kafka tells and Gofka does not, and why. With those under src/metrics/names/ they are all that Kafka 4.3.1
// has.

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
    why: "There are no share groups.",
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
    why: "Java's selectors are not there. How busy threads are is in `kafka_network_processor_idle_percent` and `gofka_worker_active_seconds_total`.",
    names: [
      ...under(sockets, ...selector, ...selectorTimes),
      ...under(channel, ...selector, ...selectorTimes),
    ],
  },
  {
    why: "A login on a connection that has one is counted with the others.",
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
    why: "Nodes prove themselves by certificates while a stream is opened; what fails is in the log.",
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
    why: "Distributions are kept, of which no exact maximum can be told.",
    names: [
      `${sockets}_request_size_max`,
      `${channel}_request_size_max_total`,
      "kafka_server_raftmetrics_commit_latency_max_total",
      "kafka_server_raftmetrics_election_latency_max_total",
    ],
  },
  {
    why: "Batches are never converted, and need no memory for it.",
    names: [
      ...under(topics, "fetchmessageconversions_total", "producemessageconversions_total"),
      ...counted(`${requests}_messageconversionstimems`),
      ...counted(`${requests}_temporarymemorybytes`),
    ],
  },
  {
    why: "A response leaves as soon as it is written; `gofka_response_unsent_bytes` has what clients do not take.",
    names: [
      ...counted(`${requests}_responsequeuetimems`),
      ...counted(`${requests}_responsesendtimems`),
      "kafka_network_requestchannel_responsequeuesize",
    ],
  },
  {
    why: "What a worker has to do waits in the mailboxes of its actors: `gofka_mailbox_messages`, `gofka_event_loop_delay_seconds`.",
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
    why: "The metadata log gets records when something changes, so that the age of the last one says nothing.",
    names: [
      ...under(controller, "lastappliedrecordlagms", "lastappliedrecordtimestamp"),
      ...under(metadata, "last_applied_record_lag_ms", "last_applied_record_timestamp"),
    ],
  },
  {
    why: "A node that cannot apply the metadata ends, and says why.",
    names: [
      `${controller}_metadataerrorcount`,
      ...under(metadata, "metadata_apply_error_count", "metadata_load_error_count"),
    ],
  },
  {
    why: "`gofka cluster` tells who votes.",
    names: [
      `${controller}_ignoredstaticvoters`,
      `${metadata}_ignored_static_voters`,
      "kafka_server_raftmetrics_number_unknown_voter_connections",
    ],
  },
  {
    why: "There are no such threads: leaders push records to followers. `gofka_follower_lag_records` has how far these are behind.",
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
    why: "Data directories cannot be cordoned, and replicas are not moved between them.",
    names: [
      "kafka_log_logmanager_cordonedlogdirectorycount",
      "kafka_log_logmanager_logdirectorycordoned",
      "kafka_server_assignmentsmanager_queuedreplicatodirassignments",
    ],
  },
  {
    why: "Logs are compacted without threads of their own, within a bound in memory and speed.",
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
    why: "Not told apart from others: refused records by their error in `kafka_network_requestmetrics_errors_total`, copies for a reassignment with the rest of replication.",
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
    why: "It counts Kafka's own metrics.",
    names: [
      "kafka_server_kafkaserver_yammer_metrics_count",
      "kafka_server_controllerserver_yammer_metrics_count",
    ],
  },
];
