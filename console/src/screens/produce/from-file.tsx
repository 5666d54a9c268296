// Produces the records in a file, with a preview before and each record's error after.

import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import {
  asSentence,
  Button,
  canWrite,
  Checkbox,
  formatBytes,
  formatCount,
  formatNumber,
  href,
  Name,
  Notice,
  Progress,
  SelectField,
  Table,
  useAction,
  visibleText,
} from "../../kit/index.ts";
import type { Entry, Part } from "./entries.ts";
import type { FileFormat, Item } from "./file-records.ts";
import { decodeFile, detectFormat, entryOf, itemsOf } from "./file-records.ts";
import type { Rejected, UploadState } from "./upload.ts";
import { Upload } from "./upload.ts";

const FILE_BYTES_MAX = 256 * 2 ** 20;
const PREVIEW_ROWS = 5;
const CELL_LENGTH = 200;

const formats = [
  ["records", "JSON records with key, value and headers"],
  ["values", "JSON values"],
  ["lines", "Lines of text"],
] as const;

type Chosen = { readonly name: string; readonly size: number; readonly text: string };

function Preview({
  items,
  read,
}: {
  readonly items: readonly Item[];
  readonly read: (item: Item) => Entry;
}) {
  const rows = items
    .slice(0, PREVIEW_ROWS)
    .map((item): { place: string; entry?: Entry; problem?: string } => {
      try {
        return { place: item.place, entry: read(item) };
      } catch (error) {
        return { place: item.place, problem: (error as Error).message };
      }
    });
  const cell = (part: Part | undefined) =>
    part &&
    (part.encoding === "null" ? (
      <span class="dim">null</span>
    ) : (
      <Name>{part.text.slice(0, CELL_LENGTH)}</Name>
    ));
  return (
    <Table
      label="Preview"
      title="Preview"
      rows={rows}
      rowKey={({ place }) => place}
      columns={[
        { title: "Position", width: 110, isOptional: true, cell: ({ place }) => place },
        { title: "Key", width: 100, grow: 1, cell: ({ entry }) => cell(entry?.key) },
        {
          title: "Value",
          grow: 4,
          cell: ({ entry, problem }) =>
            cell(entry?.value) ?? <span class="bad">{visibleText(problem!)}</span>,
        },
      ]}
    />
  );
}

function Rejections({
  items,
  rejected,
}: {
  readonly items: readonly Item[];
  readonly rejected: readonly Rejected[];
}) {
  return (
    <Table
      label="Rejected records"
      title="Rejected records"
      rows={rejected}
      rowKey={({ index }) => index}
      maxRows={8}
      columns={[
        { title: "Position", width: 130, cell: ({ index }) => items[index]!.place },
        {
          title: "Reason",
          width: 320,
          grow: 1,
          cell: ({ message }) => visibleText(asSentence(message)),
        },
        {
          title: "Text",
          isOptional: true,
          cell: ({ index }) => <Name>{items[index]!.text.slice(0, CELL_LENGTH)}</Name>,
        },
      ]}
    />
  );
}

function Outcome({
  topic,
  total,
  state,
}: {
  readonly topic: string;
  readonly total: number;
  readonly state: UploadState;
}) {
  const { status, done, rejected, failure } = state;
  const isRunning = status === "running" || status === "stopping";
  return (
    <>
      {status !== "complete" && <Progress label="Records sent" value={done} max={total} />}
      <div role="status" aria-busy={isRunning}>
        <Notice tone={rejected.length > 0 ? "warn" : status === "complete" ? "ok" : "info"}>
          Wrote {formatNumber(done - rejected.length)} of {formatCount(total, "record")}
          {rejected.length > 0 && `, and rejected ${formatNumber(rejected.length)}`}.{" "}
          {!isRunning && <a href={href(["topics", topic])}>View the records</a>}
        </Notice>
      </div>
      {failure && (
        <Notice tone="bad">
          {visibleText(asSentence(failure.message))} The next{" "}
          {formatCount(failure.records, "record")} may or may not have been written. If you
          continue, they're sent again.
        </Notice>
      )}
    </>
  );
}

function FileUpload({ topic, text }: { readonly topic: string; readonly text: string }) {
  const [format, setFormat] = useState<FileFormat>(() => detectFormat(text));
  const [keepsPlace, setKeepsPlace] = useState(false);
  const items = useMemo(() => itemsOf(text, format), [format]);
  const read = (item: Item): Entry => entryOf(item, format, keepsPlace);
  const upload = useMemo(() => new Upload(topic, items, read), [items, keepsPlace]);
  useLayoutEffect(() => () => upload.abandon(), [upload]);
  useLayoutEffect(() => (canWrite.value ? undefined : upload.stop()), [canWrite.value]);
  const state = upload.state.value;
  const { status, rejected } = state;
  const [hasStarted, isRunning] = [
    status !== "ready",
    status === "running" || status === "stopping",
  ];
  const action = isRunning
    ? "Stop"
    : hasStarted
      ? "Continue"
      : `Produce ${formatCount(items.length, "record")}`;
  return (
    <>
      <div class="row">
        <SelectField
          label="The file contains"
          value={format}
          options={formats}
          disabled={hasStarted}
          onChange={setFormat}
        />
      </div>
      {format === "records" && (
        <Checkbox
          label="Keep the partitions and timestamps in the file"
          value={keepsPlace}
          disabled={hasStarted}
          onChange={setKeepsPlace}
        />
      )}
      {!hasStarted && <Preview items={items} read={read} />}
      {status !== "complete" && (
        <div class="row">
          <Button
            writes
            kind="primary"
            disabled={items.length === 0}
            onClick={() => (isRunning ? upload.stop() : void upload.start())}
          >
            {action}
          </Button>
        </div>
      )}
      {hasStarted && <Outcome topic={topic} total={items.length} state={state} />}
      {rejected.length > 0 && <Rejections items={items} rejected={rejected} />}
    </>
  );
}

export function FromFile({ topic }: { readonly topic: string }) {
  const [chosen, setChosen] = useState<Chosen | undefined>(undefined);
  const { run, error } = useAction();
  const read = async (file: File): Promise<void> => {
    setChosen(undefined);
    if (file.size > FILE_BYTES_MAX) {
      throw new Error(
        `the file is larger than ${formatBytes(FILE_BYTES_MAX)}; use "gofka produce" for it`,
      );
    }
    const text = decodeFile(new Uint8Array(await file.arrayBuffer()));
    setChosen({ name: file.name, size: file.size, text });
  };
  const onChange = (event: Event): void => {
    const input = event.target as HTMLInputElement;
    const file = input.files![0];
    // Otherwise choosing the same file again wouldn't be a change.
    if (file !== undefined) void run(() => read(file)).then(() => (input.value = ""));
  };
  return (
    <div class="stack produce">
      <div class="produce-file">
        <strong>{chosen ? visibleText(chosen.name) : "Choose a file, or drop one here"}</strong>
        <span class="dim">
          {chosen
            ? formatBytes(chosen.size)
            : "JSON lines, a JSON array, an export, or lines of text"}
        </span>
        <input type="file" aria-label="Choose a file" onChange={onChange} />
      </div>
      {error && <Notice tone="bad">{error}</Notice>}
      {chosen && <FileUpload topic={topic} text={chosen.text} />}
    </div>
  );
}
