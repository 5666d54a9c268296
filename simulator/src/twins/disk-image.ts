// The contents of a simulated disk. Each file and directory has a durable state and an ordered list
// of unsynced changes, which a power cut may lose. Contents and names are lost independently
// (ALICE, OSDI'14): a file can keep its bytes and lose its name, or the reverse.

import type { Prng } from "../../../src/base/prng.ts";
import type { MemoryNode, NameChange } from "../../../src/storage/memory-disk.ts";
import {
  applyNames,
  MemoryDirectory,
  MemoryFile,
  MemoryTree,
} from "../../../src/storage/memory-disk.ts";

const nothing: ReadonlyMap<string, MemoryNode<SimFile>> = new Map();
const SECTOR_BYTES = 512;

type ContentChange =
  | { readonly kind: "write"; readonly position: number; readonly bytes: Uint8Array }
  | { readonly kind: "truncate"; readonly size: number };

type Names = Map<string, MemoryNode<SimFile>>;
type NameState = { readonly durable: Names; pending: (readonly NameChange<SimFile>[])[] };

/** The unsynced changes that survive a power cut, drawn for each file and directory. */
type Survival = "all" | "none" | "prefix" | "any";
const SURVIVALS: readonly Survival[] = ["all", "none", "prefix", "any"];

/** A file as the running system sees it, plus its durable state. */
export class SimFile extends MemoryFile {
  private durable = new MemoryFile();
  private pending: ContentChange[] = [];
  private rewrites = 0;
  /**
   * Number of times the file was restored from a copy. Like an inode number, this distinguishes it
   * from the original.
   */
  restores = 0;

  override write(position: number, bytes: Uint8Array): void {
    super.write(position, bytes);
    this.pending.push({ kind: "write", position, bytes: bytes.slice() });
  }

  override truncate(size: number): void {
    super.truncate(size);
    this.pending.push({ kind: "truncate", size });
  }

  /** Returns a fully synced copy. */
  duplicate(): SimFile {
    const file = new SimFile();
    file.become(this.copy());
    file.restores = this.restores;
    return file;
  }

  /**
   * The content that survives a power cut. `rewrites` increases on every change that may not be a
   * pure append.
   */
  get durableState(): { readonly content: MemoryFile; readonly rewrites: number } {
    return { content: this.durable, rewrites: this.rewrites };
  }

  sync(): void {
    const { sizeBytes } = this.durable;
    const rewrites = this.pending.some(
      (change) => change.kind === "truncate" || change.position < sizeBytes,
    );
    if (rewrites) this.rewrites += 1;
    for (const change of this.pending) apply(this.durable, change);
    this.pending = [];
  }

  /**
   * The device rejects the dirty pages, but the kernel marks them clean, so the next sync succeeds.
   * Reads return the lost data until the pages are evicted.
   */
  failSync(prng: Prng): void {
    this.pending = [];
    if (prng.chance(0.5)) this.become(this.durable.copy());
  }

  powerCut(prng: Prng): void {
    const content = this.durable;
    const survival = prng.pick(SURVIVALS);
    const count = survival === "prefix" ? prng.below(this.pending.length + 1) : 0;
    for (const [at, change] of this.pending.entries()) {
      if (survival === "all" || (survival === "prefix" && at < count)) apply(content, change);
      else if (survival === "any" || (survival === "prefix" && at === count)) {
        applyByChance(content, change, prng);
      }
    }
    this.become(content.copy());
  }

  /** Flips one durable bit. Returns false if the file has no durable bytes. */
  flipBit(prng: Prng): boolean {
    if (this.durable.sizeBytes === 0) return false;
    const position = prng.below(this.durable.sizeBytes);
    const mask = 1 << prng.below(8);
    for (const content of [this.durable, this]) {
      const byte = content.read(position, 1);
      if (byte.length === 0) continue;
      byte[0] = byte[0]! ^ mask;
      // Bypass the list of unsynced changes, because this isn't a write by the system.
      MemoryFile.prototype.write.call(content, position, byte);
    }
    return true;
  }

  private become(content: MemoryFile): void {
    this.rewrites += 1;
    super.truncate(0);
    super.write(0, content.read(0, content.sizeBytes));
    this.durable = content;
    this.pending = [];
  }
}

function apply(content: MemoryFile, change: ContentChange): void {
  if (change.kind === "write") content.write(change.position, change.bytes);
  else content.truncate(change.size);
}

/** Keeps the change, loses it, tears it at sector boundaries, or keeps only the new length. */
function applyByChance(content: MemoryFile, change: ContentChange, prng: Prng): void {
  const fate = prng.below(4);
  if (fate === 0) return;
  if (fate === 1 || change.kind === "truncate") return apply(content, change);
  const { position, bytes } = change;
  const end = position + bytes.length;
  if (fate === 2) {
    if (end > content.sizeBytes) content.truncate(end);
    return;
  }
  for (let from = position; from < end;) {
    const to = Math.min(end, (Math.floor(from / SECTOR_BYTES) + 1) * SECTOR_BYTES);
    if (prng.chance(0.5)) content.write(from, bytes.subarray(from - position, to - position));
    from = to;
  }
}

export class DiskImage {
  readonly tree: MemoryTree<SimFile>;
  private readonly names = new Map<MemoryDirectory<SimFile>, NameState>();

  constructor() {
    this.tree = new MemoryTree(
      () => new SimFile(),
      (directory, changes) => this.namesOf(directory).pending.push(changes),
    );
  }

  syncDirectory(directory: MemoryDirectory<SimFile>): void {
    const state = this.namesOf(directory);
    for (const changes of state.pending) applyNames(state.durable, changes);
    state.pending = [];
  }

  /** Returns the directory's durable entries, or an empty map if it doesn't exist. */
  durableEntries(path: string): ReadonlyMap<string, MemoryNode<SimFile>> {
    let directory: MemoryNode<SimFile> | undefined = this.tree.root;
    for (const name of path.split("/").filter((each) => each !== "")) {
      if (!(directory instanceof MemoryDirectory)) return nothing;
      directory = this.namesOf(directory).durable.get(name);
    }
    return directory instanceof MemoryDirectory ? this.namesOf(directory).durable : nothing;
  }

  /** Copies the current contents of `source`. The copy is fully synced. */
  copyFrom(source: DiskImage): void {
    const copyOf = (from: MemoryDirectory<SimFile>, to: MemoryDirectory<SimFile>): void => {
      for (const [name, node] of from.entries) {
        if (node instanceof MemoryDirectory) {
          const directory = new MemoryDirectory<SimFile>();
          to.entries.set(name, directory);
          copyOf(node, directory);
        } else to.entries.set(name, node.duplicate());
      }
      this.names.set(to, { durable: new Map(to.entries), pending: [] });
    };
    copyOf(source.tree.root, this.tree.root);
  }

  /**
   * Replaces a top-level directory with one from `source`, or with an empty one if `source` is
   * null.
   */
  replaceTop(name: string, source: DiskImage | null, sourceName: string): void {
    const { root } = this.tree;
    const node = source?.tree.root.entries.get(sourceName) ?? new MemoryDirectory<SimFile>();
    root.entries.set(name, node);
    this.namesOf(root).durable.set(name, node);
    if (source !== null && node instanceof MemoryDirectory) this.adoptNames(node, source);
  }

  private adoptNames(directory: MemoryDirectory<SimFile>, source: DiskImage): void {
    this.names.set(directory, source.namesOf(directory));
    for (const node of directory.entries.values()) {
      if (node instanceof MemoryDirectory) this.adoptNames(node, source);
      else node.restores += 1;
    }
  }

  /** Randomly keeps or drops unsynced changes. The result is durable. */
  powerCut(prng: Prng): void {
    const files = new Set<SimFile>();
    this.cutNames(this.tree.root, prng, files);
    for (const file of files) file.powerCut(prng);
  }

  private cutNames(directory: MemoryDirectory<SimFile>, prng: Prng, files: Set<SimFile>): void {
    const state = this.namesOf(directory);
    const survival = prng.pick(SURVIVALS);
    const count = survival === "prefix" ? prng.below(state.pending.length + 1) : 0;
    for (const [at, changes] of state.pending.entries()) {
      const isKept =
        survival === "all" ||
        (survival === "prefix" && at < count) ||
        (survival === "any" && prng.chance(0.5));
      // Renaming an entry whose creation was lost has no effect.
      if (isKept) applyNames(state.durable, changes);
    }
    state.pending = [];
    directory.entries.clear();
    // Sort, so that the random draws don't depend on creation order.
    for (const [name, node] of [...state.durable].sort(([a], [b]) => (a < b ? -1 : 1))) {
      directory.entries.set(name, node);
      if (node instanceof MemoryDirectory) this.cutNames(node, prng, files);
      else files.add(node);
    }
  }

  private namesOf(directory: MemoryDirectory<SimFile>): NameState {
    let state = this.names.get(directory);
    if (state === undefined) {
      state = { durable: new Map(), pending: [] };
      this.names.set(directory, state);
    }
    return state;
  }
}
