// The settings of a topic or a node, with the source of each value. An open row can be edited.

import "./topics.css";
import { useState } from "preact/hooks";
import type { KafkaConfigSynonym, KafkaTopicConfig } from "../../api/operations.ts";
import type { Column, Query } from "../../kit/index.ts";
import {
  Button,
  canWrite,
  formatBytes,
  formatDuration,
  Name,
  Notice,
  Table,
  Tag,
  TextField,
  toast,
  useAction,
} from "../../kit/index.ts";

export type Setting = Pick<
  KafkaTopicConfig,
  "name" | "value" | "source" | "is_read_only" | "is_sensitive" | "synonyms"
>;

type Props = {
  /** A query for one of v3's lists of configs. */
  readonly query: Query<{ readonly data: readonly Setting[] }>;
  /** The source that `onSave` writes to, and `onReset` deletes from. */
  readonly ownSource: Setting["source"];
  readonly needs: string;
  readonly onSave: (name: string, value: string) => Promise<unknown>;
  readonly onReset: (name: string) => Promise<unknown>;
  /** Returns the end of a sentence that warns about a new value. */
  readonly consequenceOf?: (name: string, value: string) => string | undefined;
};

/** In order of precedence. */
const sources: Readonly<Record<Setting["source"], string>> = {
  DYNAMIC_TOPIC_CONFIG: "Topic",
  DYNAMIC_BROKER_LOGGER_CONFIG: "Logger",
  DYNAMIC_BROKER_CONFIG: "Node",
  DYNAMIC_DEFAULT_BROKER_CONFIG: "Cluster",
  STATIC_BROKER_CONFIG: "Settings file",
  DEFAULT_CONFIG: "Default",
  UNKNOWN: "Unknown",
};
const rankOf = ({ source }: Setting): number => Object.keys(sources).indexOf(source);

/** Returns `7 d` for 604800000, and so on. */
function meaningOf(name: string, value: string): string | undefined {
  if (value === "9223372036854775807" || (value === "-1" && name.includes("retention"))) {
    return name.startsWith("local.") ? undefined : "no limit";
  }
  if (!/^\d{4,}$/.test(value)) return undefined;
  if (name.endsWith(".ms")) return formatDuration(Number(value));
  return name.includes(".bytes") ? formatBytes(Number(value)) : undefined;
}

function Value({
  name,
  value,
  is_sensitive,
}: KafkaConfigSynonym & { readonly is_sensitive?: boolean }) {
  if (!value)
    return <span class="dim">{is_sensitive ? "hidden" : value === "" ? "empty" : "not set"}</span>;
  return (
    <>
      <Name>{value}</Name> <span class="dim topics-meaning">{meaningOf(name, value)}</span>
    </>
  );
}

function Editor({
  setting,
  ownSource,
  onSave,
  onReset,
  consequenceOf,
}: Props & { readonly setting: Setting }) {
  const { name, synonyms } = setting;
  const [typed, setTyped] = useState<string>();
  const { run, error } = useAction();
  const value = typed ?? setting.value ?? "";
  const inherited = synonyms.find(({ source }) => source !== ownSource)?.value;
  const afterSave = typed === undefined ? undefined : consequenceOf?.(name, typed);
  const afterReset = typeof inherited === "string" ? consequenceOf?.(name, inherited) : undefined;
  const apply = async (change: () => Promise<unknown>, done: string): Promise<void> => {
    if (!(await run(change))) return;
    setTyped(undefined);
    toast(done);
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    if (typed !== undefined) void apply(() => onSave(name, value), `Saved ${name}.`);
  };
  const isOwn = setting.source === ownSource;
  return (
    <form class="stack" onSubmit={submit}>
      <TextField
        label="Value"
        isCode
        type={setting.is_sensitive ? "password" : "text"}
        disabled={!canWrite.value}
        value={value}
        onChange={setTyped}
        hint={meaningOf(name, value)}
        error={error}
      />
      {afterSave && <Notice tone="warn">After you save, {afterSave}</Notice>}
      <div class="row">
        <Button writes type="submit" kind="primary" disabled={typed === undefined}>
          Save
        </Button>
        {isOwn && (
          <Button writes onClick={() => apply(() => onReset(name), `Reset ${name}.`)}>
            Reset to default
          </Button>
        )}
      </div>
      {isOwn && afterReset && <p class="dim small">After a reset, {afterReset}</p>}
    </form>
  );
}

function Sources({ setting }: { readonly setting: Setting }) {
  const { synonyms, is_sensitive } = setting;
  return (
    <ol class="topics-sources" aria-label="Sources, highest precedence first">
      {(synonyms.length > 0 ? synonyms : [setting]).map((each, index) => (
        <li key={`${each.source} ${each.name}`}>
          <span class="dim small">
            {sources[each.source]}
            {each.name !== setting.name && (
              <>
                : <Name>{each.name}</Name>
              </>
            )}
          </span>
          <span>
            <Value {...each} is_sensitive={is_sensitive} />{" "}
            {index === 0 && <Tag tone="ok">applies</Tag>}
          </span>
        </li>
      ))}
    </ol>
  );
}

export function SettingsTable(props: Props) {
  const { query, ownSource, needs } = props;
  const columns: readonly Column<Setting>[] = [
    {
      title: "Setting",
      sort: ({ name }) => name,
      width: 170,
      grow: 1,
      cell: ({ name }) => <Name>{name}</Name>,
    },
    { title: "Value", width: 140, grow: 1, cell: (setting) => <Value {...setting} /> },
    {
      title: "Source",
      sort: rankOf,
      width: 128,
      isOptional: true,
      cell: ({ source }) =>
        source === ownSource ? (
          <Tag tone="ok">{sources[source]}</Tag>
        ) : (
          <span class="dim">{sources[source]}</span>
        ),
    },
  ];
  return (
    <Table
      label="Settings"
      {...{ query, columns, needs }}
      rows={query.data?.data}
      defaultSort="source"
      rowKey={({ name }) => name}
      text={({ name, value }) => `${name} ${value ?? ""}`}
      detailTitle={(name) => <Name>{name}</Name>}
      detail={(setting) => (
        <div class="padded stack">
          {setting.is_read_only ? (
            <p class="dim">This setting can't be changed while the node runs.</p>
          ) : (
            <Editor key={setting.name} {...props} setting={setting} />
          )}
          <Sources setting={setting} />
        </div>
      )}
    />
  );
}
