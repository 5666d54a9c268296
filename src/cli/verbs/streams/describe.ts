// `gofka streams describe`.

import { listOffsets } from "../../../../clients/node/src/admin/offsets.ts";
import type { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import { verb } from "../../frame/verb.ts";
import { chooseNames } from "../choose.ts";
import type { StreamsApplication } from "./applications.ts";
import { findApplications, kindOf } from "./applications.ts";

export const command = verb({
  description: "shows what an application of streams reads and keeps, and how far it is",
  takes: "APPLICATION...",
  names: "groups",
  gives: {
    application: "its id",
    topic: "what it reads, or keeps its state in",
    kind: "input: made by others. repartition: made by it, to bring equal keys together. changelog: what a store is restored from",
    partition: "its number",
    committed: "the next offset that it reads; null: nothing is committed, or it is a changelog",
    end: "behind the last record; null: not known",
    lag: "how many records are between the two",
    client: "who reads it now; null: nobody",
    host: { description: "where that is", isWide: true },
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
