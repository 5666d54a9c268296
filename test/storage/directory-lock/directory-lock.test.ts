// The data directory lock, on the real file system.

import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import type { FaultCode } from "../../../protocol/src/base/outcome.ts";
import { LOCK_FILE, lockDirectory } from "../../../src/storage/directory-lock/directory-lock.ts";
import { statOf, thisProcess } from "../../../src/storage/directory-lock/processes.ts";
import { isRoot, locker, lockingProgram, smallDisk } from "../../support/locker.ts";
import { scratchDirectory } from "../../support/scratch.ts";

async function locked(t: TestContext, directory: string) {
  const outcome = await lockDirectory(directory);
  assert.ok(outcome.ok, JSON.stringify(outcome));
  t.after(() => outcome.value.release());
  return outcome.value;
}

async function refusal(directory: string, fault: FaultCode = "refused"): Promise<string> {
  const outcome = await lockDirectory(directory);
  assert.ok(!outcome.ok, "it was given");
  assert.equal(outcome.fault, fault);
  return outcome.detail;
}

/** Starts another process that locks the directory. */
async function otherProcess(t: TestContext, directory: string) {
  const other = locker(t, directory);
  assert.equal(await other.said(), "held");
  return other.child;
}

const onLinux = process.platform === "linux";

describe("data directory lock", () => {
  it("creates the directory, is exclusive, and can be taken again after release", async (t) => {
    const directory = join(scratchDirectory(t), "a/b");
    const lock = await locked(t, directory);
    assert.equal(
      await refusal(directory),
      `the data directory ${directory} is in use by process ${process.pid}`,
    );
    await lock.release();
    await lock.release();
    assert.deepEqual(readdirSync(directory), []);
    await locked(t, directory);
  });

  it("leaves an empty .lock in a directory with data, as Kafka does", async (t) => {
    const directory = scratchDirectory(t);
    const lock = await locked(t, directory);
    writeFileSync(join(directory, "meta.properties"), "");
    await lock.release();
    assert.deepEqual(readdirSync(directory), [LOCK_FILE, "meta.properties"]);
    assert.equal(statSync(join(directory, LOCK_FILE)).size, 0);
  });

  it("recognizes the directory under a different path", { skip: !onLinux }, async (t) => {
    const directory = scratchDirectory(t);
    await locked(t, directory);
    assert.match(await refusal(join(directory, "..", directory.split("/").at(-1)!)), /in use/);
  });

  it("works when the path is too long for a socket", async (t) => {
    const directory = join(scratchDirectory(t), "d".repeat(120));
    await locked(t, directory);
    assert.match(await refusal(directory), /in use/);
  });

  it("names the owning process, and is released when that process is killed", async (t) => {
    const directory = scratchDirectory(t);
    const child = await otherProcess(t, directory);
    assert.match(await refusal(directory), new RegExp(`in use by process ${child.pid}$`));
    child.kill("SIGKILL");
    await once(child, "exit");
    assert.ok(existsSync(join(directory, LOCK_FILE)));
    await locked(t, directory);
  });

  it("is released when the owner is a zombie process", { skip: !onLinux }, async (t) => {
    const directory = scratchDirectory(t);
    // `sleep` replaces the shell and never reaps its child, which becomes a zombie.
    const script = '"$0" --input-type=module -e "$1" & exec sleep 600';
    const words = ["-c", script, process.execPath, lockingProgram(directory)];
    const child = spawn("/bin/sh", words, {
      stdio: ["ignore", "pipe", "inherit"],
    });
    t.after(() => child.kill("SIGKILL"));
    const [said] = (await once(child.stdout, "data")) as [Buffer];
    assert.equal(said.toString(), "held\n");
    const [, holder] = /by process (\d+)$/.exec(await refusal(directory)) ?? [];
    process.kill(Number(holder), "SIGKILL");
    // The zombie's files stay open until its last thread exits.
    const hasEnded = (): boolean =>
      /^State:\s+Z/m.test(readFileSync(`/proc/${holder}/status`, "utf8")) &&
      readdirSync(`/proc/${holder}/task`).length === 1;
    while (!hasEnded()) await new Promise((resolve) => setImmediate(resolve));
    await locked(t, directory);
  });

  it("doesn't apply to a copy of a locked directory", async (t) => {
    const scratch = scratchDirectory(t);
    const directory = join(scratch, "original");
    await locked(t, directory);
    const copy = join(scratch, "copy");
    cpSync(directory, copy, { recursive: true, filter: (path) => !path.endsWith(".socket") });
    assert.ok(existsSync(join(copy, LOCK_FILE)));
    await locked(t, copy);
    assert.match(await refusal(directory), /in use/);
  });

  it("ignores an older version's lock from another machine", async (t) => {
    const directory = scratchDirectory(t);
    const holder = { pid: 42, host: "elsewhere", bootId: "x", startTime: "1", directory: "1-2" };
    writeFileSync(join(directory, LOCK_FILE), JSON.stringify(holder));
    await locked(t, directory);
  });

  it("is refused while an older version named in .lock is running", async (t) => {
    const directory = scratchDirectory(t);
    const child = await otherProcess(t, scratchDirectory(t));
    const { dev, ino } = statSync(directory, { bigint: true });
    const { pidNamespace: _, ...owner } = { ...thisProcess(), pid: child.pid! };
    const startTime = statOf(child.pid!)![19];
    const text = JSON.stringify({ ...owner, startTime, directory: `${dev}-${ino}` });
    writeFileSync(join(directory, LOCK_FILE), text);
    assert.match(await refusal(directory), new RegExp(`in use by process ${child.pid}$`));
    assert.equal(readFileSync(join(directory, LOCK_FILE), "utf8"), text);
  });

  it(
    "succeeds on a full disk, where the owner file can't be written",
    { skip: !isRoot },
    async (t) => {
      const directory = smallDisk(t);
      assert.throws(() => writeFileSync(join(directory, "all"), new Uint8Array(2 ** 20)), /ENOSPC/);
      await locked(t, directory);
      assert.match(await refusal(directory), /in use/);
    },
  );

  it("ignores a lock from before the last reboot", { skip: !onLinux }, async (t) => {
    const directory = scratchDirectory(t);
    const holder = { pid: 1, host: hostname(), bootId: "earlier", startTime: "1" };
    writeFileSync(join(directory, LOCK_FILE), JSON.stringify(holder));
    await locked(t, directory);
  });

  for (const text of ["", "not json", "null", "{}", '{"pid":-1,"worker":"h","bootId":"b"}']) {
    it(`ignores a lock file that contains ${JSON.stringify(text)}`, async (t) => {
      const directory = scratchDirectory(t);
      writeFileSync(join(directory, LOCK_FILE), text);
      await locked(t, directory);
    });
  }

  it("refuses a second lock when the path is too long for a socket", async (t) => {
    const directory = join(scratchDirectory(t), "d".repeat(120));
    await locked(t, directory);
    assert.match(await refusal(directory), /in use/);
  });

  // The fault code matters: a node can run without an unusable directory, but not with one in use.
  it("fails with a one-line EIO if the path isn't a directory", async (t) => {
    const file = join(scratchDirectory(t), "file");
    writeFileSync(file, "");
    assert.match(await refusal(file, "EIO"), /^cannot use the data directory .*\/file: .+$/);
    assert.match(await refusal(join(file, "below"), "EIO"), /^cannot use the data directory .+$/);
  });

  it("fails with EIO if the lock file can't be written", async (t) => {
    const directory = scratchDirectory(t);
    // Root ignores permissions, but even root can't open a directory as a file.
    mkdirSync(join(directory, LOCK_FILE));
    assert.match(await refusal(directory, "EIO"), /^cannot write to the data directory .+$/);
  });
});
