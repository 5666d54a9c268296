// Repeatedly kills, pauses or partitions (in one direction) the active controller of three nodes
// while topics are created through every node. No acknowledged topic may be lost or duplicated,
// operations on contended names must be linearizable, and the other nodes must recover in time.
//
//   node test/foreign/kill-cluster.ts [--rounds 200] [--against gofka|kafka]

import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { Administrators, NodeClient } from "./cluster/administrators.ts";
import { NODES, ThreeNodes } from "./cluster/three-nodes.ts";
import { until } from "./cluster/until.ts";
import { Proxies } from "./cluster/proxies.ts";
import { Checks, whichBroker } from "./harness.ts";

const { values: given } = parseArgs({
  strict: false,
  options: { rounds: { type: "string", default: "200" } },
});
const rounds = Number(given.rounds);
/** Far more than either broker needs on an idle machine. */
const SERVED_WITHIN_MS = whichBroker() === "kafka" ? 120_000 : 30_000;
const WHOLE_WITHIN_MS = 60_000;

type Fault = {
  readonly name: string;
  readonly bring: (at: number) => Promise<() => Promise<void>>;
};

function faultsOf(cluster: ThreeNodes, proxies: Proxies): readonly Fault[] {
  const cut = (direction: "from" | "to") => async (at: number) => {
    proxies.cut(at, direction);
    return async () => proxies.mend();
  };
  return [
    {
      name: "kill -9",
      bring: async (at) => {
        await cluster.kill(at);
        return async () => void (await cluster.start(at));
      },
    },
    {
      name: "SIGSTOP",
      bring: async (at) => {
        const { pid } = cluster.node(at);
        process.kill(pid, "SIGSTOP");
        return async () => void process.kill(pid, "SIGCONT");
      },
    },
    { name: "outgoing traffic blocked", bring: cut("from") },
    { name: "incoming traffic blocked", bring: cut("to") },
  ];
}

class FaultRounds {
  private readonly watchers: readonly NodeClient[];
  private readonly administrators: Administrators;
  private readonly faults: readonly Fault[];
  readonly servedMs = new Map<string, number[]>();

  constructor(cluster: ThreeNodes, proxies: Proxies, administrators: Administrators) {
    this.administrators = administrators;
    this.watchers = cluster.ports.map((port) => new NodeClient(port));
    // Skip the network faults for Kafka, whose connections bypass the proxies.
    this.faults = faultsOf(cluster, proxies).slice(0, cluster.which === "kafka" ? 2 : undefined);
  }

  async round(number: number): Promise<void> {
    const fault = this.faults[number % this.faults.length]!;
    this.administrators.contendFor(`contended-${number}`);
    const leading = await until("a leader is elected", WHOLE_WITHIN_MS, () =>
      this.watchers[number % NODES]!.leader(),
    );
    // Vary the timing so that the fault hits different in-flight operations.
    await sleep((number * 37) % 200);
    this.administrators.watch();
    const mend = await fault.bring(leading);
    let served: number;
    try {
      served = await until(`a topic is created after ${fault.name}`, SERVED_WITHIN_MS, () => {
        return this.administrators.servedAfterMs;
      });
    } finally {
      await mend();
    }
    this.servedMs.set(fault.name, [...(this.servedMs.get(fault.name) ?? []), served]);
    for (const [at, watcher] of this.watchers.entries()) {
      await until(`node ${at + 1} lists all brokers`, WHOLE_WITHIN_MS, async () =>
        (await watcher.metadata())?.brokers === NODES ? true : undefined,
      );
    }
  }

  async verify(): Promise<string> {
    // The workload has stopped, so the metadata that all three nodes agree on is final.
    const topics = await until("all nodes return the same metadata", WHOLE_WITHIN_MS, async () => {
      const views = await Promise.all(this.watchers.map((watcher) => watcher.metadata()));
      const texts = views.map((each) =>
        JSON.stringify([...(each?.topics ?? [])].map((topic) => topic.join(" ")).toSorted()),
      );
      return new Set(texts).size === 1 ? views[0]?.topics : undefined;
    });
    this.administrators.verify(topics);
    const { acknowledged, contendedOperations, unknown } = this.administrators;
    return (
      `${acknowledged} topics acknowledged, ${unknown} unanswered or rejected; ` +
      `${contendedOperations} operations on contended names`
    );
  }

  close(): void {
    for (const watcher of this.watchers) watcher.close();
  }
}

function figures(values: readonly number[]): string {
  const sorted = values.toSorted((a, b) => a - b);
  const at = (share: number): string =>
    String(Math.round(sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))]!));
  return `${sorted.length} rounds, recovered after ${at(0.5)} ms (median), ${at(1)} ms (max)`;
}

const checks = new Checks();
const proxies = await Proxies.open();
const settings = { "broker.session.timeout.ms": "3000", "broker.heartbeat.interval.ms": "300" };
const portVia = (node: number, voter: number, port: number): number =>
  proxies.to(node, voter, port);
const cluster = await ThreeNodes.start(whichBroker(), { settings, portVia });
const administrators = new Administrators(cluster.ports);
const faultRounds = new FaultRounds(cluster, proxies, administrators);
const work = administrators.work();
try {
  await checks.check(`${rounds} rounds`, async () => {
    for (let number = 0; number < rounds; number++) {
      await faultRounds.round(number);
      if (number % 20 === 19) console.log(`      ${number + 1} rounds`);
    }
  });
  for (const [name, values] of faultRounds.servedMs)
    await checks.check(name, () => figures(values));
  administrators.end();
  await work;
  await checks.check("no topic is lost or duplicated, and the history is linearizable", () =>
    faultRounds.verify(),
  );
} finally {
  administrators.end();
  faultRounds.close();
  await cluster.stopAll();
}
checks.finish();
process.exit();
