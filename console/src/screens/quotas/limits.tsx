// The kinds of quota entities and limits, and how to show them.

import type { ResponseOf } from "../../kit/index.ts";
import { formatBytes, formatNumber, Name } from "../../kit/index.ts";

export type Quota = ResponseOf<"listQuotas">["data"][number];
export type Entity = Quota["entity"];

export const entityParts = [
  { key: "user", title: "User", noun: "user" },
  { key: "client_id", title: "Client id", noun: "client id" },
  { key: "ip", title: "IP address", noun: "IP address" },
] as const;

const byteRate = (value: number): string => `${formatBytes(value)}/s`;
const rate = (value: number): string => `${formatNumber(value)}/s`;

export const limits = [
  {
    key: "producer_byte_rate",
    title: "Produce",
    unit: "Bytes per second, per node",
    format: byteRate,
  },
  {
    key: "consumer_byte_rate",
    title: "Consume",
    unit: "Bytes per second, per node",
    format: byteRate,
  },
  {
    key: "request_percentage",
    title: "Request time",
    unit: "Percent of one thread, per node",
    format: (value: number) => `${formatNumber(value)}%`,
  },
  {
    key: "controller_mutation_rate",
    title: "Partition changes",
    unit: "Partitions created or deleted per second",
    format: rate,
  },
  {
    key: "connection_creation_rate",
    title: "Connections",
    unit: "New connections per second, per node",
    format: rate,
  },
] as const;

/** An IP address has only the connection limit, and other entities have all the rest. */
export function limitsFor(entity: Entity) {
  return limits.filter(
    ({ key }) => (key === "connection_creation_rate") === (entity.ip !== undefined),
  );
}

export function EntityName({ entity }: { readonly entity: Entity }) {
  const parts = entityParts.filter(({ key }) => entity[key] !== undefined);
  return (
    <>
      {parts.map(({ key, title, noun }, at) => {
        const name = entity[key]!;
        if (name === null) return `${at === 0 ? "Default" : " with default"} ${noun}`;
        return (
          <span key={key}>
            <span class="dim">{at === 0 ? title : ` with ${noun}`}</span> <Name>{name}</Name>
          </span>
        );
      })}
    </>
  );
}
