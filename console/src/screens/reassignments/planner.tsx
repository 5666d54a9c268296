// Plans a reassignment in two steps: choose topics and nodes, then review the moves and start them.

import { useState } from "preact/hooks";
import type { BodyOf, ResponseOf } from "../../kit/index.ts";
import {
  Button,
  call,
  Checkbox,
  clusterName,
  ConfirmDialog,
  Dialog,
  formatBytes,
  formatCount,
  Loaded,
  mutate,
  Notice,
  Table,
  TextField,
  toast,
  useAction,
  useQuery,
  visibleText,
} from "../../kit/index.ts";
import type { Node } from "../nodes/node-state.tsx";
import { moveColumns, moveKey } from "./moves.tsx";

type Plan = ResponseOf<"planReassignments">;
type Choice = {
  readonly topics: string;
  readonly replicas: string;
  /** Nodes whose checkbox the user has changed. The others are chosen unless they're fenced. */
  readonly nodes: Readonly<Record<number, boolean>>;
};

const isChosen = ({ nodes }: Choice, node: Node): boolean => nodes[node.node_id] ?? !node.is_fenced;

function requestOf(choice: Choice, nodes: readonly Node[]): BodyOf<"planReassignments"> {
  return {
    topic_names: choice.topics.split(/[\s,]+/).filter(Boolean),
    node_ids: nodes.filter((node) => isChosen(choice, node)).map((node) => node.node_id),
    ...(choice.replicas !== "" && { replication_factor: Number(choice.replicas) }),
  };
}

export function Planner({
  topics,
  onClose,
}: {
  readonly topics: string;
  readonly onClose: () => void;
}) {
  const [choice, setChoice] = useState<Choice>({ topics, replicas: "", nodes: {} });
  const [plan, setPlan] = useState<Plan | undefined>(undefined);
  const query = useQuery("listNodeSummaries", {});
  const { run, error } = useAction();
  if (plan?.data.length)
    return <Review plan={plan} onBack={() => setPlan(undefined)} onClose={onClose} />;
  const request = requestOf(choice, query.data?.data ?? []);
  const change = (changes: Partial<Choice>): void => {
    setChoice({ ...choice, ...changes });
    setPlan(undefined);
  };
  const preview = (event: Event): void => {
    event.preventDefault();
    void run(async () => setPlan(await call("planReassignments", {}, request)));
  };
  return (
    <Dialog title="Plan a reassignment" onClose={onClose}>
      <form class="stack" onSubmit={preview}>
        <TopicsField value={choice.topics} onChange={(text) => change({ topics: text })} />
        <Loaded query={query} what="the nodes">
          {({ data }) => <NodeChoices nodes={data} choice={choice} onChange={change} />}
        </Loaded>
        <TextField
          label="Replicas per partition"
          type="number"
          min={1}
          placeholder="Unchanged"
          value={choice.replicas}
          onChange={(replicas) => change({ replicas })}
        />
        {error && <Notice tone="bad">{error}</Notice>}
        <div role="status">
          {plan && (
            <Notice tone="ok">No replicas need to move: they're already spread this way.</Notice>
          )}
        </div>
        <div class="row buttons">
          <Button onClick={onClose}>Cancel</Button>
          <Button
            type="submit"
            kind="primary"
            disabled={request.topic_names.length === 0 || !request.node_ids?.length}
          >
            Preview
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

/** Suggests names for the last word. */
function TopicsField(props: { readonly value: string; readonly onChange: (text: string) => void }) {
  const last = props.value.split(/[\s,]/).at(-1)!;
  const before = props.value.slice(0, props.value.length - last.length);
  const parameters = { search: last.slice(0, 249), page_size: 10 };
  const { data } = useQuery("listKafkaTopics", parameters, {
    everyMs: Infinity,
    keepsPrevious: true,
  });
  const suggestions = data?.data.map(({ topic_name }) => before + topic_name) ?? [];
  return (
    <TextField
      {...props}
      label="Topics"
      hint="Separate names with commas."
      isCode
      suggestions={suggestions}
    />
  );
}

function NodeChoices(props: {
  readonly nodes: readonly Node[];
  readonly choice: Choice;
  readonly onChange: (changes: Partial<Choice>) => void;
}) {
  const { nodes, choice, onChange } = props;
  const labelOf = (node: Node): string => {
    const notes = [
      node.is_fenced && "fenced",
      node.rack,
      formatCount(node.replicas_count, "replica"),
    ];
    return visibleText(`Node ${node.node_id} (${notes.filter(Boolean).join(", ")})`);
  };
  return (
    <div class="field" role="group" aria-labelledby="target-nodes">
      <label id="target-nodes">Spread over these nodes</label>
      {nodes.map((node) => (
        <Checkbox
          key={node.node_id}
          label={labelOf(node)}
          value={isChosen(choice, node)}
          onChange={(value) => onChange({ nodes: { ...choice.nodes, [node.node_id]: value } })}
        />
      ))}
    </div>
  );
}

function Review(props: {
  readonly plan: Plan;
  readonly onBack: () => void;
  readonly onClose: () => void;
}) {
  const { data: moves, total_bytes: bytes } = props.plan;
  const topics = [...new Set(moves.map((move) => move.topic_name))];
  const shrinking = moves.filter((move) => move.replicas.length < move.old_replicas.length);
  const start = async (): Promise<void> => {
    const data = moves.map(({ topic_name, partition_id, replicas }) => ({
      topic_name,
      partition_id,
      replicas,
    }));
    await mutate("startReassignments", {}, { data });
    toast(`Started moving ${formatCount(data.length, "partition")}.`);
  };
  return (
    <ConfirmDialog
      title="Review the plan"
      action="Start reassignment"
      isWide
      name={topics.length === 1 ? topics[0]! : clusterName.value}
      onSubmit={start}
      onClose={props.onClose}
    >
      <p>
        This moves <strong>{formatCount(moves.length, "partition")}</strong> of{" "}
        {formatCount(topics.length, "topic")}
        {bytes !== null && (
          <>
            {" "}
            and copies <strong>{formatBytes(bytes)}</strong>
          </>
        )}
        . It sets no throttle, so copying competes with clients. Old replicas are deleted once the
        new ones are in sync.
      </p>
      {shrinking.length > 0 && (
        <Notice tone="warn">
          {formatCount(shrinking.length, "partition")} will have fewer replicas than today. Check
          that the topics' min.insync.replicas still fits.
        </Notice>
      )}
      <Table
        label="Planned moves"
        title="Moves"
        prefix="plan_"
        maxRows={6}
        actions={
          <Button isCompact onClick={props.onBack}>
            Change the plan
          </Button>
        }
        rows={moves}
        columns={moveColumns}
        rowKey={moveKey}
      />
    </ConfirmDialog>
  );
}
