// Identifies the kernel boot that holds a path's unsynced writes. Those writes survive a killed
// process, but not a reboot, which changes the id.

import * as fs from "node:fs";

/** A container sees its host's id, and the host's kernel holds its writes. */
const BOOT_ID_FILE = "/proc/sys/kernel/random/boot_id";

/**
 * File systems that keep unsynced writes only in this kernel (`statfs(2)`). Network, FUSE, 9p and
 * virtiofs file systems can lose them without a reboot.
 */
const localFileSystems: ReadonlySet<number> = new Set([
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
 * Returns the boot id combined with the path's device and inode, so a copy or a reattached volume
 * gets a different value. A file's birth time guards against reused inode numbers. Returns null if
 * the id is unknown, for example on systems without /proc.
 */
export function bootIdAt(path: string): string | null {
  if (!localFileSystems.has(fs.statfsSync(path).type)) return null;
  const stats = fs.statSync(path, { bigint: true });
  const birth = stats.isFile() ? `:${stats.birthtimeNs}` : "";
  try {
    const bootId = fs.readFileSync(BOOT_ID_FILE, "latin1").trim();
    return bootId === "" ? null : `${bootId} ${stats.dev}:${stats.ino}${birth}`;
  } catch {
    return null;
  }
}
