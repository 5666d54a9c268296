// The parts that all of Confluent's resources share: `kind`, `metadata`, links and lists.

import Type from "typebox";
import type { TProperties } from "typebox";
import { ApiError } from "../../errors.ts";
import type { ListOptions } from "../../lists.ts";
import { pageOf } from "../../lists.ts";
import type { ClusterRequest } from "../../route.ts";

export type Scope = Pick<ClusterRequest, "caller" | "link">;

export const Link = Type.Object({ related: Type.String() }, { title: "KafkaLink" });

const Metadata = Type.Object(
  { self: Type.String(), resource_name: Type.Optional(Type.String()) },
  { title: "KafkaMetadata" },
);

export function resource<const Kind extends string, Fields extends TProperties>(
  kind: Kind,
  fields: Fields,
) {
  const head = { kind: Type.Literal(kind), metadata: Metadata, cluster_id: Type.String() };
  return Type.Object({ ...head, ...fields }, { title: kind });
}

/** Returns a resource's first fields. `name` is its resource name below the cluster's. */
export function headOf<const Kind extends string>(
  { caller }: Scope,
  kind: Kind,
  self: string,
  name: string,
) {
  const { clusterId: cluster_id } = caller;
  return {
    kind,
    metadata: { self, resource_name: `crn:///kafka=${cluster_id}${name}` },
    cluster_id,
  };
}

/** Returns one page as a list. Only the rows on that page are converted. */
export function listed<const Kind extends string, Row, Item>(
  request: Parameters<typeof pageOf>[0],
  kind: Kind,
  rows: readonly Row[],
  options: ListOptions<Row> & { readonly item: (row: Row) => Item },
) {
  const { metadata, data } = pageOf(request, rows, options);
  return { kind, metadata, data: data.map(options.item) };
}

/** Returns `value`, or throws a 404 error if it's undefined. */
export function found<T>(value: T | undefined, otherwise: string, errorCode = 404): T {
  if (value === undefined) throw new ApiError(404, otherwise, errorCode);
  return value;
}
