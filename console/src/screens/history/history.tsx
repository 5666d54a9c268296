// The screen "History": what changed in the cluster, and why.

import {
  Button,
  Checkbox,
  Name,
  PageHeader,
  setParameters,
  useOptionalParameter,
  useParameter,
} from "../../kit/index.ts";
import type { ChangeFilter } from "./change-table.tsx";
import { ChangeTable } from "./change-table.tsx";

/** Returns the topic, group or node that the address limits the history to. */
function useSubject():
  | { readonly noun: string; readonly name: string; readonly filter: ChangeFilter }
  | undefined {
  const [topic, group, node] = ["topic", "group", "node"].map((name) => useOptionalParameter(name));
  if (topic) return { noun: "topic", name: topic, filter: { topic_name: topic } };
  if (group) return { noun: "group", name: group, filter: { consumer_group_id: group } };
  return node ? { noun: "node", name: node, filter: { node_id: Number(node) } } : undefined;
}

export function HistoryScreen() {
  const subject = useSubject();
  const [internal, setInternal] = useParameter("internal");
  const showAll = (): void => setParameters({ topic: null, group: null, node: null, open: null });
  const title = subject ? (
    <>
      History of {subject.noun} <Name>{subject.name}</Name>
    </>
  ) : (
    "History"
  );
  const checkbox = (
    <Checkbox
      label="Internal topics"
      value={internal !== ""}
      onChange={(isOn) => setInternal(isOn ? "1" : "")}
    />
  );
  return (
    <>
      <PageHeader
        title={title}
        actions={subject && <Button onClick={showAll}>Show the whole cluster</Button>}
      />
      <ChangeTable
        hasSummary
        filter={{ ...subject?.filter, include_internal: internal !== "" || undefined }}
        actions={subject?.noun !== "topic" && checkbox}
      />
    </>
  );
}
