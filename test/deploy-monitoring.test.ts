// Every metric and label that the dashboards and alerts query exists.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { describe, it } from "node:test";
import { Gofka } from "../src/library/index.ts";
import {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from "../protocol/src/kafka/messages/08-offset-commit.ts";
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from "../protocol/src/kafka/messages/10-find-coordinator.ts";
import { alerts } from "../tools/monitoring/alerts.ts";
import { dashboards } from "../tools/monitoring/dashboards.ts";
import { panelQuery } from "../tools/monitoring/files.ts";
import { TestClient, until } from "./support/kafka-client.ts";
import type { Scraped } from "./support/metrics-text.ts";
import { parseMetrics } from "./support/metrics-text.ts";

const GROUP = "readers";
const findApi = { request: FindCoordinatorRequest, response: FindCoordinatorResponse };
const commitApi = { request: OffsetCommitRequest, response: OffsetCommitResponse };
/** Prometheus adds these. */
const added = new Set(["job", "instance"]);
/** Only a node with TLS has certificates. */
const notHere = new Set(["gofka_certificate_expires_timestamp_seconds"]);

async function commit(client: TestClient): Promise<void> {
  await until("the group has a coordinator", async () => {
    const { coordinators } = await client.ask(findApi, { coordinatorKeys: [GROUP] });
    return coordinators[0]!.errorCode === 0;
  });
  const { topicId } = (await client.metadata(["orders"])).topics[0]!;
  await until("the group has committed", async () => {
    const partitions = [{ partitionIndex: 0, committedOffset: 1n, committedMetadata: "" }];
    const { topics } = await client.ask(commitApi, {
      groupId: GROUP,
      generationIdOrMemberEpoch: -1,
      memberId: "",
      topics: [{ name: "orders", topicId, partitions }],
    });
    return topics[0]!.partitions[0]!.errorCode === 0;
  });
}

async function scrapedNode(): Promise<Scraped> {
  await using node = await Gofka.start({ config: { "gofka.http.port": 0 } });
  using client = new TestClient(node.bootstrapServers);
  await client.createTopic("orders", 1);
  await client.produce("orders", 0, ["one", "two", "three"]);
  await commit(client);
  const answer = await fetch(`http://127.0.0.1:${node["node"].http!.port}/metrics`);
  return parseMetrics(await answer.text());
}

/** Returns the metrics in a query, with the labels that it filters or groups by. */
function asked(expr: string): readonly { name: string; labels: readonly string[] }[] {
  const grouped = [...expr.matchAll(/\bby \(([^)]*)\)/g)].flatMap(([, list]) => list!.split(", "));
  return [...expr.matchAll(/\b((?:gofka|kafka|process)_\w+)(?:\{([^}]*)\})?/g)].map(
    ([, name, matchers = ""]) => ({
      name: name!,
      labels: [...[...matchers.matchAll(/(\w+)[=!]/g)].map(([, label]) => label!), ...grouped],
    }),
  );
}

describe("dashboards and alerts", () => {
  const panels = dashboards.flatMap(({ title, rows }) =>
    rows.flatMap((row) =>
      row.panels.flatMap(({ title: panel, queries }) =>
        queries.map(({ expr }) => ({ where: `${title}, ${panel}`, expr: panelQuery(expr) })),
      ),
    ),
  );
  const all = [...panels, ...alerts.map(({ name, expr }) => ({ where: name, expr }))];

  it("query only metrics that a node exports", async () => {
    const { samples } = await scrapedNode();
    for (const { where, expr } of all) {
      const metrics = asked(expr);
      assert.ok(metrics.length > 0, where);
      for (const { name, labels } of metrics) {
        if (notHere.has(name)) continue;
        const found = samples.get(name);
        assert.ok(found !== undefined, `${where}: there is no ${name}`);
        const there = new Set(found.flatMap((sample) => Object.keys(sample.labels)));
        const missing = labels.filter((label) => !there.has(label) && !added.has(label));
        assert.deepEqual(missing, [], `${where}: labels of ${name}`);
      }
    }
  });

  const hasPromtool = spawnSync("promtool", ["--version"]).status === 0;
  it("pass promtool's checks", { skip: !hasPromtool }, () => {
    const folder = join(import.meta.dirname, "../deploy/monitoring");
    const checks = [
      ["check", "rules", join(folder, "rules.yaml")],
      ["check", "config", join(folder, "prometheus.yaml")],
    ];
    for (const words of checks) {
      const { status, stdout, stderr } = spawnSync("promtool", words, { encoding: "utf8" });
      assert.equal(status, 0, stdout + stderr);
    }
  });
});
