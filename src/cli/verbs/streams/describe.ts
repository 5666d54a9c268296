// `gofka streams describe`.

import { listOffsets } from "../../../../clients/node/src/admin/offsets.ts";
import type { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { verb } from "../../frame/verb.ts";
import { chooseNames } from "../choose.ts";
import type { StreamsApplication } from "./applications.ts";
import { findApplications, kindOf } from "./applications.ts";

export const command = verb({
  description: "show the topics and lag of streams applications",
  takes: "APPLICATION...",
  names: "groups",
  gives: {
    application: "application ID",
    topic: "topic name",
    kind: "input, repartition or changelog",
    partition: "partition number",
    committed: "committed offset; null if none, and for changelogs",
    end: "log end offset; null if unknown",
    lag: "number of unread records",
    client: "client ID of the assigned member; null if unassigned",
    host: { description: "address of the member", isWide: true },
  },
  async run({ args, show, requests }) {
    const admin = await requests();
    const applications = await findApplications(admin);
    const names = applications.map(({ groupId }) => groupId);
    const chosen = new Set(chooseNames("application", args.words, names));
    const rows = [];
    for (const application of applications) {
      if (!chosen.has(application.groupId)) continue;
      rows.push(...readRows(application), ...(await changelogRows(admin, application)));
    }
    show(rows);
  },
});

function readRows(application: StreamsApplication) {
  return application.partitions.map(({ topic, partition, committed, end, lag, member }) => ({
    application: application.groupId,
    topic,
    kind: kindOf(topic, application),
    ...{ partition, committed, end, lag },
    client: member?.clientId ?? null,
    host: member?.host ?? null,
  }));
}

async function changelogRows(requests: AdminRequests, application: StreamsApplication) {
  const names = application.ownTopics.filter((name) => kindOf(name, application) === "changelog");
  const partitions = (await describeTopics(requests, names)).flatMap((topic) =>
    topic.partitions.map(({ partition }) => ({ topic: topic.name, partition })),
  );
  const wanted = partitions.map((each) => ({ ...each, at: "latest" as const }));
  const ends = await listOffsets(requests, wanted);
  return partitions.map(({ topic, partition }, at) => ({
    application: application.groupId,
    topic,
    kind: "changelog",
    partition,
    committed: null,
    end: ends[at]?.error === null ? ends[at].offset : null,
    lag: null,
    client: null,
    host: null,
  }));
}
