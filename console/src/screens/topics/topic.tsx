// One topic, with its tabs.

import type { ScreenProps } from "../../kit/index.ts";
import { Name, PageHeader } from "../../kit/index.ts";
import { TopicHistoryTab } from "../history/topic-history.tsx";
import { MessagesTab } from "../messages/messages.tsx";

export function TopicScreen({ name, tab }: ScreenProps) {
  return (
    <>
      <PageHeader title={<Name>{name}</Name>} />
      {tab === "history" ? <TopicHistoryTab topic={name} /> : <MessagesTab topic={name} />}
    </>
  );
}
