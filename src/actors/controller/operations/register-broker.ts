// Registers a broker that has started. Its epoch is the offset of the registration.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { registerOnce } from "../brokers.ts";
import type { Registrar } from "../operation.ts";
import { planned } from "../operation.ts";
import type { Plan, PlanContext } from "../plan.ts";
import type { ValueOf } from "../shape.ts";

const endPoint = {
  name: "string",
  host: "string",
  port: "number",
  securityProtocol: "number",
} as const;
const feature = {
  name: "string",
  minSupportedVersion: "number",
  maxSupportedVersion: "number",
} as const;
const registration = {
  brokerId: "number",
  incarnationId: "string",
  brokerEpoch: "number",
  endPoints: [endPoint],
  features: [feature],
  rack: "string?",
  fenced: "boolean",
  inControlledShutdown: "boolean",
  logDirs: ["string"],
  cordonedLogDirs: ["string", "?"],
} as const;

const directory = {
  directoryId: "string",
  brokerEpoch: "number",
  hasAllWritten: "boolean",
} as const;

const message = {
  broker: registration,
  cleanStart: "boolean",
  hasAllWritten: "boolean?",
  directories: [directory, "left out?"],
} as const;

export const registerBroker = planned({
  message,
  askedBy: ({ broker }) => broker.brokerId,
  plan: planRegisterBroker,
  refuse: (_, { errorCode }) => ({ errorCode }),
  answeredWhen: "committed",
  ifLost: "retry",
});

function planRegisterBroker(
  context: PlanContext,
  { broker, cleanStart, hasAllWritten = cleanStart, directories }: ValueOf<typeof message>,
  brokers: Registrar,
): Plan<{ errorCode: ErrorCode }> {
  const { image } = context;
  const refused = brokers.isTooOld(image, broker)
    ? ErrorCode.UNSUPPORTED_VERSION
    : brokers.isTaken(image, broker)
      ? ErrorCode.DUPLICATE_BROKER_REGISTRATION
      : undefined;
  if (refused !== undefined) return { records: [], results: { errorCode: refused } };
  brokers.startSession(broker.brokerId);

  const start = { cleanStart, hasAllWritten, directories };
  const records = registerOnce(context, broker, start);
  return { records, results: { errorCode: ErrorCode.NONE }, inParts: true };
}
