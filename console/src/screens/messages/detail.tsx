// One record in full, beside the list.

import { useMemo, useRef } from "preact/hooks";
import type { KafkaRecord, RecordContent } from "../../api/operations.ts";
import type { ParametersOf } from "../../kit/index.ts";
import {
  Button,
  call,
  Choices,
  CopyButton,
  Failure,
  formatAgo,
  formatBytes,
  formatCount,
  href,
  Loaded,
  Name,
  Notice,
  Properties,
  Time,
  urlOf,
  useParameter,
  useQuery,
  useWidth,
  visibleText,
} from "../../kit/index.ts";
import { hexDump, indentJson } from "./layouts.ts";
import type { Place } from "./place.ts";
import { formatPlace } from "./place.ts";
import type { Selection } from "./selection.ts";

type Part = "key" | "value";
type Wanted = ParametersOf<"getRecord">;

/** Characters of a key or value that the page shows. The download has the rest. */
const SHOWN_LENGTH = 65_536;
const LINE_LENGTH = 300;
const HEADERS_SHOWN = 50;
const ONCE = { everyMs: Infinity };

const formatNames = {
  ...{ json: "JSON", text: "Text", hex: "Binary", base64: "Base64" },
  ...{ avro: "Avro", protobuf: "Protobuf", "json-schema": "JSON Schema" },
};

const isJson = ({ format, schema_id }: RecordContent): boolean =>
  format === "json" || schema_id !== null;

function isWhole({ key, value, headers, headers_count }: KafkaRecord): boolean {
  const contents = [key, value, ...headers.map((header) => header.value)];
  return headers.length === headers_count && !contents.some((content) => content?.is_truncated);
}

/** A key or a header's value, on a line or a few. */
function Brief({ content }: { readonly content: RecordContent | null }) {
  if (content === null) return <span class="dim">null</span>;
  if (content.size === 0) return <span class="dim">empty</span>;
  const isCut = content.is_truncated || content.text.length > LINE_LENGTH;
  const prefix = content.format === "hex" ? "0x" : "";
  return <Name>{prefix + content.text.slice(0, LINE_LENGTH) + (isCut ? "…" : "")}</Name>;
}

function Headers({ record: { headers, headers_count: count } }: { readonly record: KafkaRecord }) {
  const shown = headers.slice(0, HEADERS_SHOWN);
  return (
    <ul class="message-headers">
      {shown.map(({ name, value }) => (
        <li>
          <span class="dim">
            <Name>{name.slice(0, LINE_LENGTH)}</Name>:
          </span>{" "}
          <Brief content={value} />
        </li>
      ))}
      {count > shown.length && (
        <li class="dim">and {formatCount(count - shown.length, "more header")}</li>
      )}
    </ul>
  );
}

function Formatted({ content }: { readonly content: RecordContent }) {
  const spans = useMemo(
    () =>
      indentJson(content.text).map(({ kind, text }) =>
        kind === "plain" ? text : <span class={`json-${kind}`}>{visibleText(text)}</span>,
      ),
    [content.text],
  );
  return <>{spans}</>;
}

type ViewProps = { readonly wanted: Wanted; readonly part: Part; readonly content: RecordContent };

function Content({ wanted, part, content, view }: ViewProps & { readonly view: string }) {
  const ref = useRef<HTMLDivElement>(null);
  const width = useWidth(ref);
  const needsHex = view === "hex" && content.format !== "hex";
  const asHex = {
    ...wanted,
    key_format: "hex",
    value_format: "hex",
    max_length: SHOWN_LENGTH,
  } as const;
  const hex = useQuery("getRecord", needsHex ? asHex : null, ONCE);
  const shown = needsHex ? hex.data?.[part] : content;
  return (
    <div ref={ref}>
      {shown?.is_truncated && (
        <Notice>
          This is only the start of the {part}. Download it to get all {formatBytes(shown.size)}.
        </Notice>
      )}
      {hex.error && <Failure error={hex.error} what="the bytes" />}
      <pre class="message-content" tabIndex={0} role="group" aria-label={`The record's ${part}`}>
        {shown && view === "hex" && hexDump(shown.text, width >= 580 ? 16 : width >= 330 ? 8 : 4)}
        {view === "json" && <Formatted content={content} />}
        {view === "text" && visibleText(content.text)}
      </pre>
    </div>
  );
}

function ContentView(props: ViewProps) {
  const { wanted, part, content } = props;
  const [chosen, setView] = useParameter("view");
  const views = [
    ...(isJson(content) ? [["json", "JSON"] as const] : []),
    ...(content.format === "hex" ? [] : [["text", "Text"] as const]),
    ["hex", "Hex"] as const,
  ];
  const [view] = views.find(([name]) => name === chosen) ?? views[0]!;
  const wholeText = async (): Promise<string> =>
    content.is_truncated ? (await call("getRecord", wanted))[part]!.text : content.text;
  const { topic_name, partition_id, offset } = wanted;
  return (
    <>
      <div class="bar">
        <Choices label="View" value={view} options={views} onChange={setView} />
        <span class="dim small spacer">
          {formatNames[content.format]}
          {content.schema_id !== null && `, schema ${content.schema_id}`},{" "}
          {formatBytes(content.size)}
        </span>
        <span class="row message-tools">
          <CopyButton text={wholeText} label={`Copy the ${part}`} />
          <Button
            kind="quiet"
            isCompact
            icon="download"
            label={`Download the ${part}`}
            href={urlOf("downloadRecord", { topic_name, partition_id, offset, part })}
          />
        </span>
      </div>
      {content.problem !== null && (
        <Notice tone="warn">
          The {part} {visibleText(content.problem)}.
        </Notice>
      )}
      <Content {...props} view={view} />
    </>
  );
}

function RecordView({ record, wanted }: { readonly record: KafkaRecord; readonly wanted: Wanted }) {
  const [shownPart, setPart] = useParameter("part", "value");
  const part = shownPart === "key" && record.key !== null ? "key" : "value";
  const content = record[part];
  const written =
    record.timestamp < 0 ? undefined : (
      <>
        <Time ms={record.timestamp} precision="milliseconds" />{" "}
        <span class="dim">{formatAgo(record.timestamp)}</span>
      </>
    );
  return (
    <>
      <div class="padded message-facts">
        <Properties
          of={{
            Key: <Brief content={record.key} />,
            Written: written,
            Headers: record.headers_count === 0 ? undefined : <Headers record={record} />,
          }}
        />
      </div>
      {content === null ? (
        <p class="padded dim message-facts">
          The value is null. In a compacted topic, this tombstone deletes the key.
        </p>
      ) : (
        <ContentView wanted={wanted} part={part} content={content} />
      )}
      <div class="padded row">
        <Button
          isCompact
          writes
          href={href(["topics", wanted.topic_name, "produce"], { copy: formatPlace(record) })}
        >
          Edit and send again
        </Button>
        <CopyButton text={() => location.href}>Copy link</CopyButton>
        {record.key !== null && (
          <Button isCompact kind="quiet" onClick={() => setPart(part === "key" ? "value" : "key")}>
            Show the {part === "key" ? "value" : "key"}
          </Button>
        )}
      </div>
    </>
  );
}

type DetailProps = {
  readonly selection: Selection;
  readonly place: Place;
  /** The list's version, which may be shortened. */
  readonly preview: KafkaRecord | undefined;
};

export function MessageDetail({ selection, place, preview }: DetailProps) {
  const { topic, keyFormat, valueFormat } = selection;
  const wanted = { topic_name: topic, ...place, key_format: keyFormat, value_format: valueFormat };
  const hasAll = preview !== undefined && isWhole(preview);
  const query = useQuery(
    "getRecord",
    hasAll ? null : { ...wanted, max_length: SHOWN_LENGTH },
    ONCE,
  );
  const data = query.data ?? (query.error ? undefined : preview);
  return (
    <Loaded query={{ ...query, data }} what="this record" needs="Read on the topic">
      {(record) => <RecordView record={record} wanted={wanted} />}
    </Loaded>
  );
}
