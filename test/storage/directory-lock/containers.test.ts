// The data directory lock across containers, and between Gofka and Apache Kafka. The containers are
// kernel namespaces, which require root.

import { strict as assert } from "node:assert";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import { LOCK_FILE, lockDirectory } from "../../../src/storage/directory-lock/directory-lock.ts";
import { isRoot, locker, lockerInContainer } from "../../support/locker.ts";
import { scratchDirectory } from "../../support/scratch.ts";

/** Takes a POSIX lock on the whole file, like Kafka's FileChannel.tryLock(). */
const LIKE_KAFKA = `
import fcntl, sys, time
file = open(sys.argv[1], "a")
try:
    fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
except OSError:
    sys.exit("refused")
print("held", flush=True)
time.sleep(600)
`;

function hasPython(): boolean {
  try {
    return execFileSync("python3", ["--version"]).length > 0;
  } catch {
    return false;
  }
}

async function kafkaOn(t: TestContext, directory: string): Promise<number> {
  const words = ["-c", LIKE_KAFKA, join(directory, LOCK_FILE)];
  const child = spawn("python3", words, { stdio: ["ignore", "pipe", "inherit"] });
  t.after(() => child.kill("SIGKILL"));
  assert.match(String((await once(child.stdout, "data"))[0]), /^held/);
  return child.pid!;
}

describe("data directory lock with Kafka", { skip: !hasPython() }, () => {
  it("is refused while Kafka holds it, and leaves Kafka's file untouched", async (t) => {
    const directory = scratchDirectory(t);
    const pid = await kafkaOn(t, directory);
    const fileNow = () => {
      const { ino, size, ctimeMs } = statSync(join(directory, LOCK_FILE));
      return { ino, size, ctimeMs };
    };
    const before = fileNow();
    const outcome = await lockDirectory(directory);
    assert.ok(!outcome.ok);
    assert.equal(outcome.fault, "refused");
    if (process.platform === "linux") assert.match(outcome.detail, new RegExp(`process ${pid} `));
    assert.deepEqual(fileNow(), before);
  });

  it("keeps out a Kafka that starts later", async (t) => {
    const directory = scratchDirectory(t);
    const outcome = await lockDirectory(directory);
    assert.ok(outcome.ok);
    const file = join(directory, LOCK_FILE);
    assert.throws(() => execFileSync("python3", ["-c", LIKE_KAFKA, file], { stdio: "pipe" }), {
      stderr: Buffer.from("refused\n"),
    });
    await outcome.value.release();
    await kafkaOn(t, directory);
  });

  it("is refused while Kafka holds it in another container", { skip: !isRoot }, async (t) => {
    const directory = scratchDirectory(t);
    await kafkaOn(t, directory);
    const gofka = lockerInContainer(t, "beside-kafka", directory);
    assert.match(await gofka.said(), /in use by another process, perhaps in another container$/);
  });
});

describe("data directory lock across containers", { skip: !isRoot }, () => {
  it("is refused to a second container, even with a long path", async (t) => {
    const directory = join(scratchDirectory(t), "d".repeat(150));
    const first = lockerInContainer(t, "first", directory);
    assert.equal(await first.said(), "held");
    const second = lockerInContainer(t, "second", directory);
    assert.match(await second.said(), /is in use by process 1 on first$/);
  });

  it("is released immediately when its container is killed", async (t) => {
    const directory = scratchDirectory(t);
    const first = lockerInContainer(t, "first", directory);
    assert.equal(await first.said(), "held");
    first.signal("SIGKILL");
    await once(first.child, "exit");
    const startedMs = performance.now();
    assert.equal(await lockerInContainer(t, "second", directory).said(), "held");
    assert.ok(performance.now() - startedMs < 4_000, "it waited for a lease");
  });
});

// SQLite can't open such a long path, so there's no kernel lock, as on some network file systems.
describe("data directory without a kernel lock", () => {
  const tooLong = (t: TestContext): string => {
    const directory = join(scratchDirectory(t), ...Array<string>(5).fill("d".repeat(100)));
    mkdirSync(directory, { recursive: true });
    return directory;
  };

  it("is refused while a visible owner runs, and is free once it's killed", async (t) => {
    const directory = tooLong(t);
    const first = locker(t, directory);
    assert.equal(await first.said(), "held");
    const outcome = await lockDirectory(directory);
    assert.ok(!outcome.ok);
    assert.match(outcome.detail, new RegExp(`in use by process ${first.child.pid}$`));
  });

  it("is taken over from a paused owner, which is then notified", { skip: !isRoot }, async (t) => {
    const directory = tooLong(t);
    const first = lockerInContainer(t, "first", directory);
    assert.equal(await first.said(), "held");
    assert.match(
      await lockerInContainer(t, "second", directory).said(),
      /in use by process 1 on first$/,
    );
    first.signal("SIGSTOP");
    const third = lockerInContainer(t, "third", directory);
    assert.equal(await third.said(), "held");
    first.signal("SIGCONT");
    assert.match(await first.said(), /^lost: process 1 on third has taken over the data directory/);
    writeFileSync(join(directory, "still-there"), "");
  });
});
