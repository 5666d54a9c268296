// Form fields that choose partitions and a position in them, for resets and for deleting records.

import { useState } from "preact/hooks";
import {
  fromInputTime,
  parseRanges,
  SelectField,
  TextField,
  timeZone,
  toInputTime,
} from "../../kit/index.ts";

type Kind = "earliest" | "latest" | "time" | "offset" | "shift";
type Position<K extends Kind> =
  | Extract<K, "earliest" | "latest">
  | { timestamp_ms: number }
  | { offset: number }
  | ("shift" extends K ? { shift: number } : never);

const HOUR_MS = 3_600_000;
const PARTITIONS_MAX = 50_000;

/** `position` is undefined while the fields are incomplete. */
export function usePosition<K extends Kind>(
  label: string,
  kinds: readonly (readonly [K, string])[],
) {
  const [kind, setKind] = useState<Kind>(kinds[0]![0]);
  const [time, setTime] = useState(() => toInputTime(Date.now() - HOUR_MS));
  const [text, setText] = useState("");
  const number = /^-?\d{1,15}$/.test(text) ? Number(text) : NaN;
  const timeMs = fromInputTime(time);
  const positions = {
    earliest: "earliest",
    latest: "latest",
    time: timeMs >= 0 ? { timestamp_ms: timeMs } : undefined,
    offset: number >= 0 ? { offset: number } : undefined,
    shift: Number.isNaN(number) ? undefined : { shift: number },
  };
  const fields = (
    <>
      <SelectField label={label} value={kind} onChange={setKind} options={kinds} />
      {kind === "time" && (
        <TextField
          label={timeZone.value === "utc" ? "Time (UTC)" : "Time (local)"}
          type="datetime-local"
          value={time}
          onChange={setTime}
        />
      )}
      {kind === "offset" && (
        <TextField label="Offset" type="number" min={0} value={text} onChange={setText} />
      )}
      {kind === "shift" && (
        <TextField
          label="Records (negative moves back)"
          type="number"
          placeholder="-100"
          value={text}
          onChange={setText}
        />
      )}
    </>
  );
  return { fields, position: positions[kind] as Position<K> | undefined };
}

/** `choice` is empty for all partitions, and undefined if the text is invalid. */
export function usePartitions() {
  const [text, setText] = useState("");
  const partitions = parseRanges(text, PARTITIONS_MAX);
  const field = (
    <TextField
      label="Partitions"
      placeholder="All, or for example 0-3, 7"
      value={text}
      onChange={setText}
      error={partitions === undefined ? "Write numbers and ranges, such as 0-3, 7." : undefined}
    />
  );
  return { field, choice: partitions && (partitions.length === 0 ? {} : { partitions }) };
}
