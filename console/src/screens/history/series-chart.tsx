// A panel with one time series of the cluster, a topic or a group, for the last hour or day.

import "./history.css";
import type { ParametersOf, ResponseOf } from "../../kit/index.ts";
import { Chart, Choices, Empty, Loaded, Panel, useParameter, useQuery } from "../../kit/index.ts";

type Subject = Pick<ParametersOf<"getSeries">, "topic_name" | "consumer_group_id">;
type SeriesName = "records_per_second" | "lag" | "read_per_second";

const names: Readonly<Record<SeriesName, string>> = {
  records_per_second: "Records per second",
  lag: "Records behind",
  read_per_second: "Records read per second",
};

/** Nodes take a sample every 10 seconds. Null reads nothing. */
export function useSeries(subject: Subject | null, span: "hour" | "day" = "hour") {
  return useQuery("getSeries", subject && { ...subject, span }, { everyMs: 10_000 });
}

/** Leaves out the time before the first sample. */
export function sinceFirstSample(values: readonly (number | null)[]): readonly (number | null)[] {
  const first = values.findIndex((value) => value !== null);
  return first < 0 ? [] : values.slice(first);
}

function Samples({
  data,
  name,
  span,
}: {
  readonly data: ResponseOf<"getSeries">;
  readonly name: SeriesName;
  readonly span: string;
}) {
  const values = sinceFirstSample(data[name]);
  if (values.length < 2) {
    return (
      <Empty icon="clock" title="No samples yet">
        Nodes take one every {span === "day" ? "5 minutes" : "10 seconds"}, and keep them in memory
        until they restart.
      </Empty>
    );
  }
  const times = values.map((_, at) => data.until_ms! - (values.length - 1 - at) * data.step_ms);
  return (
    <Chart
      label={names[name]}
      times={times}
      series={[{ name: names[name], values }]}
      height={140}
    />
  );
}

export function SeriesChart(props: {
  readonly title: string;
  readonly of: Subject;
  readonly show: SeriesName;
}) {
  const [chosen, setSpan] = useParameter("span", "hour");
  const span = chosen === "day" ? "day" : "hour";
  const query = useSeries(props.of, span);
  const options = [
    ["hour", "Hour"],
    ["day", "Day"],
  ] as const;
  return (
    <Panel
      title={props.title}
      actions={
        <Choices
          label={`Period of ${props.title}`}
          value={span}
          onChange={setSpan}
          options={options}
        />
      }
    >
      <div class="history-chart">
        <Loaded query={query} what="the samples">
          {(data) => <Samples data={data} name={props.show} span={span} />}
        </Loaded>
      </div>
    </Panel>
  );
}
