// Shows changes: as a short list, and one change with all its details.

import "./history.css";
import type { Change } from "../../api/operations.ts";
import {
  asSentence,
  Button,
  formatCount,
  formatDuration,
  href,
  Icon,
  Name,
  Panel,
  Properties,
  Time,
  visibleText,
} from "../../kit/index.ts";

const severityNames = { info: "", warn: "Warning: ", bad: "Problem: " };

/** The screen that shows what a change affected. */
function screenOf({
  type,
  topic_name: topic,
  consumer_group_id: group,
}: Change): readonly string[] {
  if (topic !== null) return ["topics", topic, type === "settings" ? "settings" : "partitions"];
  if (group !== null) return ["groups", group];
  return type === "nodes" ? ["nodes"] : [];
}

export function SeverityMark({ severity }: Pick<Change, "severity">) {
  return (
    <span class="history-severity" data-tone={severity}>
      {severity !== "info" && <Icon name={severity} />}
      <span class="unseen">{severityNames[severity]}</span>
    </span>
  );
}

function Subject({ change }: { readonly change: Change }) {
  const isName = (change.topic_name ?? change.consumer_group_id) !== null;
  return isName ? <Name>{change.subject}</Name> : <>{change.subject}</>;
}

export function Sentence({ change }: { readonly change: Change }) {
  const sentence = visibleText(change.sentence);
  return (
    <>
      <b class="history-subject">
        <Subject change={change} />
      </b>{" "}
      <bdi title={sentence}>{sentence}</bdi>
    </>
  );
}

/** Each time is a link to that moment. */
function ChangeList({ changes }: { readonly changes: readonly Change[] }) {
  return (
    <ol class="history-list">
      {changes.map((change, at) => (
        <li key={at}>
          <a
            class="dim"
            href={href(screenOf(change), { at: change.to_ms })}
            title="Show this moment"
          >
            <Time ms={change.to_ms} />
          </a>
          <SeverityMark severity={change.severity} />
          <div>
            <p>
              <Sentence change={change} />
            </p>
            {change.because !== null && (
              <p class="dim small">{visibleText(asSentence(change.because))}</p>
            )}
          </div>
        </li>
      ))}
    </ol>
  );
}

/** Shows nothing if there are no changes. */
export function ChangePanel({
  title,
  changes,
}: {
  readonly title: string;
  readonly changes: readonly Change[];
}) {
  if (changes.length === 0) return null;
  const all = (
    <Button isCompact kind="quiet" href={href(["history"])}>
      All changes
    </Button>
  );
  return (
    <Panel title={title} actions={all}>
      <ChangeList changes={changes} />
    </Panel>
  );
}

export function ChangeDetail({ change }: { readonly change: Change }) {
  const { from_ms: fromMs, to_ms: toMs, events, events_count: count } = change;
  const { topic_name: topic, consumer_group_id: group, node_id: node } = change;
  const text = (value: string | null) =>
    value === null ? undefined : <bdi>{visibleText(value)}</bdi>;
  const noun = topic !== null ? "topic" : group !== null ? "group" : "node";
  return (
    <div class="padded stack">
      <Properties
        of={{
          Subject: <Subject change={change} />,
          Change: text(change.sentence),
          Cause: text(change.because && asSentence(change.because)),
          "Requested by": text(change.by),
          Time: (
            <>
              <Time ms={fromMs} precision="milliseconds" />
              {toMs > fromMs && <span class="dim"> for {formatDuration(toMs - fromMs)}</span>}
            </>
          ),
        }}
      />
      <div class="row">
        <Button isCompact icon="clock" href={href(screenOf(change), { at: fromMs - 1 })}>
          Show before
        </Button>
        <Button isCompact icon="clock" href={href(screenOf(change), { at: toMs })}>
          Show after
        </Button>
        {(topic ?? group ?? node) !== null && (
          <Button isCompact kind="quiet" href={href(["history"], { topic, group, node })}>
            All changes of this {noun}
          </Button>
        )}
      </div>
      {count > 1 && (
        <>
          <h3>
            {count > events.length
              ? `The last ${events.length} of ${formatCount(count, "event")}`
              : formatCount(count, "event")}
          </h3>
          <ol class="history-events small">
            {events.map(({ at_ms, subject, sentence }, at) => (
              <li key={at}>
                <span class="dim">
                  <Time ms={at_ms} precision="milliseconds" />
                </span>
                <p>
                  <Name>{subject}</Name> {text(sentence)}
                </p>
              </li>
            ))}
          </ol>
        </>
      )}
    </div>
  );
}
