// The screen that writes records to a topic: one from a form, or many from a file.

import "./produce.css";
import { whyReadOnly } from "../../api/session.ts";
import type { ScreenProps } from "../../kit/index.ts";
import {
  Button,
  formatCount,
  href,
  Loaded,
  Name,
  PageHeader,
  Summary,
  Tabs,
  useOptionalParameter,
  useQuery,
} from "../../kit/index.ts";
import { parsePlace, placeTitle } from "../messages/place.ts";
import { FromFile } from "./from-file.tsx";
import { OneMessage } from "./one-message.tsx";

export function ProduceScreen({ name: topic }: ScreenProps) {
  const query = useQuery("getTopicSummary", { topic_name: topic }, { everyMs: 30_000 });
  const isFile = useOptionalParameter("source") === "file";
  const copyText = useOptionalParameter("copy") ?? "";
  const copy = isFile ? undefined : parsePlace(copyText);
  const path = ["topics", topic, "produce"];
  const tabs = [
    { title: "One record", href: href(path), isCurrent: !isFile },
    { title: "From a file", href: href(path, { source: "file" }), isCurrent: isFile },
  ];
  const reason = whyReadOnly.value;
  return (
    <>
      <PageHeader
        title={
          <>
            Produce to <Name>{topic}</Name>
          </>
        }
        actions={<Button href={href(["topics", topic])}>Back to records</Button>}
      />
      <Loaded query={query} what="this topic" needs="Describe on the topic">
        {({ partitions_count: partitions, groups_count: groups }) => (
          <>
            <Summary
              tone={reason === undefined ? "info" : "warn"}
              detail={
                copy &&
                `You're editing a copy of ${placeTitle(copy).toLowerCase()}. The original stays as it is.`
              }
            >
              {reason === undefined
                ? `${groups ? `${formatCount(groups, "group")} will read what you write here. ` : ""}A record can't be changed once it's written.`
                : `${reason}.`}
            </Summary>
            <Tabs label="Source" tabs={tabs} />
            {isFile ? (
              <FromFile topic={topic} />
            ) : (
              <OneMessage key={copyText} {...{ topic, partitions, copy }} />
            )}
          </>
        )}
      </Loaded>
    </>
  );
}
