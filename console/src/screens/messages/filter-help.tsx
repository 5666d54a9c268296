// Explains the filter language by examples, which the user can pick.

import { Dialog } from "../../kit/index.ts";

const examples = [
  ['"de-81723"', "Text anywhere in the key, value or headers, in any case"],
  ['value.total > 100 and key startsWith "de-"', "Fields of a JSON, Avro or Protobuf value"],
  ['value.lines[*].sku in ["A-02", "B-17"]', "Any element of an array"],
  [String.raw`value.email matches "@example\.(com|org)$"`, "A regular expression"],
  ['headers.source == "web"', "A header's value"],
  ["headers.trace-id exists", "A header or field that's present"],
  ["value == null", "Tombstones"],
  ['timestamp >= "2027-01-31T12:00Z"', "Time of writing"],
  ["not (partition == 0 or offset < 100)", "Conditions combined with and, or, not"],
] as const;

export function FilterHelp(props: {
  readonly onPick: (filter: string) => void;
  readonly onClose: () => void;
}) {
  return (
    <Dialog title="Filter examples" isWide onClose={props.onClose}>
      <p class="dim">
        The server applies the filter, so you can search millions of records. The same filters work
        with <code>gofka consume --filter</code>. Pick an example to edit it.
      </p>
      <div class="filter-examples">
        {examples.map(([filter, meaning]) => (
          <button type="button" onClick={() => props.onPick(filter)}>
            <code>{filter}</code> <span class="dim">{meaning}</span>
          </button>
        ))}
      </div>
    </Dialog>
  );
}
