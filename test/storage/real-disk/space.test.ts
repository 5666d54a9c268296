// The disk reserve, and how often free space is checked.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { leavesReserve, reserveBytesOf } from "../../../src/storage/data-directory/disk-reserve.ts";
import { blockBytesOf, SpaceGuard } from "../../../src/storage/real-disk/space.ts";

const MIB = 1024 * 1024;
const RECORDS = "/data/orders-0/00000000000000000000.log";
const METADATA = "/data/gofka-metadata-0/00000000000000000000.log";
const reserve = { bytesOf: reserveBytesOf, isLeftBy: leavesReserve };

class FullingDisk {
  asked = 0;
  freeBytes: number;
  readonly room: SpaceGuard;

  constructor(totalBytes: number) {
    this.freeBytes = totalBytes;
    this.room = new SpaceGuard(reserve, () => {
      this.asked += 1;
      const { freeBytes } = this;
      return { totalBytes, freeBytes, ownFreeBytes: freeBytes };
    });
  }

  write(path: string, bytes: number): boolean {
    try {
      this.room.take("write", path, bytes);
    } catch (error) {
      assert.equal((error as { code?: string }).code, "ENOSPC");
      return false;
    }
    this.freeBytes -= bytes;
    return true;
  }
}

describe("the disk reserve", () => {
  for (const totalBytes of [1 * MIB, 48 * MIB, 100_000 * MIB]) {
    it(`is kept from records and available to metadata on a ${totalBytes / MIB} MiB disk`, () => {
      const disk = new FullingDisk(totalBytes);
      const bytes = Math.ceil(totalBytes / 50_000);
      let writes = 0;
      while (disk.write(RECORDS, bytes)) writes += 1;
      const reserveBytes = reserveBytesOf(totalBytes);
      assert.ok(reserveBytes > 0 && reserveBytes <= 16 * MIB);
      assert.ok(disk.freeBytes >= reserveBytes && disk.freeBytes < reserveBytes + bytes);
      assert.ok(disk.asked < writes / 20, `asked ${disk.asked} times for ${writes} writes`);
      assert.ok(disk.write(METADATA, 1000));
      disk.freeBytes += 1000 + 2 * bytes;
      assert.ok(disk.write(RECORDS, bytes), "there is room again");
    });
  }

  it("applies to new partitions, segments and derived files", () => {
    for (const name of ["log", "index", "timeindex", "snapshot", "log.cleaned"]) {
      assert.ok(leavesReserve("write", `/data/my-topic-12/00000000000000000042.${name}`), name);
    }
    assert.ok(leavesReserve("makeDirectory", "/data/my-topic-12"));
    assert.ok(leavesReserve("write", "/data/gofka-history-0/00000000000000000042.log"));
    for (const path of [
      "/data/recovery-point-offset-checkpoint.tmp",
      "/data/kafka-0/recovery-point-offset-checkpoint.tmp",
      "/data/orders-0/leader-epoch-checkpoint.tmp",
      "/data/gofka-metadata-0/quorum-state.tmp",
      "/data/gofka-metadata-0/00000000000000000042-0000000001.checkpoint.tmp",
      METADATA,
    ]) {
      assert.ok(!leavesReserve("write", path), path);
    }
    assert.ok(!leavesReserve("makeDirectory", "/data/gofka-metadata-0"));
  });

  it("is ignored if the file system doesn't report its size", () => {
    const disk = new FullingDisk(0);
    assert.ok(disk.write(RECORDS, MIB));
  });
});

describe("disk size", () => {
  const [FUSE, EXT4] = [0x65_73_55_46, 0xef_53];

  it("uses the block size, not the transfer size", () => {
    assert.equal(blockBytesOf({ type: FUSE, bsize: MIB, frsize: 4096 }), 4096);
    assert.equal(blockBytesOf({ type: EXT4, bsize: 4096, frsize: 4096 }), 4096);
  });

  it("falls back to the page size if frsize is missing and bsize is implausibly large", () => {
    assert.equal(blockBytesOf({ type: FUSE, bsize: MIB }), 4096);
    assert.equal(blockBytesOf({ type: FUSE, bsize: 512 }), 512);
    assert.equal(blockBytesOf({ type: EXT4, bsize: 4096 }), 4096);
  });
});
