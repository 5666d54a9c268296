// The JSON form of a record, which `gofka consume` and exports write and `gofka produce` reads:
//
//   {"topic":"orders","partition":0,"offset":7,"timestamp":1767225600000,"key":"k","value":"v","headers":[]}
//
// Bytes that aren't UTF-8 are base64-encoded in `keyBase64`, `valueBase64` or a header's
// `valueBase64`.

export type Header = { readonly key: string; readonly value: Uint8Array | null };

export type ShownRecord = {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly Header[];
};

const strict = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Returns undefined if the bytes aren't valid UTF-8. */
export function textOf(bytes: Uint8Array): string | undefined {
  try {
    return strict.decode(bytes);
  } catch {
    return undefined;
  }
}

export function toJsonLine(record: ShownRecord): string {
  const { topic, partition, offset, timestampMs: timestamp, key, value, headers } = record;
  const named = headers.map((header) => ({ name: header.key, ...field("value", header.value) }));
  const place = { topic, partition, offset, timestamp };
  return JSON.stringify({
    ...place,
    ...field("key", key),
    ...field("value", value),
    headers: named,
  });
}

function field(name: string, bytes: Uint8Array | null): Record<string, string | null> {
  if (bytes === null) return { [name]: null };
  const text = textOf(bytes);
  if (text !== undefined) return { [name]: text };
  return { [`${name}Base64`]: Buffer.from(bytes).toString("base64") };
}
