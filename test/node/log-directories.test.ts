// A node with two data directories: partition placement, restarts, and the failure of one
// directory.

import { strict as assert } from "node:assert";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import { Gofka } from "../../src/library/index.ts";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../protocol/src/kafka/messages/03-metadata.ts";
import {
  DescribeLogDirsRequest,
  DescribeLogDirsResponse,
} from "../../protocol/src/kafka/messages/35-describe-log-dirs.ts";
import { TestClient, until } from "../support/kafka-client.ts";
import { runGofka } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";

const TOPIC = "orders";
const PARTITIONS = 4;
const CLEAN_MARK = ".kafka_cleanshutdown";
const metadata = { request: MetadataRequest, response: MetadataResponse };
const logDirs = { request: DescribeLogDirsRequest, response: DescribeLogDirsResponse };

it("warns, with the setting to change, if one slow disk could occupy the whole thread pool", async (t) => {
  const scratch = scratchDirectory(t);
  const words = ["start", "--port", "0", "--set", `log.dirs=${scratch}/one,${scratch}/two`];
  const env = { UV_THREADPOOL_SIZE: "1" };
  const node = runGofka(t, words, { env });
  await node.ready();
  await node.heard(/too few threads for file operations.*set UV_THREADPOOL_SIZE=\d+/s);
});

class Stage {
  readonly first: string;
  readonly second: string;

  constructor(t: TestContext) {
    const scratch = scratchDirectory(t);
    [this.first, this.second] = [join(scratch, "one"), join(scratch, "two")];
  }

  start(settings: Readonly<Record<string, string>> = {}): Promise<Gofka> {
    const config = { "log.dirs": `${this.first}, ${this.second}`, ...settings };
    return Gofka.start({ logLevel: "silent", config });
  }

  /** Creates a topic that spans both directories, with a record in each partition. */
  async filled(): Promise<void> {
    await using node = await this.start();
    using client = new TestClient(node.bootstrapServers);
    await client.createTopic(TOPIC, PARTITIONS);
    for (let index = 0; index < PARTITIONS; index++) {
      await client.produce(TOPIC, index, [`value ${index}`]);
    }
  }

  /** Simulates a lost disk by replacing the directory with a file. */
  loseSecond(): void {
    renameSync(this.second, `${this.second}-away`);
    writeFileSync(this.second, "");
  }

  findSecond(): void {
    renameSync(this.second, `${this.second}-file`);
    renameSync(`${this.second}-away`, this.second);
  }
}

function partitionsIn(directory: string): string[] {
  return readdirSync(directory).filter((name) => name.startsWith(`${TOPIC}-`));
}

async function checkAll(node: Gofka, indexes: readonly number[] = [0, 1, 2, 3]): Promise<void> {
  using client = new TestClient(node.bootstrapServers);
  for (const index of indexes) {
    assert.deepEqual(await client.values(TOPIC, index), [`value ${index}`]);
  }
}

/** Returns the error, path and partitions of each directory. */
async function described(client: TestClient): Promise<(string | number)[][]> {
  const { results } = await client.ask(logDirs, { topics: null });
  return results.map(({ errorCode, logDir, topics, totalBytes }) => {
    assert.equal(totalBytes > 0, errorCode === ErrorCode.NONE);
    return [errorCode, logDir, topics.reduce((sum, { partitions }) => sum + partitions.length, 0)];
  });
}

describe("a node with two data directories", () => {
  it("spreads partitions over both, and finds them all after a restart", async (t) => {
    const stage = new Stage(t);
    await stage.filled();
    const { first, second } = stage;
    const ids = [first, second].map((path) => {
      for (const name of [CLEAN_MARK, "recovery-point-offset-checkpoint", "partition"]) {
        const isThere = existsSync(join(path, name));
        assert.equal(isThere, name !== "partition", `${name} in ${path}`);
      }
      return /directory.id=(.*)/.exec(readFileSync(join(path, "meta.properties"), "utf8"))![1];
    });
    assert.notEqual(ids[0], ids[1]);
    assert.deepEqual(
      [partitionsIn(first), partitionsIn(second)],
      [
        ["orders-0", "orders-2"],
        ["orders-1", "orders-3"],
      ],
    );

    await using node = await stage.start();
    assert.equal(existsSync(join(second, CLEAN_MARK)), false);
    await checkAll(node);
    using client = new TestClient(node.bootstrapServers);
    assert.deepEqual(await described(client), [
      [0, first, 2],
      [0, second, 2],
    ]);
    await assert.rejects(stage.start(), /in use/);
  });

  it("opens a partition that was moved from one to the other", async (t) => {
    const stage = new Stage(t);
    await stage.filled();
    renameSync(join(stage.second, "orders-1"), join(stage.first, "orders-1"));
    await using node = await stage.start();
    await checkAll(node);
    assert.equal(existsSync(join(stage.second, "orders-1")), false);
  });

  it("refuses to start if a partition exists in both", async (t) => {
    const stage = new Stage(t);
    await stage.filled();
    cpSync(join(stage.second, "orders-1"), join(stage.first, "orders-1"), { recursive: true });
    await assert.rejects(stage.start(), /partition orders-1 exists in both/);
  });

  it("starts without the second, whose partitions stay offline until it's back", async (t) => {
    const stage = new Stage(t);
    await stage.filled();
    stage.loseSecond();
    {
      await using node = await stage.start();
      await checkAll(node, [0, 2]);
      using client = new TestClient(node.bootstrapServers);
      const options = { attemptsMax: 3 };
      const [refused] = await client.deliver(TOPIC, 1, ["lost"], options);
      assert.deepEqual(refused, { kind: "unknown", code: String(ErrorCode.KAFKA_STORAGE_ERROR) });
      assert.deepEqual(await described(client), [
        [0, stage.first, 2],
        [ErrorCode.KAFKA_STORAGE_ERROR, stage.second, 0],
      ]);
      // New partitions go to the healthy directory.
      await client.createTopic("new", 2);
      assert.deepEqual(await client.produce("new", 1, ["value"]), [0]);
    }
    stage.findSecond();
    await using node = await stage.start();
    await checkAll(node);
  });

  it("keeps partitions offline while their directory is left out of log.dirs", async (t) => {
    const stage = new Stage(t);
    await stage.filled();
    {
      await using node = await stage.start({ "log.dirs": stage.first });
      await checkAll(node, [0, 2]);
      using client = new TestClient(node.bootstrapServers);
      const [refused] = await client.deliver(TOPIC, 1, ["lost"], { attemptsMax: 3 });
      assert.deepEqual(refused, { kind: "unknown", code: String(ErrorCode.KAFKA_STORAGE_ERROR) });
    }
    await using node = await stage.start();
    await checkAll(node);
  });

  it("starts a partition of a lost disk empty once its folder is created by hand", async (t) => {
    const stage = new Stage(t);
    await stage.filled();
    mkdirSync(join(stage.first, "orders-1"));
    await using node = await stage.start({ "log.dirs": stage.first });
    using client = new TestClient(node.bootstrapServers);
    assert.deepEqual(await client.produce(TOPIC, 1, ["first"]), [0]);
    await until("only the other partition is offline", async () => {
      const { topics } = await client.ask(metadata, { topics: [{ name: TOPIC }] });
      const offline = topics[0]!.partitions.filter((each) => each.offlineReplicas.length > 0);
      return offline.map(({ partitionIndex }) => partitionIndex).join() === "3";
    });
  });

  it("keeps running when the second fails, and takes only its partitions offline", async (t) => {
    const stage = new Stage(t);
    await using node = await stage.start();
    using client = new TestClient(node.bootstrapServers);
    await client.createTopic(TOPIC, PARTITIONS, { "internal.segment.bytes": "2000" });
    const options = { attemptsMax: 3 };
    stage.loseSecond();
    // Open files outlive their directory, so the failure only shows at the next segment.
    await until("the directory is offline", async () => {
      await client.deliver(TOPIC, 1, ["x".repeat(1_500)], options);
      return (await described(client))[1]![0] === ErrorCode.KAFKA_STORAGE_ERROR;
    });
    const [neighbour] = await client.deliver(TOPIC, 3, ["lost"], options);
    assert.deepEqual(neighbour, { kind: "unknown", code: String(ErrorCode.KAFKA_STORAGE_ERROR) });
    assert.deepEqual(await client.produce(TOPIC, 0, ["kept"]), [0]);
    await client.createTopic("new", 2);
    assert.deepEqual(await client.produce("new", 1, ["value"]), [0]);
  });
});
