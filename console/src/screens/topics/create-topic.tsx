// The dialog that creates a topic. Empty fields keep the cluster's defaults.

import "./topics.css";
import { useState } from "preact/hooks";
import {
  FormDialog,
  href,
  mutate,
  navigate,
  SelectField,
  TextField,
  toast,
} from "../../kit/index.ts";

const HOUR_MS = 3_600_000;
const retentions = [
  ["", "Cluster default"],
  [`retention.ms=${HOUR_MS}`, "For 1 hour"],
  [`retention.ms=${24 * HOUR_MS}`, "For 1 day"],
  [`retention.ms=${7 * 24 * HOUR_MS}`, "For 7 days"],
  [`retention.ms=${30 * 24 * HOUR_MS}`, "For 30 days"],
  ["retention.ms=-1", "Forever"],
  ["cleanup.policy=compact", "The last one of each key (compact)"],
] as const;

/** Converts `name=value` lines. The last line with a name applies. */
function configsOf(lines: readonly string[]) {
  const settings = new Map(lines.map((line) => line.split(/\s*=\s*(.*)/, 2) as [string, string]));
  return [...settings].map(([name, value]) => ({ name, value }));
}

type Form = { name: string; partitions: string; replicas: string; lines: readonly string[] };

async function create({ name, partitions, replicas, lines }: Form): Promise<void> {
  const body = {
    topic_name: name,
    ...(partitions !== "" && { partitions_count: Number(partitions) }),
    ...(replicas !== "" && { replication_factor: Number(replicas) }),
    configs: configsOf(lines),
  };
  await mutate("createKafkaTopic", {}, body);
  toast(`Created topic ${name}.`);
  navigate(href(["topics", name]));
}

export function CreateTopic({ onClose }: { readonly onClose: () => void }) {
  const [name, setName] = useState("");
  const [partitions, setPartitions] = useState("");
  const [replicas, setReplicas] = useState("");
  const [retention, setRetention] = useState("");
  const [others, setOthers] = useState("");
  const lines = [retention, ...others.split("\n")].map((line) => line.trim()).filter(Boolean);
  const isValidName = /^[\w.-]{0,249}$/.test(name);
  const wrongLine = lines.find((line) => line.indexOf("=") < 1);
  const count = { type: "number", min: 1, placeholder: "Cluster default" } as const;
  return (
    <FormDialog
      title="Create topic"
      action="Create topic"
      canSubmit={name !== "" && isValidName && !wrongLine}
      onSubmit={() => create({ name, partitions, replicas, lines })}
      onClose={onClose}
    >
      <TextField
        label="Name"
        isCode
        required
        value={name}
        onChange={setName}
        error={
          isValidName
            ? undefined
            : "Use at most 249 letters, digits, periods, underscores and hyphens."
        }
      />
      <div class="topics-fields">
        <TextField
          {...count}
          label="Partitions"
          value={partitions}
          onChange={setPartitions}
          hint="You can only add more later."
        />
        <TextField
          {...count}
          label="Replicas"
          value={replicas}
          onChange={setReplicas}
          hint="At most one on each node."
        />
      </div>
      <SelectField
        label="Keep records"
        value={retention}
        onChange={setRetention}
        options={retentions}
      />
      <TextField
        label="Other settings"
        isCode
        rows={2}
        placeholder="min.insync.replicas=2"
        value={others}
        onChange={setOthers}
        hint="One name=value on each line."
        error={wrongLine && "Write one name=value on each line."}
      />
    </FormDialog>
  );
}
