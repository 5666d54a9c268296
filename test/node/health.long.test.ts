// How each health check reports problems that don't leave a partition leaderless, on three nodes.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { until } from "../support/kafka-client.ts";
import { ANY_NODE, Machines } from "../support/recipes.ts";

/** Runs a command, checks its exit code, and returns its standard output and error. */
function gofka(machines: Machines, line: string, code = 0): string {
  const { status, stdout, stderr } = machines.attempt(1, `gofka ${line} ${ANY_NODE}`);
  assert.equal(status, code, `${line}\n${stdout}${stderr}`);
  // A slow command prints a notice on stderr, which isn't part of its JSON.
  return line.includes("--format json") ? stdout : stdout + stderr;
}

async function untilMetric(machines: Machines, nodeId: number, name: string, values: number[]) {
  await until(`${name} is ${values.join()}`, async () => {
    return (await machines.metric(nodeId, name)).join() === values.join();
  });
}

describe("a voter", () => {
  it("with a new disk is reported by every check until it votes", async (t) => {
    // The leader waits two election timeouts before it considers the old disk lost.
    const machines = await Machines.make(t, "controller.quorum.election.timeout.ms=20000");
    machines.start();
    const { leader } = JSON.parse(gofka(machines, "cluster quorum --format json"));
    const replaced = leader === 2 ? 3 : 2;
    machines.run(replaced, "systemctl stop gofka; rm -r /var/lib/gofka; systemctl start gofka");
    gofka(machines, "cluster wait --brokers 3 --timeout 60");
    const advice = new RegExp(`no vote yet.*gofka cluster quorum add ${replaced}`);
    assert.match(gofka(machines, "cluster health", 3), advice);
    assert.match(gofka(machines, "cluster quorum"), advice);
    assert.match(gofka(machines, "cluster wait --healthy --timeout 1", 3), advice);
    assert.match(String((await machines.readiness(replaced)).reasons), advice);
    assert.deepEqual(await machines.metric(replaced, "gofka_quorum_vote_missing"), [1]);
    const caughtUp = await machines.metric(leader, "gofka_quorum_voter_caught_up");
    assert.equal(caughtUp[replaced - 1], 0);
    assert.match(gofka(machines, `cluster quorum add ${replaced}`), /is now a voter/);
    machines.waitUntilWell();
    await untilMetric(machines, replaced, "gofka_quorum_vote_missing", [0]);
    assert.equal((await machines.readiness(replaced)).status, "ready");
  });

  it("can be removed and added manually, or joins automatically despite controller.quorum.voters", async (t) => {
    const machines = (await Machines.make(t)).start();
    const voters = (): number =>
      gofka(machines, "cluster quorum").match(/ (voter|leader) /g)!.length;
    const before = voters();
    assert.match(gofka(machines, "cluster quorum add 3"), /is already a voter/);
    assert.match(gofka(machines, "cluster quorum add 9", 1), /node 9 is not following/);
    assert.match(gofka(machines, "cluster quorum remove 9 --yes", 1), /not a voter/);
    assert.match(gofka(machines, "cluster quorum remove 3", 2), /Remaining voters: 1, 2[^]*--yes/);
    assert.match(gofka(machines, "cluster unregister 3", 1), /is running/);
    const removeThird = async (): Promise<void> => {
      gofka(machines, "cluster quorum remove 3 --yes");
      await until("node 3 only follows", async () =>
        /3 +observer/.test(machines.attempt(1, `gofka cluster quorum ${ANY_NODE}`).stdout),
      );
    };
    await removeThird();
    assert.match(gofka(machines, "cluster quorum add 3", 2), /--address is required/);
    gofka(machines, "cluster quorum add 3 --address 10.0.0.3:9093");
    assert.equal(voters(), before);
    await removeThird();
    machines.run(3, "echo controller.quorum.auto.join.enable=true >> /etc/gofka/server.properties");
    machines.run(3, "systemctl restart gofka");
    await until("node 3 votes again", async () => voters() === before);
    machines.run(3, "systemctl kill gofka");
    await until("node 3 is missed", async () =>
      /gofka cluster quorum remove 3/.test(
        machines.attempt(1, `gofka cluster health ${ANY_NODE}`).stdout,
      ),
    );
    assert.match(gofka(machines, "cluster quorum remove 2 --yes", 1), /no running majority/);
  });
});

describe("a disk that isn't mounted", () => {
  it("fails the health and readiness checks, and shows in metrics, until it's back", async (t) => {
    const machines = await Machines.make(t, "log.dirs=/var/lib/gofka,/disk2/gofka");
    machines.start();
    gofka(machines, "topics create single --assignment 2,2,2,2 --config min.insync.replicas=1");
    machines.run(2, "systemctl stop gofka; mv /disk2/gofka /disk2/away; systemctl start gofka");
    gofka(machines, "cluster wait --brokers 3 --timeout 60");
    const health = JSON.parse(gofka(machines, "cluster health --format json", 3));
    assert.equal(health.offline, 2);
    assert.match(health.problems.join(), /2 partitions with an offline replica on broker 2/);
    assert.match(gofka(machines, "topics list --unhealthy"), /single +4 +1 +2/);
    assert.match(gofka(machines, "cluster wait --topic single --timeout 1", 3), /single-\d/);
    assert.match(String((await machines.readiness(2)).reasons), /2 of its 4 replicas are offline/);
    await untilMetric(machines, 1, "kafka_controller_kafkacontroller_offlinepartitionscount", [2]);
    await untilMetric(machines, 2, "kafka_server_replicamanager_offlinereplicacount", [2]);
    await untilMetric(machines, 2, "kafka_log_logmanager_offlinelogdirectorycount", [1]);
    assert.equal((await machines.readiness(1)).status, "ready");
    machines.run(2, "systemctl stop gofka; rm -r /disk2/gofka; mv /disk2/away /disk2/gofka");
    machines.run(2, "systemctl start gofka");
    machines.waitUntilWell();
    assert.equal((await machines.readiness(2)).status, "ready");
  });
});

describe("a topic with too few replicas", () => {
  it("is reported until it gains replicas or needs fewer, and leaves nodes ready", async (t) => {
    const machines = (await Machines.make(t)).start();
    gofka(machines, "topics create two --replicas 2");
    gofka(machines, "topics create one --replicas 1");
    const report = gofka(machines, "cluster health", 3);
    assert.match(report, /^1 topic .*: two \(2 of 3\); run 'gofka/m);
    assert.match(report, /^warning: .*: one \(1 of 3\); run 'gofka/m);
    await untilMetric(machines, 1, "gofka_topics_short_of_replicas", [2]);
    assert.equal((await machines.readiness(1)).status, "ready");
    gofka(machines, "partitions reassign two --replicas 3 --yes");
    machines.waitUntilWell();
    gofka(machines, "topics alter one --set min.insync.replicas=1");
    await untilMetric(machines, 1, "gofka_topics_short_of_replicas", [0]);
    gofka(machines, "topics create four --config min.insync.replicas=4");
    await until("the warning is there", async () =>
      /warning: .*four \(3 of 4\); the cluster has only 3 brokers/.test(
        gofka(machines, "cluster health"),
      ),
    );
  });
});
