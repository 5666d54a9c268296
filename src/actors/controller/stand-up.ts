import { topicText } from "../../config/sources.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { Stock } from "../log-directory/messages.ts";
import type { ConfigImport, Import } from "./bootstrap.ts";
import {
  aclRecords,
  brokerConfigs,
  brokerOf,
  featureRecords,
  imports,
  initialUsers,
  isNewCluster,
  producerIds,
  quotaRecords,
  scramRecords,
  startOf,
  tokenRecords,
} from "./bootstrap.ts";
import { registrationRecords } from "./brokers.ts";
import type { ControllerSelf } from "./events.ts";
import type { ControllerSettings } from "./messages.ts";
import type { PlanContext } from "./plan.ts";
import { recordsPerRequestMax } from "./plan.ts";
import type { Proposer } from "./proposer.ts";

type Logger = Pick<Outbox<ControllerSelf>, "log">;

export function standUp(
  settings: ControllerSettings,
  stock: Stock,
  incarnationId: string,
  context: PlanContext,
  proposer: Proposer,
  out: Logger,
): void {
  const { image, nodeId } = context;
  const isNew = isNewCluster(image);
  if (image.brokers().get(nodeId)?.incarnationId !== incarnationId) {
    // Register before importing topics, so that the registration doesn't bump their leader epochs.
    const broker = brokerOf(settings, incarnationId);
    const because = `node ${nodeId} started`;
    proposer.proposeInParts(registrationRecords(context, broker, startOf(settings)), { because });
  }
  const first = stock.cluster?.scramUsers.length ? [] : initialUsers(context);
  if (first.length > 0) {
    proposer.propose(first);
    const event = "the cluster has no users yet: created the users in gofka.initial.users";
    out.log("info", event, { users: first.length });
  }
  if (isNew) takeOver(stock, context, proposer, out);
}

function takeOver(
  { topics, cluster }: Stock,
  context: PlanContext,
  proposer: Proposer,
  out: Logger,
): void {
  const found = imports(context, topics);
  const brokers = brokerConfigs(context, cluster);
  for (const each of found) tellOf(each, out);
  tellOfRetention(found, brokers, context, out);
  const { refusedConfigs: refused } = brokers;
  if (refused.length > 0) {
    out.log(
      "warn",
      "did not import dynamic broker configs from Kafka's metadata: they are per broker, or not valid here",
      { refused },
    );
  }
  const acls = aclRecords(context, cluster);
  if (acls.length > 0) tellOfAcls(acls.length, context, out);
  const users = scramRecords(context, cluster);
  if (users.length > 0) {
    const credentials = users.length;
    out.log("info", "imported SCRAM credentials from Kafka's metadata", { credentials });
  }
  const quotas = quotaRecords(context, cluster);
  if (quotas.length > 0) {
    const fields = { quotas: quotas.length };
    out.log("info", "imported the client quotas from Kafka's metadata", fields);
  }
  const tokens = tokenRecords(context, cluster);
  if (tokens.length > 0) {
    const fields = { tokens: tokens.length };
    out.log("info", "imported the delegation tokens from Kafka's metadata", fields);
  }
  const units = [
    [...producerIds(context, cluster, topics), ...brokers.records],
    ...acls.map((record) => [record]),
    ...[...users, ...quotas, ...tokens].map((record) => [record]),
    ...found.map(({ records }) => records),
    featureRecords(cluster, context.config),
  ];
  const because = "the cluster was created";
  for (const group of groups(units)) proposer.propose(group, { because });
}

function tellOf({ topic, refusedConfigs }: Import, out: Logger): void {
  const { name, partitionCount, configs } = topic;
  if (configs === null) {
    const event =
      "imported a topic found on disk; its configs are unknown, and it keeps all records until retention.ms is set";
    return out.log("info", event, { name, partitionCount });
  }
  out.log("info", "imported a topic from Kafka's metadata", { name, partitionCount, configs });
  if (refusedConfigs.length === 0) return;
  out.log("warn", "did not import configs of a topic: they are not valid here", {
    name,
    refused: refusedConfigs,
  });
}

function tellOfAcls(acls: number, { config }: PlanContext, out: Logger): void {
  const event =
    config.authorizer === null
      ? "imported the ACLs from Kafka's metadata; they aren't enforced until authorizer.class.name is set"
      : "imported the ACLs from Kafka's metadata";
  out.log(config.authorizer === null ? "warn" : "info", event, { acls });
}

/**
 * Warns about retention. Kafka's server.properties isn't part of its metadata, so imported topics
 * could lose records to this node's defaults.
 */
function tellOfRetention(
  found: readonly Import[],
  { own, allBrokers }: ConfigImport,
  { config }: PlanContext,
  out: Logger,
): void {
  const topics = found.filter(
    ({ topic: { configs } }) => configs !== null && !("retention.ms" in configs),
  ).length;
  const levels = { ...config, dynamicProperties: own, dynamicDefaultProperties: allBrokers };
  const retentionMs = topicText(levels, {}, "retention.ms");
  if (topics === 0 || retentionMs === "-1") return;
  const event = "imported topics without retention.ms follow this node's log.retention settings";
  out.log("warn", event, { topics, retentionMs });
}

/** Packs units into as few proposals as possible, without splitting a unit. */
function groups(units: readonly (readonly MetadataRecord[])[]): readonly MetadataRecord[][] {
  const result: MetadataRecord[][] = [];
  for (const unit of units) {
    const last = result.at(-1);
    if (last !== undefined && last.length + unit.length <= recordsPerRequestMax) last.push(...unit);
    else result.push([...unit]);
  }
  return result;
}
