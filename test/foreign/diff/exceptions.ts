// Intentional differences from Kafka. Each has a name and a reason, and is documented in
// docs/COMPATIBILITY.md. Any other difference fails the run.

import { handlers } from "../../../src/actors/front-door/handlers/index.ts";
import { apis } from "../../../protocol/src/kafka/api-keys.ts";
import { acls } from "./acl-exceptions.ts";
import type { Difference } from "./compare.ts";
import { quotas } from "./quota-exceptions.ts";
import { logins } from "./login-exceptions.ts";
import { quorums } from "./quorum-exceptions.ts";
import { transactions } from "./transaction-exceptions.ts";

export type Exception = {
  readonly name: string;
  readonly reason: string;
  readonly api: RegExp;
  /** Default: all of the API's scenarios. */
  readonly scenario?: RegExp;
  readonly path: RegExp;
  readonly versions?: readonly [min: number, max: number];
  /** Matched against each broker's value, as JSON. Default: any value. */
  readonly kafka?: RegExp;
  readonly gofka?: RegExp;
};

const absent = /^"\(absent\)"$/;
const nothing = /^null$/;
const said = /^"\(words\)"$/;
const failure = /^-1$/;

/** Fetch fields that differ after one broker rejected a batch that the other accepted. */
const aftermath =
  /^responses\{.* 0\}\.(highWatermark|lastStableOffset|records\[\d+\](\.records\[0\]\.(value|offset))?)$/;

/** APIs that Kafka doesn't advertise either: controller-only, new in 4.4, or telemetry. */
const notOfBrokers = new Set([52, 53, 54, 56, 58, 59, 62, 63, 67, 70, 71, 72, 73, 82, 93, 94]);

/** Unsupported APIs aren't advertised. This list shrinks as handlers are added. */
const notServed: readonly Exception[] = apis
  .filter(({ key }) => !handlers.some(({ apiKey }) => apiKey === key))
  .filter(({ key }) => !notOfBrokers.has(key))
  .map(({ name, key }) => ({
    name: `${name} isn't supported`,
    reason: "it belongs to a Kafka feature that Gofka doesn't have yet",
    api: /^ApiVersions$/,
    path: new RegExp(`^apiKeys\\{${key}\\}$`),
    gofka: absent,
  }));

/** Feature levels for things that Gofka lacks or can't turn off. */
const features: readonly Exception[] = [
  ["share.version", "share groups aren't supported yet"],
  ["streams.version", "streams groups aren't supported yet"],
  ["kraft.version", "Gofka has its own metadata quorum protocol"],
  ["eligible.leader.replicas.version", "with a single replica, no other replica can be eligible"],
].map(([feature, reason]) => ({
  name: `no ${feature}`,
  reason: reason!,
  api: /^ApiVersions$/,
  path: new RegExp(`^(supported|finalized)Features\\{${feature!.replaceAll(".", "\\.")}\\}$`),
  gofka: absent,
}));

const produced: readonly Exception[] = [
  {
    name: "error messages in Produce",
    reason: "every error comes with a message; Kafka has messages for only a few",
    api: /^Produce$/,
    path: /\.partitionResponses\{-?\d+\}\.errorMessage$/,
    kafka: nothing,
    gofka: said,
  },
  {
    name: "a duplicate partition in Produce",
    reason: "both batches are written and acknowledged; Kafka silently drops the first",
    api: /^Produce$/,
    scenario: /^a duplicate partition$/,
    path: /\.partitionResponses\{0 \(2\)\}$/,
    kafka: absent,
  },
  {
    name: "a duplicate partition in Produce: the log",
    reason: "as above",
    api: /^Fetch$/,
    scenario: /^Produce: a duplicate partition$/,
    path: aftermath,
  },
  {
    name: "null records in Produce",
    reason: "returns INVALID_RECORD; Kafka fails internally and never responds",
    api: /^Produce$/,
    scenario: /^null records$/,
    path: /^$/,
    kafka: /^"\(silence\)"$/,
  },
  {
    name: "trailing bytes after a batch",
    reason: "they're rejected; Kafka silently drops them",
    api: /^Produce$/,
    scenario: /^trailing bytes after a batch$/,
    path: /\.(errorCode|baseOffset|logStartOffset)$/,
    gofka: /^(87|-1)$/,
  },
  {
    name: "trailing bytes after a batch: the log",
    reason: "as above",
    api: /^Fetch$/,
    scenario: /^Produce: trailing bytes after a batch$/,
    path: aftermath,
  },
  {
    name: "a batch length that overflows",
    reason: "INVALID_RECORD; Kafka overflows and returns UNKNOWN_SERVER_ERROR",
    api: /^Produce$/,
    scenario: /^a length that overflows$/,
    path: /\.errorCode$/,
    kafka: failure,
    gofka: /^87$/,
  },
  {
    name: "offsets within a batch",
    reason: "they must be consecutive in every batch; Kafka checks only compressed batches",
    api: /^Produce$/,
    scenario: /^out-of-order offsets within a batch$/,
    path: /\.(errorCode|baseOffset)$/,
    gofka: /^(87|-1)$/,
  },
  {
    name: "offsets within a batch: the log",
    reason: "as above",
    api: /^Fetch$/,
    scenario: /^Produce: out-of-order offsets within a batch$/,
    path: aftermath,
  },
  {
    name: "records that do not decompress",
    reason: "a record or codec error; Kafka returns UNKNOWN_SERVER_ERROR",
    api: /^Produce$/,
    scenario: /^(records that don't match their codec|invalid zstd data)$/,
    path: /\.errorCode$/,
    kafka: failure,
    gofka: /^(76|87)$/,
  },
  {
    name: "records that don't match their codec, before version 7",
    reason: "as above; Kafka fails before it reads the log start offset",
    api: /^Produce$/,
    scenario: /^records that don't match their codec$/,
    path: /\.logStartOffset$/,
    versions: [5, 6],
    kafka: failure,
    gofka: /^0$/,
  },
];

const read: readonly Exception[] = [
  {
    name: "no partial batches",
    reason: "a response holds whole batches; Kafka fills it with part of the next batch",
    api: /^Fetch$/,
    path: /\.records\[\d+\]$/,
    kafka: /^"\(a part of a batch\)"$/,
    gofka: absent,
  },
  {
    name: "the largest timestamp after records were deleted",
    reason: "only remaining records count; Kafka returns a deleted one",
    api: /^ListOffsets$/,
    scenario: /^after records were deleted$/,
    path: /\.offset$/,
    kafka: /^1$/,
    gofka: /^4$/,
  },
  {
    name: "a topic with neither name nor id",
    reason:
      "INVALID_TOPIC_EXCEPTION for that topic; Kafka fails the request with UNKNOWN_SERVER_ERROR",
    api: /^Metadata$/,
    scenario: /^by id$/,
    path: /^(brokers\{1\}|clusterId|controllerId|errorCode|topics\{ \(no id\)\}\.errorCode|topics\{\S+-b \(.*\)\})$/,
  },
  {
    name: "a topic without a name",
    reason: "INVALID_TOPIC_EXCEPTION; Kafka returns UNKNOWN_SERVER_ERROR",
    api: /^DescribeTopicPartitions$/,
    scenario: /^topics$/,
    path: /^topics\[0\]\.(errorCode|topicAuthorizedOperations)$/,
    gofka: /^(17|3576)$/,
    kafka: /^(-1|-2147483648)$/,
  },
];

const grouped: readonly Exception[] = [
  {
    name: "share group coordinators",
    reason: "share groups aren't supported yet",
    api: /^FindCoordinator$/,
    scenario: /^(share groups|key types)$/,
    path: /^(coordinators\[0\]\.)?(nodeId|host|port|errorCode|errorMessage)$/,
    gofka: /^(-1|""|15|42|"\(words\)")$/,
  },
  {
    name: "groups without members or offsets",
    reason: "they're removed immediately; Kafka removes them in its next cleanup, minutes later",
    api: /^DescribeGroups$/,
    scenario: /^(JoinGroup: invalid requests|LeaveGroup: a pending member)$/,
    path: /^groups\{\S+-g\}\.(errorCode|errorMessage|groupState|protocolType)$/,
    gofka: /^(69|"\(words\)"|"Dead"|"")$/,
  },
  {
    name: "the epoch of a member with a regex subscription",
    reason: "the regex is resolved on join; Kafka resolves it later and bumps the epoch then",
    api: /^ConsumerGroupHeartbeat$/,
    scenario: /^regex subscriptions$/,
    path: /^memberEpoch$/,
    kafka: /^1$/,
    gofka: /^2$/,
  },
  {
    name: "groups without members or offsets: OffsetDelete",
    reason: "as above",
    api: /^OffsetDelete$/,
    scenario: /^an empty group$/,
    path: /^errorCode$/,
    kafka: /^0$/,
    gofka: /^69$/,
  },
];

const settings: readonly Exception[] = [
  {
    name: "Gofka's own configs",
    reason: "gofka.flush.policy and other gofka.* configs are listed alongside Kafka's",
    api: /^(CreateTopics|DescribeConfigs)$/,
    path: /\.configs\{gofka(\.\w+)+\}$/,
    kafka: absent,
  },
  {
    name: "no cluster-wide min.insync.replicas",
    reason: "Kafka sets it for all brokers at format time, for eligible leader replicas",
    api: /^(CreateTopics|DescribeConfigs)$/,
    path: /\.configs\{min\.insync\.replicas\}(\.configSource|\.synonyms\[[01]\](\.source)?)?$/,
  },
  {
    name: "names that collide within one request",
    reason: "the second name is rejected, as it would be in a separate request",
    api: /^CreateTopics$/,
    scenario: /^names that collide$/,
    path: /^topics\{\S+-p_q\}/,
  },
  {
    name: "normalized config values",
    reason: "values are returned as parsed: trimmed and in lowercase",
    api: /^CreateTopics$/,
    scenario: /^configs$/,
    path: /\.configs\{(retention\.ms|preallocate)\}\.value$/,
    kafka: /^"( 1000 |TRUE)"$/,
    gofka: /^"(1000|true)"$/,
  },
  {
    name: "a timeout of zero",
    reason: "it's treated as a short timeout; Kafka returns REQUEST_TIMED_OUT and does nothing",
    api: /^(CreateTopics|CreatePartitions|DeleteTopics)$/,
    scenario: /^timeouts$/,
    path: /(\.errorCode|\.numPartitions|\.replicationFactor|\.topicId|\.configs\{[\w.]+\}|\.errorMessage)$/,
  },
  {
    name: "too many partitions at once",
    reason: "POLICY_VIOLATION; Kafka returns UNKNOWN_SERVER_ERROR",
    api: /^CreatePartitions$/,
    scenario: /^far too many partitions$/,
    path: /^results\{\S+\}\.(errorCode|errorMessage)$/,
    kafka: /^(-1|null)$/,
    gofka: /^(44|"\(words\)")$/,
  },
  {
    name: "a broker's addresses, paths and id",
    reason: "a single node's quorum has no listener, and unset configs are reported as unset",
    api: /^DescribeConfigs$/,
    scenario: /^this broker$/,
    path: /\.configs\{(controller\.quorum\.bootstrap\.servers|controller\.listener\.names|listener\.security\.protocol\.map|listeners|advertised\.listeners|log\.dir|broker\.id|node\.id|process\.roles)\}\./,
  },
  {
    name: "socket defaults",
    reason: "queued.max.request.bytes is bounded; socket.listen.backlog.size is larger",
    api: /^DescribeConfigs$/,
    scenario: /^this broker$/,
    path: /\.configs\{(queued\.max\.request\.bytes|socket\.listen\.backlog\.size)\}\.(value|synonyms\[0\]\.value)$/,
    gofka: /^"(134217728|511)"$/,
  },
  {
    name: "logger, group and client metrics configs",
    reason: "they aren't stored yet",
    api: /^DescribeConfigs$/,
    scenario: /^(loggers|client metrics|groups)$/,
    path: /^results\{.*\}\.(errorCode|errorMessage|configs\{[\w.]+\})$/,
    gofka: /^(42|"\(words\)"|"\(absent\)")$/,
  },
  {
    name: "changing client metrics configs",
    reason: "they aren't stored yet; Kafka reports an unknown key first",
    api: /^IncrementalAlterConfigs$/,
    scenario: /^resources$/,
    path: /^responses\{8 1\}\.errorCode$/,
    gofka: /^42$/,
  },
  {
    name: "a broker id with leading zeros",
    reason: "rejected; Kafka accepts it and stores the configs for a nonexistent broker",
    api: /^(Incremental)?AlterConfigs$/,
    scenario: /^resources$/,
    path: /^responses\{4 01\}\.(errorCode|errorMessage)$/,
    gofka: /^(42|"\(words\)")$/,
  },
  {
    name: "a duplicate resource in AlterConfigs",
    reason: "INVALID_REQUEST; Kafka never responds",
    api: /^AlterConfigs$/,
    scenario: /^a duplicate resource$/,
    path: /^$/,
    kafka: /^"\(silence\)"$/,
  },
  {
    name: "unknown config operations",
    reason: "INVALID_REQUEST; Kafka returns UNKNOWN_SERVER_ERROR",
    api: /^IncrementalAlterConfigs$/,
    scenario: /^operations$/,
    path: /^responses\{2 \S+\}\.(errorCode|errorMessage)$/,
    kafka: /^(-1|null)$/,
    gofka: /^(42|"\(words\)")$/,
  },
  {
    name: "a broker config with an invalid value",
    reason: "log.retention.ms below -1 is rejected; Kafka stores any value",
    api: /^IncrementalAlterConfigs$/,
    scenario: /^brokers$/,
    path: /^responses\{4 1?\}\.(errorCode|errorMessage)$/,
    kafka: /^(0|null)$/,
    gofka: /^(42|"\(words\)")$/,
  },
];

export const exceptions: readonly Exception[] = [
  ...notServed,
  ...features,
  {
    name: "only a length of -1 means null",
    reason: "no client sends -2 on purpose; Kafka reads any negative length as null",
    api: /^ApiVersions$/,
    scenario: /^headers$/,
    path: /^$/,
    kafka: /^"\(answer\)"$/,
    gofka: /^"\(closed\)"$/,
  },
  ...acls,
  ...logins,
  ...quotas,
  ...produced,
  ...read,
  ...grouped,
  ...quorums,
  ...transactions,
  ...settings,
];

export type Place = { readonly api: string; readonly scenario: string; readonly version: number };

export function exceptionFor(place: Place, difference: Difference): Exception | undefined {
  return exceptions.find(
    ({ api, scenario, path, versions, kafka, gofka }) =>
      api.test(place.api) &&
      (scenario?.test(place.scenario) ?? true) &&
      path.test(difference.path) &&
      (versions === undefined || (versions[0] <= place.version && place.version <= versions[1])) &&
      (kafka?.test(JSON.stringify(difference.kafka)) ?? true) &&
      (gofka?.test(JSON.stringify(difference.gofka)) ?? true),
  );
}
