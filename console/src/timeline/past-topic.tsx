// The screen "Topic".

import { PageHeader } from "../kit/index.ts";

export function PastTopic() {
  return <PageHeader title="Topic" />;
}
