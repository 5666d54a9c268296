// `gofka cluster quorum recover`.

import { resolve } from "node:path";
import type { RecoveryPlan } from "../../../actors/raft-node/recovery.ts";
import { planRecovery } from "../../../actors/raft-node/recovery.ts";
import { bootstrapAddress } from "../../../../protocol/src/base/bootstrap-address.ts";
import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { probe } from "../../../net/probe.ts";
import { realClock } from "../../../../protocol/src/adapters/clock.ts";
import { counted, namesInLine } from "../../../reports/text.ts";
import { CommandError, usageError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { brokersOf } from "../choose.ts";
import { withStoppedNode } from "./stopped-node.ts";

export const command = verb({
  description: "make a stopped node the only voter after a majority of voters lost their disks",
  takes: "DATA-DIR",
  names: "files",
  options: {
    "--lost": { description: "IDs of the nodes whose data is permanently lost", value: "ID,..." },
    "--metadata-log-dir": {
      description: "the node's metadata.log.dir, if set",
      value: "DIR",
      names: "files",
    },
    "--dry-run": { description: "show what may be lost without making changes" },
  },
  changes: true,
  confirms: true,
  isLocal: true,
  details: `DATA-DIR is the first directory in the node's log.dirs. Run this on one node only. If several voters
survived, stop them and pick the one for which --dry-run shows the highest term, then the highest
offset.

Start this node first, then the others. Each regains its vote once it has caught up.`,
  examples: ["cluster quorum recover /var/lib/gofka --lost 2,3"],
  async run({ args, say, confirm }) {
    const named = args.text("--lost");
    if (named === undefined) throw usageError("--lost is required: the IDs of the lost nodes");
    const lost = brokersOf("--lost", named);
    const dataDirectory = resolve(args.words[0]!);
    const metadataLogDirectory = resolve(args.text("--metadata-log-dir") ?? dataDirectory);
    await withStoppedNode([dataDirectory, metadataLogDirectory], async (run) => {
      const survivor = { dataDirectory, metadataLogDirectory, lost };
      const plan = await run(planRecovery(survivor, realClock.wallMs()));
      say(consequences(plan, lost));
      if (args.has("--dry-run")) return say("dry run: nothing was changed");
      await confirm("This can't be undone.");
      await checkAreDown(plan, lost);
      await run(plan.carryOut(realClock.wallMs()));
      say(`node ${plan.nodeId} is now the only voter; start it, then the others`);
    });
  },
});

function consequences(plan: RecoveryPlan, lost: readonly number[]): string {
  const { nodeId, term, logEnd, partitions } = plan;
  const line = (names: readonly string[], what: string): readonly string[] =>
    names.length === 0 ? [] : [`- ${what}: ${namesInLine(names)}`];
  return [
    `Node ${nodeId} becomes the only voter. Its metadata ends in term ${term} at offset ${logEnd}.`,
    `- Changes to topics, settings, users and ACLs that only nodes ${lost.join(", ")} had are lost.`,
    `- If the cluster kept running without node ${nodeId}, records from that period are lost.`,
    `- In sync, with all records kept: ${counted(partitions.whole.length, "partition")}`,
    ...line(partitions.behind, "Out of sync, and may be missing their latest records"),
    ...line(partitions.gone, "Lost, with no remaining replica"),
  ].join("\n");
}

/** Lost voters that are still running could form a second quorum. */
async function checkAreDown({ voters }: RecoveryPlan, lost: readonly number[]): Promise<void> {
  const probes = voters
    .filter(({ nodeId }) => lost.includes(nodeId))
    .flatMap(({ nodeId, endpoints }) => endpoints.map((address) => ({ nodeId, address })))
    .map(async ({ nodeId, address }) => {
      const answer = await new Promise<Outcome<null>>((done) => probe(address, done));
      return answer.ok ? [`node ${nodeId} at ${bootstrapAddress(address)}`] : [];
    });
  const running = (await Promise.all(probes)).flat();
  if (running.length === 0) return;
  throw new CommandError(
    `still running: ${running.join(", ")}; stop the lost nodes first. Nothing was changed`,
  );
}
