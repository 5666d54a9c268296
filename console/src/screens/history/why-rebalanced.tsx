// A panel that explains a group's recent rebalances, and what to do about them.

import "./history.css";
import type { RebalanceEpisode } from "../../api/operations.ts";
import {
  Button,
  Empty,
  formatCount,
  formatTime,
  href,
  Loaded,
  Panel,
  Time,
  useQuery,
  visibleText,
} from "../../kit/index.ts";
import { MissingNodes } from "./change-table.tsx";

const EPISODES_SHOWN = 5;

function Episode({
  group,
  episode,
}: {
  readonly group: string;
  readonly episode: RebalanceEpisode;
}) {
  const { from_ms: fromMs, to_ms: toMs, sentences, advice } = episode;
  const button = (when: string, at: number) => (
    <Button
      isCompact
      kind="quiet"
      icon="clock"
      label={`${when} ${formatTime(fromMs)}: show the assignment`}
      href={href(["groups", group], { at })}
    >
      {when}
    </Button>
  );
  return (
    <li>
      <div class="row">
        <b>
          <Time ms={fromMs} />
          {formatTime(toMs) !== formatTime(fromMs) && (
            <>
              {" "}
              to <Time ms={toMs} />
            </>
          )}
        </b>
        <span class="dim spacer">{formatCount(episode.rebalances_count, "rebalance")}</span>
        {button("Before", fromMs - 1)}
        {button("After", toMs)}
      </div>
      <p>
        <bdi>{visibleText(sentences.join(" "))}</bdi>
      </p>
      {advice.map((each) => (
        <p key={each} class="history-advice dim">
          <bdi>{visibleText(each)}</bdi>
        </p>
      ))}
    </li>
  );
}

export function WhyRebalanced({ group }: { readonly group: string }) {
  const query = useQuery("explainGroup", { consumer_group_id: group }, { everyMs: 30_000 });
  const all = (
    <Button isCompact kind="quiet" href={href(["history"], { group })}>
      All changes
    </Button>
  );
  return (
    <Panel title="Why it rebalanced" actions={all}>
      <Loaded query={query} what="the group's rebalances" needs="Describe on the group">
        {({ episodes, missing_node_ids: missing, complete_since_ms: sinceMs }) => (
          <>
            <MissingNodes ids={missing} />
            {episodes.length === 0 ? (
              <Empty
                icon="clock"
                title={`No rebalances${sinceMs === null ? "" : ` since ${formatTime(sinceMs)}`}`}
              >
                When a member joins or leaves, you'll see here what caused it and which members held
                it up.
              </Empty>
            ) : (
              <ol class="history-episodes">
                {episodes.slice(0, EPISODES_SHOWN).map((episode) => (
                  <Episode key={episode.from_ms} group={group} episode={episode} />
                ))}
              </ol>
            )}
          </>
        )}
      </Loaded>
    </Panel>
  );
}
