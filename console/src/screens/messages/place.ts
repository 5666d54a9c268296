// A record's place in its topic, as it appears in addresses: `PARTITION-OFFSET`.

import { formatNumber } from "../../kit/index.ts";

export type Place = { readonly partition_id: number; readonly offset: number };

export const formatPlace = ({ partition_id, offset }: Place): string => `${partition_id}-${offset}`;

export const placeTitle = ({ partition_id, offset }: Place): string =>
  `Partition ${partition_id}, offset ${formatNumber(offset)}`;

export function parsePlace(text: string): Place | undefined {
  const match = /^(\d{1,9})-(\d{1,16})$/.exec(text);
  return match === null ? undefined : { partition_id: Number(match[1]), offset: Number(match[2]) };
}
