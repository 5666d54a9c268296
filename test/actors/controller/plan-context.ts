// A context for plans: an image made of plans already carried out, and ids that are easy to read.

import assert from "node:assert/strict";
import { brokerOf, featureRecords } from "../../../src/actors/controller/bootstrap.ts";
import type { ControllerSettings } from "../../../src/actors/controller/messages.ts";
import type { Plan, PlanContext } from "../../../src/actors/controller/plan.ts";
import type { Start } from "../../../src/actors/controller/whole-replicas.ts";
import { resolveBrokerSettings } from "../../../src/config/broker-config.ts";
import { DirectoryChooser } from "../../../src/actors/controller/directory-chooser.ts";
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

/** How a node of an earlier release finds its directories after a stop in good order. */
export const wellStopped = { cleanStart: true, hasAllWritten: true, directories: undefined };
/** After the end of a process whose system still runs, and after a power cut. */
export const killed = { ...wellStopped, cleanStart: false };
export const lostPower = { ...killed, hasAllWritten: false };

/** The same with the epoch of the run that left the directories, as today's nodes tell it. */
export function withEpoch(
  { cleanStart, hasAllWritten }: Start,
  brokerEpoch: number,
  ids: readonly string[] = [directoryId],
): Start {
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

/** A cluster of one broker, or of more that differ in their ids alone. */
export function contextOf(properties: Record<string, string> = {}, brokers = [1]): PlanContext {
  const settings = settingsOf(properties);
  const image = new MetadataImage();
  carryOut(image, { records: featureRecords(null, settings.config), results: null });
  for (const nodeId of brokers) {
    const broker = brokerOf({ ...settings, nodeId }, idOf(900 + nodeId));
    const value = { ...broker, brokerEpoch: 1, isMigratingZkBroker: false };
    const records = [{ kind: "RegisterBrokerRecord", value }] as const;
    carryOut(image, { records, results: null });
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
    chance: () => 0,
  };
}

/** The records go the way of the log: encoded and decoded. */
export function carryOut<R>(image: MetadataImage, { records, results }: Plan<R>): R {
  const decoded = records.map(
    (record) => decodeMetadataRecord(encodeMetadataRecord(record)) as MetadataRecord,
  );
  assert.deepEqual(decoded, records, "a plan's records have every field");
  image.advance({ records: decoded, lastOffset: image.lastOffset + decoded.length });
  return results;
}
