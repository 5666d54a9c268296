// The form for one record. It can start as a copy of a stored record.

import { useState } from "preact/hooks";
import type { KafkaRecord, ProduceSuccess, RecordContent } from "../../api/operations.ts";
import {
  Button,
  cluster,
  formatBytes,
  formatNumber,
  href,
  Loaded,
  Notice,
  refreshQueries,
  SelectField,
  TextField,
  useAction,
  useQuery,
} from "../../kit/index.ts";
import { indentJson } from "../messages/layouts.ts";
import type { Place } from "../messages/place.ts";
import { formatPlace } from "../messages/place.ts";
import type { Encoding, Entry, Header, Part } from "./entries.ts";
import { entryJson, NULL_PART, problemOf } from "./entries.ts";
import { sendEntries } from "./send.ts";

/** A longer key or value can only be sent again as it is, or be replaced. */
const EDITABLE_LENGTH = 200_000;
const ONCE = { everyMs: Infinity, timeoutMs: 120_000 };

const BLANK: Entry = {
  key: { encoding: "text", text: "" },
  value: { encoding: "json", text: "" },
  headers: [],
};

/** `bytes` is the same content in base64. */
function partOf(content: RecordContent | null, bytes?: RecordContent | null): Part {
  if (content === null) return NULL_PART;
  const { format, schema_id: schemaId, text, is_truncated } = content;
  const encoding = schemaId === null ? (format as Encoding) : "schema";
  const isIndented = bytes && (encoding === "json" || encoding === "schema");
  const shown = isIndented
    ? indentJson(text)
        .map((piece) => piece.text)
        .join("")
    : text;
  return {
    ...{ encoding, text: is_truncated ? "" : shown },
    ...(schemaId !== null && { schema: `${schemaId}` }),
    ...(bytes && { original: bytes.text }),
  };
}

function copyOf(shown: KafkaRecord, bytes: KafkaRecord): Entry {
  return {
    key: partOf(shown.key, bytes.key),
    value: partOf(shown.value, bytes.value),
    headers: bytes.headers.map(({ name, value }) => ({ name, value: partOf(value) })),
  };
}

function hintOf({ encoding, text, original }: Part, label: string): string | undefined {
  if (encoding === "null")
    return label === "Value"
      ? "A null value is a tombstone. In a compacted topic, it deletes the key."
      : undefined;
  if (original && text === "") {
    return `The original (${formatBytes((original.length * 3) / 4)}) is too large to edit. It's sent unchanged, unless you type here.`;
  }
  if (encoding === "json" && original === undefined)
    return "It's sent without indentation. Choose Text to keep every space.";
  if (text.includes("\r"))
    return "Editing removes the carriage returns. Unedited, it's sent byte for byte.";
  return label === "Key" && text === "" && original === undefined
    ? "Leave it empty for a record without a key."
    : undefined;
}

type PartProps = {
  readonly label: "Key" | "Value";
  readonly part: Part;
  readonly subject: string;
  readonly showsProblem: boolean;
  readonly onChange: (part: Part) => void;
};

function PartFields({ label, part, subject, showsProblem, onChange }: PartProps) {
  const { encoding, text, schema = subject } = part;
  const change = (changes: Partial<Part>): void => onChange({ encoding, text, schema, ...changes });
  const encodings = [
    ...([
      ["text", "Text"],
      ["json", "JSON"],
      ["hex", "Hex"],
      ["base64", "Base64"],
    ] as const),
    ...(cluster.value.has_schema_registry ? [["schema", "JSON with a schema"] as const] : []),
    ["null", label === "Key" ? "Null" : "Null (tombstone)"] as const,
  ];
  return (
    <div class="produce-part">
      <TextField
        label={label}
        rows={label === "Key" ? 1 : 10}
        isCode
        disabled={encoding === "null"}
        value={encoding === "null" ? "" : text}
        hint={hintOf(part, label)}
        error={showsProblem ? problemOf(part) : undefined}
        onChange={(text) => change({ text })}
      />
      <div class="stack">
        <SelectField
          label={`${label} format`}
          value={encoding}
          options={encodings}
          onChange={(encoding) => change({ encoding })}
        />
        {encoding === "schema" && (
          <TextField
            label={`${label} schema`}
            hint="A subject or a schema id"
            required
            value={schema}
            onChange={(schema) => change({ schema })}
          />
        )}
      </div>
    </div>
  );
}

function HeaderFields(props: {
  readonly headers: readonly Header[];
  readonly onChange: (headers: readonly Header[]) => void;
}) {
  const { headers, onChange } = props;
  const rows = headers.map(({ name, value }, index) => {
    const label = `Header ${index + 1}`;
    const change = (changes: Partial<Header>): void =>
      onChange(headers.with(index, { name, value, ...changes }));
    const encoding = value.encoding === "json" ? "text" : value.encoding;
    return (
      <div class="produce-header" key={index}>
        <TextField
          label={`${label} name`}
          hidesLabel
          placeholder="Name"
          isCode
          required
          value={name}
          onChange={(name) => change({ name })}
        />
        <TextField
          {...{ label: `${label} value`, hidesLabel: true, placeholder: "Value", isCode: true }}
          disabled={encoding === "null"}
          value={value.text}
          error={problemOf(value)}
          onChange={(text) => change({ value: { encoding, text } })}
        />
        <SelectField
          {...{ label: `${label} format`, hidesLabel: true, value: encoding }}
          options={[
            ["text", "Text"],
            ["hex", "Hex"],
            ["null", "Null"],
          ]}
          onChange={(encoding) => change({ value: { encoding, text: value.text } })}
        />
        <Button
          kind="quiet"
          icon="close"
          label={`Remove header ${index + 1}`}
          onClick={() => onChange(headers.toSpliced(index, 1))}
        />
      </div>
    );
  });
  const add = (): void =>
    onChange([...headers, { name: "", value: { encoding: "text", text: "" } }]);
  return (
    <fieldset class="produce-headers">
      <legend>Headers</legend>
      {rows}
      <Button isCompact icon="plus" onClick={add}>
        Add header
      </Button>
    </fieldset>
  );
}

function Written({ topic, result }: { readonly topic: string; readonly result: ProduceSuccess }) {
  return (
    <Notice tone="ok">
      Written to partition {result.partition_id} at offset {formatNumber(result.offset)}.{" "}
      <a href={href(["topics", topic], { open: formatPlace(result) })}>View the record</a>
    </Notice>
  );
}

function submitOnControlEnter(event: KeyboardEvent): void {
  if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
  (event.currentTarget as HTMLElement).querySelector<HTMLElement>("[type=submit]")!.click();
}

async function sendOne(topic: string, entry: Entry): Promise<ProduceSuccess | undefined> {
  const { successes, failures } = await sendEntries(topic, [entryJson(0, entry)]);
  if (failures.length > 0) throw new Error(failures[0]!.message);
  refreshQueries();
  return successes[0];
}

type Props = { readonly topic: string; readonly partitions: number };

function MessageForm({ topic, partitions, initial }: Props & { readonly initial: Entry }) {
  const [entry, setEntry] = useState(initial);
  const [partition, setPartition] = useState("");
  const [showsProblem, setShowsProblem] = useState(false);
  const [result, setResult] = useState<ProduceSuccess | undefined>(undefined);
  const { run, error, isRunning } = useAction();
  const key = entry.key.text === "" && entry.key.original === undefined ? NULL_PART : entry.key;
  const submit = (event: Event): void => {
    event.preventDefault();
    const hasProblem = [key, entry.value, ...entry.headers.map(({ value }) => value)].some(
      problemOf,
    );
    setShowsProblem(hasProblem);
    setResult(undefined);
    const sent = { ...entry, key, partition: partition === "" ? undefined : Number(partition) };
    if (!hasProblem) void run(async () => setResult(await sendOne(topic, sent)));
  };
  return (
    <form
      class="stack produce"
      aria-label="Record"
      aria-busy={isRunning}
      onSubmit={submit}
      onKeyDown={submitOnControlEnter}
    >
      <PartFields
        label="Key"
        part={entry.key}
        subject={`${topic}-key`}
        showsProblem={showsProblem && key !== NULL_PART}
        onChange={(key) => setEntry({ ...entry, key })}
      />
      <PartFields
        label="Value"
        part={entry.value}
        subject={`${topic}-value`}
        showsProblem={showsProblem}
        onChange={(value) => setEntry({ ...entry, value })}
      />
      <HeaderFields
        headers={entry.headers}
        onChange={(headers) => setEntry({ ...entry, headers })}
      />
      <div class="row produce-send">
        <TextField
          label="Partition"
          type="number"
          min={0}
          max={partitions - 1}
          placeholder="Chosen by key"
          value={partition}
          onChange={setPartition}
        />
        <Button type="submit" kind="primary" writes>
          Produce
        </Button>
        <span class="dim small hide-small">
          or <kbd>Ctrl</kbd> <kbd>Enter</kbd>
        </span>
        <div role="status">{result && <Written topic={topic} result={result} />}</div>
      </div>
      {error && <Notice tone="bad">{error}</Notice>}
    </form>
  );
}

export function OneMessage(props: Props & { readonly copy: Place | undefined }) {
  const wanted = props.copy && { topic_name: props.topic, ...props.copy };
  const shown = useQuery(
    "getRecord",
    wanted ? { ...wanted, max_length: EDITABLE_LENGTH } : null,
    ONCE,
  );
  const bytes = useQuery(
    "getRecord",
    wanted ? { ...wanted, key_format: "base64", value_format: "base64" } : null,
    ONCE,
  );
  if (wanted === undefined) return <MessageForm {...props} initial={BLANK} />;
  return (
    <Loaded query={shown.data ? bytes : shown} what="the record to copy" needs="Read on the topic">
      {(stored) => <MessageForm {...props} initial={copyOf(shown.data!, stored)} />}
    </Loaded>
  );
}
