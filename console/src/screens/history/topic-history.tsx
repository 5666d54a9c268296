// A topic's History tab: its throughput, and its changes.

import { ChangeTable } from "./change-table.tsx";
import { SeriesChart } from "./series-chart.tsx";

export function TopicHistoryTab({ topic }: { readonly topic: string }) {
  return (
    <>
      <SeriesChart title="Written" of={{ topic_name: topic }} show="records_per_second" />
      <ChangeTable filter={{ topic_name: topic }} />
    </>
  );
}
