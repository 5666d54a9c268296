// The settings of a topic or a node, with the source of each value. An open row can be edited.

import "./topics.css";
import { useState } from "preact/hooks";
import type { KafkaConfigSynonym, KafkaTopicConfig } from "../../api/operations.ts";
import type { Column, Query } from "../../kit/index.ts";
import {
  Button,
  canWrite,
  ConfirmDialog,
  formatBytes,
  formatDuration,
  Name,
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
  /** If `of` returns a warning about a new value, the user has to type `name` to confirm it. */
  readonly danger?: {
    readonly name: string;
    readonly of: (setting: string, value: string | undefined) => string | undefined;
  };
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

type Change = { readonly action: string; readonly apply: () => Promise<void> };

function Editor({
  setting,
  ownSource,
  onSave,
  onReset,
  danger,
}: Props & { readonly setting: Setting }) {
  const { name, synonyms } = setting;
  const [typed, setTyped] = useState<string>();
  const [pending, setPending] = useState<Change & { readonly warning: string }>();
  const { run, error } = useAction();
  const value = typed ?? setting.value ?? "";
  const change = (action: "Save" | "Reset", next: string | undefined): void => {
    const apply = async (): Promise<void> => {
      await (action === "Save" ? onSave(name, value) : onReset(name));
      setTyped(undefined);
      toast(`${action === "Save" ? "Saved" : "Reset"} ${name}.`);
    };
    const warning = danger?.of(name, next);
    if (warning === undefined) void run(apply);
    else setPending({ action, apply, warning });
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    if (typed !== undefined) change("Save", typed);
  };
  // A default under another name can have another unit, as `log.retention.hours` does.
  const inherited = synonyms.find(({ source }) => source !== ownSource);
  const fallback = inherited?.name.endsWith(name) ? (inherited.value ?? undefined) : undefined;
  return (
    <>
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
        <div class="row">
          <Button writes type="submit" kind="primary" disabled={typed === undefined}>
            Save
          </Button>
          {setting.source === ownSource && (
            <Button writes onClick={() => change("Reset", fallback)}>
              Reset to default
            </Button>
          )}
        </div>
      </form>
      {pending && (
        <ConfirmDialog
          title={`${pending.action} ${name}`}
          action={pending.action}
          name={danger!.name}
          onSubmit={pending.apply}
          onClose={() => setPending(undefined)}
        >
          <p>{pending.warning}</p>
        </ConfirmDialog>
      )}
    </>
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
