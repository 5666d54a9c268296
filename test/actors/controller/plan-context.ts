// A context for testing plans: an image built from earlier plans, and readable ids.

import assert from "node:assert/strict";
import { brokerOf, featureRecords } from "../../../src/actors/controller/bootstrap.ts";
import type { ControllerSettings } from "../../../src/actors/controller/messages.ts";
import type { Plan, PlanContext } from "../../../src/actors/controller/plan.ts";
import type { BrokerStart } from "../../../src/actors/controller/brokers.ts";
import { resolveBrokerSettings } from "../../../src/config/broker-config.ts";
import { DirectoryChooser } from "../../../src/actors/controller/placement.ts";
import { MetadataImage } from "../../../src/metadata/image.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import {
  decodeMetadataRecord,
  encodeMetadataRecord,
} from "../../../protocol/src/kafka/records/metadata-record.ts";

export const directoryId = "d".repeat(21) + "A";

export function idOf(n: number): string {
  return `${String(n).padStart(21, "0")}A`;
}

/** The startup state that an earlier release reports after a clean shutdown. */
export const cleanShutdown = { cleanStart: true, hasAllWritten: true, directories: undefined };
/** The startup states after the process was killed, and after a power failure. */
export const killed = { ...cleanShutdown, cleanStart: false };
export const lostPower = { ...killed, hasAllWritten: false };

/** Adds the broker epoch found in the directories, as current releases do. */
export function withEpoch(
  { cleanStart, hasAllWritten }: BrokerStart,
  brokerEpoch: number,
  ids: readonly string[] = [directoryId],
): BrokerStart {
  const directories = ids.map((id) => ({ directoryId: id, brokerEpoch, hasAllWritten }));
  return { cleanStart, hasAllWritten, directories };
}

export function settingsOf(
  properties: Record<string, string> = {},
  others: Partial<ControllerSettings> = {},
): ControllerSettings {
  const resolved = resolveBrokerSettings(properties);
  assert.ok("settings" in resolved, JSON.stringify(resolved));
  return {
    nodeId: 1,
    clusterId: "cluster",
    directories: [
      {
        path: "/data",
        directoryId,
        cleanStart: true,
        hasAllWritten: true,
        brokerEpoch: 1,
        failure: null,
      },
    ],
    cleanStart: true,
    hasAllWritten: true,
    config: resolved.settings,
    ...others,
  };
}

/** A cluster of brokers that differ only in their ids. */
export function contextOf(properties: Record<string, string> = {}, brokers = [1]): PlanContext {
  const settings = settingsOf(properties);
  const image = new MetadataImage();
  execute(image, { records: featureRecords(null, settings.config), results: null });
  for (const nodeId of brokers) {
    const broker = brokerOf({ ...settings, nodeId }, idOf(900 + nodeId));
    const value = { ...broker, brokerEpoch: 1, isMigratingZkBroker: false };
    const records = [{ kind: "RegisterBrokerRecord", value }] as const;
    execute(image, { records, results: null });
  }
  let ids = 0;
  return {
    nodeId: 1,
    directories: new DirectoryChooser(),
    isDirectoryBlocked: () => false,
    image,
    config: settings.config,
    newId: () => idOf(++ids),
    wallMs: () => 1_000,
    random: () => 0,
  };
}

/** Applies a plan. Its records are encoded and decoded, as they would be in the log. */
export function execute<R>(image: MetadataImage, { records, results }: Plan<R>): R {
  const decoded = records.map(
    (record) => decodeMetadataRecord(encodeMetadataRecord(record)) as MetadataRecord,
  );
  assert.deepEqual(decoded, records, "a plan's records have every field");
  image.advance({ records: decoded, lastOffset: image.lastOffset + decoded.length });
  return results;
}
