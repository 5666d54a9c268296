// The recipes in docs/OPERATIONS.md, "Recovery", followed word for word on three nodes. GOFKA_SHOW_RECIPES=1 prints the
// commands and their output.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { until } from "../support/kafka-client.ts";
import { ANY_NODE, Machines } from "../support/recipes.ts";

const PAGE = "docs/OPERATIONS.md";
const TWO_DISKS = "log.dirs=/var/lib/gofka,/disk2/gofka";

/** Starts the nodes, with a topic that holds the numbers 1 to 100. */
function withRecords(machines: Machines): Machines {
  machines.start().run(1, `gofka topics create orders --partitions 4 ${ANY_NODE}`);
  write(machines, 1, 100);
  return machines;
}

function write(machines: Machines, first: number, last: number): void {
  const lines = `seq ${first} ${last} | sed 's/.*/&:&/'`;
  machines.run(1, `${lines} | gofka produce orders --key-delimiter : --timeout 60 ${ANY_NODE}`);
}

/**
 * Kills a node that the recipe relied on. The others must accept a record and have the numbers 1 to
 * `last`.
 */
function checkWithout(machines: Machines, nodeId: number, last: number): void {
  machines.run(nodeId, "systemctl kill gofka");
  write(machines, last + 1, last + 1);
  const read = machines.run(1, `gofka consume orders --until end ${ANY_NODE}`);
  assert.deepEqual(
    read
      .trim()
      .split("\n")
      .map(Number)
      .sort((a, b) => a - b),
    Array.from({ length: last + 1 }, (_, at) => at + 1),
  );
}

describe("recovery", () => {
  it("replaces a node that is permanently lost", async (t) => {
    const machines = withRecords(await Machines.make(t, "offsets.topic.num.partitions=3"));
    machines.run(1, `gofka consume orders --group g --count 100 ${ANY_NODE}`);
    machines.run(3, "systemctl kill gofka");
    write(machines, 101, 150);
    machines.follow(PAGE, "Replace a node");
    checkWithout(machines, 1, 150);
  });

  it("replaces one disk of two, the second and then the first", async (t) => {
    const machines = withRecords(await Machines.make(t, TWO_DISKS));
    machines.run(2, "systemctl kill gofka; rm -r /disk2/gofka");
    write(machines, 101, 150);
    machines.follow(PAGE, "Replace one disk of several");
    machines.run(2, "systemctl kill gofka; rm -r /var/lib/gofka");
    machines.follow(PAGE, "Replace one disk of several");
    checkWithout(machines, 1, 150);
  });

  it("replaces all disks of two nodes, one after the other", async (t) => {
    const machines = withRecords(await Machines.make(t));
    machines.follow(PAGE, "Replace all disks of a node");
    machines.run(3, "systemctl stop gofka; rm -r /var/lib/gofka; systemctl start gofka");
    machines.waitUntilWell();
    checkWithout(machines, 1, 100);
  });

  it("recovers from a lost majority", async (t) => {
    const machines = withRecords(await Machines.make(t));
    const recover = (options: string) =>
      machines.attempt(1, `gofka cluster quorum recover /var/lib/gofka ${options}`);
    assert.match(recover("--lost 2,3 --yes").stderr, /in use by/);
    for (const nodeId of [2, 3]) machines.run(nodeId, "systemctl kill gofka; rm -r /var/lib/gofka");
    machines.run(1, "systemctl stop gofka");
    // A service manager restarts them, and they form an empty cluster.
    for (const nodeId of [2, 3]) machines.run(nodeId, "systemctl start gofka");
    machines.run(
      2,
      "gofka cluster wait --brokers 2 --timeout 100 --bootstrap-server 10.0.0.2:9092",
    );
    assert.match(recover("--lost 2,3 --yes").stderr, /still running: node 2 at .*, node 3 at /);
    assert.match(
      recover("--lost 2,3").stderr,
      /all records kept: 4 partitions[^]*--yes is required/,
    );
    machines.run(1, "systemctl start gofka");
    await until("node 1 has met the empty cluster", async () =>
      machines.logOf(1).includes("belongs to another quorum"),
    );
    machines.follow(PAGE, "Recover from a lost majority");
    checkWithout(machines, 1, 100);
  });

  it("continues with one node when the other two are permanently lost", async (t) => {
    const machines = withRecords(await Machines.make(t));
    for (const nodeId of [2, 3, 1]) machines.run(nodeId, "systemctl kill gofka");
    const isRoot = process.getuid?.() === 0;
    if (isRoot) machines.run(1, "chown -R 4711 /var/lib/gofka");
    machines.run(1, "gofka cluster quorum recover /var/lib/gofka --lost 2,3 --yes");
    if (isRoot) assert.equal(machines.run(1, "find /var/lib/gofka -uid 0"), "");
    machines.run(1, "systemctl start gofka");
    machines.follow(PAGE, "Continue without the lost machines");
    checkWithout(machines, 2, 100);
  });

  it("restores a backup into a running cluster", async (t) => {
    const machines = withRecords(await Machines.make(t));
    machines.run(2, "systemctl stop gofka; cp -a /var/lib/gofka /backup/gofka");
    machines.run(2, "systemctl start gofka");
    machines.waitUntilWell();
    write(machines, 101, 150);
    machines.follow(PAGE, "Restore a backup into a running cluster");
    checkWithout(machines, 1, 150);
  });

  it("frees space on a full disk", async (t) => {
    const settings = [
      TWO_DISKS,
      "log.segment.bytes=1048576",
      "log.retention.check.interval.ms=500",
      "log.initial.task.delay.ms=0",
      "log.segment.delete.delay.ms=0",
    ];
    const machines = await Machines.make(t, settings.join("\n"));
    await machines.withSmallDisk(t, 2, 16, async () => {
      withRecords(machines);
      const large = `seq 3000 | sed "s/.*/&:&$(printf %16000s .)/"`;
      machines.run(1, `${large} | gofka produce orders --key-delimiter : --timeout 60 ${ANY_NODE}`);
      const health = machines.attempt(1, `gofka cluster health ${ANY_NODE}`);
      assert.equal(health.status, 3);
      assert.match(health.stdout, /disk2\/gofka of broker 2 is full/);
      const { warnings } = await machines.readiness(2);
      assert.match(String(warnings), /disk2\/gofka isn't accepting records/);
      assert.deepEqual(await machines.metric(2, "gofka_disk_blocked"), [0, 1]);
      const { leader } = JSON.parse(
        machines.run(1, `gofka cluster quorum --format json ${ANY_NODE}`),
      );
      const blocked = await machines.metric(leader, "gofka_broker_blocked_directories");
      assert.deepEqual(
        blocked.toSorted((a, b) => a - b),
        [0, 0, 1],
      );
      machines.follow(PAGE, "Make room on a full disk");
      machines.run(1, "systemctl kill gofka");
      write(machines, 3001, 3001);
      const read = `gofka consume orders --until end ${ANY_NODE} | tr -d ' .'`;
      const kept = new Set(machines.run(1, read).trim().split("\n").map(Number));
      // Each partition keeps at least its last megabyte.
      for (let number = 2950; number <= 3001; number++) assert.ok(kept.has(number), `${number}`);
    });
  });

  it("undoes a wrong setting on every node", async (t) => {
    const machines = withRecords(await Machines.make(t));
    machines.run(1, `gofka cluster alter --set message.max.bytes=10 ${ANY_NODE}`);
    const file = "/etc/gofka/server.properties";
    for (const nodeId of [1, 2, 3]) {
      machines.run(nodeId, `cp ${file} ${file}.before; echo num.partitions=0 >> ${file}`);
      machines.run(nodeId, "systemctl restart gofka");
    }
    machines.follow(PAGE, "Undo a wrong setting on every node");
    checkWithout(machines, 1, 100);
  });
});
