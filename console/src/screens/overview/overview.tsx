// The screen "Overview": whether the cluster is all right, and what to do if it isn't.

import "./overview.css";
import type { GofkaOverview, LaggingGroup } from "../../api/operations.ts";
import type { Column } from "../../kit/index.ts";
import {
  Button,
  Fact,
  Facts,
  formatBytes,
  formatCount,
  formatDuration,
  formatNumber,
  href,
  Loaded,
  Name,
  Notice,
  PageHeader,
  Sparkline,
  Summary,
  Table,
  Time,
  useQuery,
  visibleText,
} from "../../kit/index.ts";
import { ChangePanel } from "../history/change.tsx";
import { SeriesChart, sinceFirstSample, useSeries } from "../history/series-chart.tsx";
import { Welcome } from "./welcome.tsx";

type Props = { readonly overview: GofkaOverview };

function Health({ overview }: Props) {
  const { status, headline, advice, problems, has_history, lagging_groups: lagging } = overview;
  const [worst] = lagging ?? [];
  const detail = (
    <>
      {advice !== null && <>{visibleText(advice)} </>}
      {status !== "ok" && has_history && <a href={href(["history"])}>See what changed</a>}
      {status === "ok" && worst && (
        <>
          Group{" "}
          <a href={href(["groups", worst.consumer_group_id])}>
            <Name>{worst.consumer_group_id}</Name>
          </a>{" "}
          is {formatCount(worst.lag, "record")} behind.
        </>
      )}
      {problems.length > 0 && (
        <details class="overview-findings">
          <summary>{formatCount(problems.length, "finding")}</summary>
          <ul>
            {problems.map((each) => (
              <li key={each}>{visibleText(each)}</li>
            ))}
          </ul>
        </details>
      )}
    </>
  );
  return (
    <Summary tone={status} detail={(status !== "ok" || worst) && detail}>
      {visibleText(headline)}
    </Summary>
  );
}

function Figures({ overview, hasSeries }: Props & { readonly hasSeries: boolean }) {
  const { nodes_count: nodes, serving_nodes_count: serving, lagging_groups: lagging } = overview;
  const internal = overview.internal_partitions_count;
  const rates = sinceFirstSample(useSeries(hasSeries ? {} : null).data?.records_per_second ?? []);
  const link = (screen: string, count: number | null, noun: string) => (
    <a
      class="overview-figure"
      href={href([screen])}
      aria-label={count === null ? `${noun}s` : formatCount(count, noun)}
    >
      {formatNumber(count)}
    </a>
  );
  return (
    <Facts>
      <Fact
        label="Nodes"
        value={link("nodes", serving, "node")}
        unit={serving < nodes ? `of ${nodes}` : undefined}
      >
        {serving < nodes ? <span class="warn">{nodes - serving} not serving</span> : "all serving"}
      </Fact>
      <Fact label="Topics" value={link("topics", overview.topics_count, "topic")}>
        {formatCount(overview.partitions_count, "partition")}
        {overview.status !== "ok" && internal > 0 && `, and ${formatNumber(internal)} internal`}
      </Fact>
      <Fact label="Groups" value={link("groups", overview.groups_count, "group")}>
        {lagging === null
          ? "checking their lag"
          : lagging.length === 0
            ? "none behind"
            : `${lagging.length < 5 ? lagging.length : "at least 5"} behind`}
      </Fact>
      <Fact label="Stored" value={formatBytes(overview.stored_bytes)}>
        in all replicas
      </Fact>
      {hasSeries && (
        <Fact label="Written" value={formatNumber(rates.at(-1))} unit="records/s">
          in the last 10 seconds
        </Fact>
      )}
    </Facts>
  );
}

/** Leaves out the columns that need time series if there are none, as on Apache Kafka. */
function laggingColumns(groups: readonly LaggingGroup[]): readonly Column<LaggingGroup>[] {
  const columns: readonly (Column<LaggingGroup> | false)[] = [
    {
      title: "Group",
      cell: ({ consumer_group_id: id }) => (
        <a href={href(["groups", id])}>
          <Name>{id}</Name>
        </a>
      ),
    },
    { title: "Behind by", isNumber: true, cell: ({ lag }) => formatNumber(lag) },
    {
      title: "Why",
      width: 340,
      grow: 2,
      isOptional: true,
      cell: ({ reason }) => (
        <span class="dim" title={reason}>
          {reason}
        </span>
      ),
    },
    {
      title: "Topics",
      width: 160,
      grow: 1,
      isOptional: true,
      cell: ({ topic_names }) => <Name>{topic_names.join(", ")}</Name>,
    },
    groups.some(({ backlog_ms }) => backlog_ms !== null) && {
      title: "Time to read",
      isNumber: true,
      isOptional: true,
      cell: ({ backlog_ms }) => formatDuration(backlog_ms),
    },
    groups.some(({ lag_series }) => lag_series.length > 0) && {
      title: "Last hour",
      isNumber: true,
      width: 120,
      isOptional: true,
      cell: ({ lag_series }) => <Sparkline values={sinceFirstSample(lag_series)} tone="warn" />,
    },
  ];
  return columns.filter((column) => column !== false);
}

function Content({ overview }: Props) {
  const { hidden, warnings, has_history, lagging_groups: lagging, changes } = overview;
  const isNew = overview.topics_count === 0 && hidden.length === 0;
  const hasSeries = has_history && overview.may_describe_cluster;
  return (
    <>
      <Health overview={overview} />
      {hidden.map((each) => (
        <Notice key={each}>{visibleText(each)}</Notice>
      ))}
      {warnings.map((each) => (
        <Notice key={each} tone="warn">
          {visibleText(each)}
        </Notice>
      ))}
      {isNew ? (
        <Welcome servers={overview.bootstrap_servers} />
      ) : (
        <Figures overview={overview} hasSeries={hasSeries} />
      )}
      {lagging !== null && lagging.length > 0 && (
        <Table
          label="Groups that fall behind"
          title="Groups that fall behind"
          rows={lagging}
          rowKey={(group) => group.consumer_group_id}
          href={(group) => href(["groups", group.consumer_group_id])}
          columns={laggingColumns(lagging)}
          actions={
            <Button isCompact kind="quiet" href={href(["groups"], { sort: "-lag" })}>
              All groups
            </Button>
          }
        />
      )}
      <div class="columns">
        <ChangePanel title="What changed" changes={changes} />
        {hasSeries && !isNew && <SeriesChart title="Written" of={{}} show="records_per_second" />}
      </div>
    </>
  );
}

export function OverviewScreen() {
  const query = useQuery("getOverview", {});
  return (
    <>
      <PageHeader title="Overview">
        {query.data && (
          <span class="dim">
            as of <Time ms={query.data.as_of_ms} />
          </span>
        )}
      </PageHeader>
      <Loaded query={query} what="the overview">
        {(overview) => <Content overview={overview} />}
      </Loaded>
    </>
  );
}
