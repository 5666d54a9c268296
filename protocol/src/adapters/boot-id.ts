// Which run of the kernel holds what was written below a path and not synced. A process that is killed leaves all
// of that to its kernel; a kernel that ends loses it, and the next one has another id.

import * as fs from "node:fs";

/** Containers see that of their host, whose kernel has what they write. */
const BOOT_ID_FILE = "/proc/sys/kernel/random/boot_id";

/**
 * File systems whose unsynced writes are in this kernel and nowhere else (`statfs(2)`). Those of the network, of
 * other processes (FUSE) and of a host (9p, virtiofs) may lose some by themselves.
 */
const held: ReadonlySet<number> = new Set([
  0xef_53, // ext2, ext3, ext4
  0x58_46_53_42, // XFS
  0x91_23_68_3e, // Btrfs
  0x2f_c1_2f_c1, // ZFS
  0xf2_f5_20_10, // F2FS
  0xca_45_1a_4e, // bcachefs
  0x79_4c_76_30, // overlayfs
  0x01_02_19_94, // tmpfs
]);

/**
 * The kernel's id with the file or directory itself: a copy, and a volume that was attached anew, have another. A file
 * that takes a deleted one's inode number differs by its time of birth. Null where this isn't known: also on systems
 * without /proc.
 */
export function bootIdAt(path: string): string | null {
  if (!held.has(fs.statfsSync(path).type)) return null;
  const stats = fs.statSync(path, { bigint: true });
  const birth = stats.isFile() ? `:${stats.birthtimeNs}` : "";
  try {
    const bootId = fs.readFileSync(BOOT_ID_FILE, "latin1").trim();
    return bootId === "" ? null : `${bootId} ${stats.dev}:${stats.ino}${birth}`;
  } catch {
    return null;
  }
}
