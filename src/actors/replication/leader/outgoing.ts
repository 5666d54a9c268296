// Records of many partitions in few messages. A batch that is larger than a message goes in pieces.

import type { LeaderMessage, RecordsItem } from "../conversation.ts";
import { ITEMS_MAX } from "../conversation.ts";

/** What the lane carries best. Runs of one partition that are longer go by themselves. */
const MESSAGE_BYTES = 1024 * 1024;
/** The lane takes 16 MiB. */
const PIECE_BYTES = 8 * 1024 * 1024;

/** `bytesMax`: what the follower takes at once, but for a first batch that is larger. */
export function* messagesOf(
  items: readonly RecordsItem[],
  bytesMax: number,
): Generator<LeaderMessage> {
  const most = Math.min(bytesMax, MESSAGE_BYTES);
  let together: RecordsItem[] = [];
  let bytes = 0;
  for (const item of items) {
    const { length } = item[5];
    const isFull = bytes + length > most || together.length === ITEMS_MAX;
    if (isFull && together.length > 0) {
      yield ["records", together];
      together = [];
      bytes = 0;
    }
    if (length > PIECE_BYTES) yield* piecesOf(item);
    else {
      together.push(item);
      bytes += length;
    }
  }
  if (together.length > 0) yield ["records", together];
}

/** Copies, because the lane gives back the buffer of each message when it has left. */
function* piecesOf(item: RecordsItem): Generator<LeaderMessage> {
  const [sub, from, to, highWatermark, logStartOffset, batches] = item;
  for (let at = 0; at < batches.length; at += PIECE_BYTES) {
    const piece = batches.slice(at, at + PIECE_BYTES);
    const bytesToCome = batches.length - at - piece.length;
    yield ["records", [[sub, from, to, highWatermark, logStartOffset, piece, bytesToCome]]];
  }
}
