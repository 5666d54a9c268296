// Planted bugs for single-node worlds: those in storage and the ports, and the list of all others.

import { ConsumerWatches } from "../../../src/actors/partition/watches.ts";
import { success } from "../../../protocol/src/base/outcome.ts";
import type { Prng } from "../../../src/base/prng.ts";
import type { Connection } from "../../../src/runtime/ports.ts";
import { CLEAN_SHUTDOWN_FILE } from "../../../src/storage/data-directory/shutdown-marks.ts";
import { Log } from "../../../src/storage/log.ts";
import { Recovery } from "../../../src/storage/recovery/recovery.ts";
import {
  LOG_START_FILE,
  RECOVERY_POINT_FILE,
} from "../../../src/storage/data-directory/checkpoints.ts";
import { OffsetIndex } from "../../../src/storage/indexes/offset-index.ts";
import {
  INVALID_PRODUCER_EPOCH,
  OUT_OF_ORDER_SEQUENCE_NUMBER,
  ProducerStates,
} from "../../../src/storage/producers/producer-states.ts";
import type { Life } from "../core/life.ts";
import type { PlantedBug } from "./planted-bug.ts";
import { runtimeBugs } from "./runtime.ts";
import { compactionBugs } from "./compaction.ts";
import { groupBugs } from "./groups.ts";
import { transactionBugs } from "./transactions.ts";
import { replaceGetter, replaceMethod } from "../core/replace-method.ts";
import { fakeSuccess, pathOf, faultyDisk } from "../faults/faulty-disk.ts";

type Visible = { readonly offset: number; readonly bytes: number };

const isLog = (path: string): boolean =>
  path.endsWith(".log") && !/gofka-(metadata|history)/.test(path);

export const plantedBugs: readonly PlantedBug[] = [
  {
    name: "ack-before-sync",
    what: "a write is acknowledged while its sync is still in progress",
    provoke: { faults: { powerCut: 100 } },
    spoil: ({ disk }, { life }) => ({
      disk: faultyDisk(disk, (request, done, pass) => {
        if (request.operation !== "datasync" || !isLog(pathOf(request))) return false;
        pass(request, () => {});
        return fakeSuccess(life, done);
      }),
    }),
  },
  {
    name: "sync-that-does-nothing",
    what: "syncs of log files report success without syncing",
    provoke: { faults: { powerCut: 300 } },
    spoil: ({ disk }, { life }) => ({
      disk: faultyDisk(disk, (request, done) => {
        return (
          request.operation === "datasync" && isLog(pathOf(request)) && fakeSuccess(life, done)
        );
      }),
    }),
  },
  {
    name: "names-not-synced",
    what: "a new file's directory entry is never synced",
    provoke: { faults: { powerCut: 300 } },
    spoil: ({ disk }, { life }) => ({
      disk: faultyDisk(disk, ({ operation }, done) => {
        return operation === "syncDirectory" && fakeSuccess(life, done);
      }),
    }),
  },
  {
    name: "ack-before-name",
    what: "records in a new file are acknowledged before its directory entry is synced",
    provoke: { faults: { powerCut: 300 } },
    plant: () => replaceGetter(Log.prototype, "namedEnd", () => Infinity),
  },
  {
    name: "eio-retried",
    what: "a failed sync is retried, and the second result is trusted",
    provoke: { faults: { diskError: 150, powerCut: 700 } },
    spoil: ({ disk }) => ({
      disk: faultyDisk(disk, (request, done, pass) => {
        if (request.operation !== "datasync") return false;
        pass(request, (outcome) => {
          if (outcome.ok) done(outcome);
          else pass(request, done);
        });
        return true;
      }),
    }),
  },
  {
    name: "short-write-believed",
    what: "a short write on a full disk is treated as complete",
    provoke: { faults: { diskFull: 200 } },
    spoil: ({ disk }) => ({
      disk: faultyDisk(disk, (request, done, pass) => {
        if (request.operation !== "write") return false;
        const bytesWritten = request.args.chunks.reduce((sum, chunk) => sum + chunk.length, 0);
        pass(request, (outcome) => done(outcome.ok ? success({ bytesWritten }) : outcome));
        return true;
      }),
    }),
  },
  {
    name: "torn-tail-kept",
    what: "recovery mistakes a torn tail for corruption and continues past it",
    provoke: { faults: { powerCut: 250 } },
    plant: () =>
      // oxlint-disable-next-line require-yield
      replaceMethod(
        Recovery.prototype,
        "isTorn",
        () =>
          function* isTorn() {
            return false;
          },
      ),
  },
  {
    name: "recovery-cuts-too-much",
    what: "recovery mistakes the last bytes of an intact log for a torn write",
    provoke: { faults: { kill: 300 } },
    plant: () =>
      replaceMethod(
        Recovery.prototype,
        "run",
        (kept: Recovery["run"]) =>
          function* run(this: Recovery, start: Parameters<Recovery["run"]>[0]) {
            const last = this["state"].segments.at(-1);
            if (last !== undefined && last.sizeBytes > start.position + 100) {
              last.truncateTo(last.sizeBytes - 1);
            }
            yield* kept.call(this, start);
          },
      ),
  },
  {
    name: "clean-mark-kept",
    what: "the clean shutdown marker isn't removed at startup",
    provoke: { faults: { restart: 400, powerCut: 600 }, unsynced: true, workers: 1 },
    spoil: ({ disk }, { life }) => ({
      disk: faultyDisk(disk, (request, done) => {
        const mark =
          request.operation === "unlink" && pathOf(request).endsWith(CLEAN_SHUTDOWN_FILE);
        return mark && fakeSuccess(life, done);
      }),
    }),
  },
  {
    name: "recovery-point-too-far",
    what: "the recovery point is checkpointed beyond the synced offset",
    provoke: { faults: { powerCut: 300 } },
    spoil: ({ disk }) => ({
      disk: faultyDisk(disk, (request, done, pass) => {
        if (request.operation !== "write" || !pathOf(request).includes(RECOVERY_POINT_FILE)) {
          return false;
        }
        const { args } = request;
        const text = args.chunks.map((chunk) => new TextDecoder().decode(chunk)).join("");
        const further = text.replaceAll(
          /(?<=^\S+ \d+ )\d+$/gm,
          (offset) => `${Number(offset) + 5}`,
        );
        const chunks = [new TextEncoder().encode(further)];
        const written = args.chunks.reduce((sum, chunk) => sum + chunk.length, 0);
        pass({ operation: "write", args: { ...args, chunks } }, (outcome) =>
          done(outcome.ok ? success({ bytesWritten: written }) : outcome),
        );
        return true;
      }),
    }),
  },
  {
    name: "log-start-not-kept",
    what: "the log start offset checkpoint is never updated",
    provoke: { faults: { kill: 300 }, administrators: 1 },
    spoil: ({ disk }, { life }) => ({
      disk: faultyDisk(disk, (request, done) => {
        const kept = request.operation === "rename" && pathOf(request).endsWith(LOG_START_FILE);
        return kept && fakeSuccess(life, done);
      }),
    }),
  },
  {
    name: "index-off-by-one",
    what: "an offset index lookup returns the entry after the right one",
    provoke: { faults: {} },
    plant: () =>
      replaceMethod(
        OffsetIndex.prototype,
        "positionBefore",
        () =>
          function positionBefore(this: OffsetIndex, offset: number): number {
            const slot = Math.min(this.floor(offset) + 1, this.size - 1);
            return slot < 0 ? 0 : this.positionAt(slot);
          },
      ),
  },
  {
    name: "duplicate-window-of-four",
    what: "a partition remembers four batches per producer instead of five",
    provoke: { faults: {}, resenders: 2 },
    plant: () =>
      replaceMethod(
        ProducerStates.prototype,
        "update",
        (kept: ProducerStates["update"]) =>
          function update(this: ProducerStates, ...args: Parameters<typeof kept>) {
            const aborted = kept.apply(this, args);
            const { byId } = this as never as { byId: Map<number, { batches: unknown[] }> };
            const batches = byId.get(args[0].producerId)?.batches;
            if (batches !== undefined && batches.length > 4) batches.shift();
            return aborted;
          },
      ),
  },
  {
    name: "stale-producer-epoch-taken",
    what: "a batch with an old producer epoch is appended",
    provoke: { faults: {}, resenders: 2 },
    plant: () => tolerate(INVALID_PRODUCER_EPOCH),
  },
  {
    name: "sequence-gap-taken",
    what: "a batch with an out-of-order sequence number is appended",
    provoke: { faults: { resetConnection: 100 } },
    plant: () => tolerate(OUT_OF_ORDER_SEQUENCE_NUMBER),
  },
  {
    name: "lost-wake-up",
    what: "a parked fetch sometimes isn't woken when records arrive",
    provoke: { faults: {} },
    plant: () => {
      let count = 0;
      return replaceMethod(
        ConsumerWatches.prototype,
        "notify",
        (kept: (watch: object, visible: Visible, stable: number) => void) =>
          function notify(this: ConsumerWatches, watch: object, visible: Visible, stable: number) {
            count += 1;
            if (count % 3 !== 0) return kept.call(this, watch, visible, stable);
            Object.assign(watch, { notifiedEnd: visible.offset, notifiedBytes: visible.bytes });
          },
      );
    },
  },
  {
    name: "answers-out-of-order",
    what: "two responses on one connection sometimes swap places",
    provoke: { faults: {} },
    spoil: ({ sockets }, { life, prng }) => ({
      sockets: {
        connect: (to, events) => sockets.connect(to, events),
        listen: (options, events) =>
          sockets.listen(options, {
            listening: (address) => events.listening(address),
            failed: (fault) => events.failed(fault),
            connection: (connection) => events.connection(swapping(connection, life, prng)),
          }),
      },
    }),
  },
  {
    name: "timer-that-never-fires",
    what: "one timer in ten never fires",
    provoke: { faults: {} },
    spoil: ({ clock }, { prng }) => ({
      clock: {
        wallMs: () => clock.wallMs(),
        monotonicMs: () => clock.monotonicMs(),
        stopTimer: (handle) => clock.stopTimer(handle),
        soon: (run) => clock.soon(run),
        startTimer: (delayMs, fire) => {
          const forgotten = prng.below(10) === 0;
          return clock.startTimer(delayMs, forgotten ? () => {} : fire);
        },
      },
    }),
  },
  {
    name: "envelope-lost",
    what: "one envelope in a hundred between two workers is lost",
    provoke: { faults: {}, workers: 3 },
    spoil: ({ links }, { prng }) => ({
      links: {
        workerIndex: links.workerIndex,
        workerCount: links.workerCount,
        metadataWorkerIndex: links.metadataWorkerIndex,
        isUp: (workerIndex) => links.isUp(workerIndex),
        subscribe: (events) => links.subscribe(events),
        post: (workerIndex, envelope) => {
          if (prng.below(100) > 0) links.post(workerIndex, envelope);
        },
      },
    }),
  },
  ...runtimeBugs,
  ...compactionBugs,
  ...groupBugs,
  ...transactionBugs,
];

/** Makes the producer state check ignore one error code. */
function tolerate(code: number): () => void {
  return replaceMethod(
    ProducerStates.prototype,
    "check",
    (kept: ProducerStates["check"]) =>
      function check(this: ProducerStates, info: never, nowMs: number) {
        const checked = kept.call(this, info, nowMs);
        return checked.kind === "error" && checked.code === code ? { kind: "append" } : checked;
      },
  );
}

/** Sometimes holds a write back until the next write, or for 5 ms. */
function swapping(connection: Connection, life: Life, prng: Prng): Connection {
  let held: readonly Uint8Array[] | undefined;
  const release = (): void => {
    if (held !== undefined) connection.write(held);
    held = undefined;
  };
  return {
    remote: connection.remote,
    local: connection.local,
    bufferedBytes: () => connection.bufferedBytes(),
    pause: () => connection.pause(),
    resume: () => connection.resume(),
    end: () => {
      release();
      connection.end();
    },
    destroy: () => connection.destroy(),
    write: (chunks) => {
      if (held === undefined && prng.below(20) === 0) {
        held = chunks;
        life.after(5, "held answer", release);
        return;
      }
      connection.write(chunks);
      release();
    },
  };
}
