// The dialogs that change how records are listed, and that export them.

import { useState } from "preact/hooks";
import {
  Button,
  Checkbox,
  Choices,
  Dialog,
  formatNumber,
  SelectField,
  setParameters,
  urlOf,
} from "../../kit/index.ts";
import type { Format, Selection } from "./selection.ts";
import { LIMITS, scanParameters } from "./selection.ts";

type Props = { readonly selection: Selection };
type DialogProps = Props & { readonly onClose: () => void };

const formats = [
  ["auto", "Detect (JSON, text, schema or binary)"],
  ["json", "JSON"],
  ["text", "Text"],
  ["hex", "Hex"],
  ["base64", "Base64"],
] as const;

function DisplayDialog({ selection, onClose }: DialogProps) {
  const setFormat = (name: string) => (format: Format) =>
    setParameters({ [name]: format === "auto" ? null : format });
  return (
    <Dialog title="Display" onClose={onClose}>
      <SelectField
        label="Key format"
        value={selection.keyFormat}
        options={formats}
        onChange={setFormat("key_format")}
      />
      <SelectField
        label="Value format"
        value={selection.valueFormat}
        options={formats}
        onChange={setFormat("value_format")}
      />
      <SelectField
        label="Records to load at a time"
        value={selection.limit}
        options={LIMITS.map((limit) => [limit, formatNumber(Number(limit))] as const)}
        onChange={(limit) => setParameters({ limit: limit === LIMITS[0] ? null : limit })}
      />
      <Checkbox
        label="Hide aborted and open transactions"
        value={selection.isCommittedOnly}
        onChange={(isOn) => setParameters({ committed: isOn ? "true" : null })}
      />
    </Dialog>
  );
}

function ExportDialog({ selection, onClose }: DialogProps) {
  const [format, setFormat] = useState<"jsonl" | "csv">("jsonl");
  const [extent, setExtent] = useState<"all" | "first">("all");
  const limit = Number(selection.limit);
  const parameters = scanParameters(selection);
  const range = extent === "all" ? ({ order: "oldest" } as const) : { limit };
  const first = `The ${parameters.order === "newest" ? "newest" : "first"} ${formatNumber(limit)}`;
  return (
    <Dialog title="Export records" onClose={onClose}>
      <Choices
        label="Records"
        value={extent}
        options={[
          ["all", "All that match"],
          ["first", first],
        ]}
        onChange={setExtent}
      />
      <Choices
        label="Format"
        value={format}
        options={[
          ["jsonl", "JSON lines"],
          ["csv", "CSV"],
        ]}
        onChange={setFormat}
      />
      <p class="dim">
        {format === "jsonl"
          ? "JSON lines keep the exact bytes. You can produce the file again, here or with gofka produce."
          : "CSV has the decoded keys and values, for a spreadsheet."}
      </p>
      <div class="row buttons">
        <Button
          kind="primary"
          icon="download"
          href={urlOf("exportRecords", { ...parameters, ...range, format })}
        >
          Download
        </Button>
      </div>
    </Dialog>
  );
}

export function ListOptions({ selection }: Props) {
  const [open, setOpen] = useState<"display" | "export" | undefined>(undefined);
  const props = { selection, onClose: () => setOpen(undefined) };
  return (
    <>
      <Button
        kind="quiet"
        isCompact
        icon="settings"
        onClick={() => setOpen("display")}
        label="Display"
      >
        <span class="hide-small">Display</span>
      </Button>
      <Button
        kind="quiet"
        isCompact
        icon="download"
        onClick={() => setOpen("export")}
        label="Export"
      >
        <span class="hide-small">Export</span>
      </Button>
      {open === "display" && <DisplayDialog {...props} />}
      {open === "export" && <ExportDialog {...props} />}
    </>
  );
}
