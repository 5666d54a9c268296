// An in-memory Disk, for an embedded node without a data directory. Every operation completes
// synchronously. The simulator's disk builds on the same files and directory tree.

import type { Fault, Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import type { DirectoryEntry, Disk, DiskArgs, DiskRequest } from "../runtime/ports.ts";

/** The size reported by a disk without a limit. */
const NO_LIMIT_BYTES = 2 ** 44;

export function memoryDisk(bytesMax: number = NO_LIMIT_BYTES): Disk {
  const tree = new MemoryTree(() => new MemoryFile());
  const usedBytes = () => bytesBelow(tree.root);
  return {
    submit: (request) =>
      request.operation === "write"
        ? writeWithin(
            tree,
            request.args,
            bytesMax === NO_LIMIT_BYTES ? null : bytesMax - usedBytes(),
          )
        : carryOut(tree, request, bytesMax, usedBytes),
  };
}

/** Performs any operation except `write`. Syncs succeed immediately. */
export function carryOut<F extends MemoryFile>(
  tree: MemoryTree<F>,
  request: Exclude<DiskRequest, { operation: "write" }>,
  totalBytes: number,
  usedBytes: () => number,
): Outcome<unknown> {
  switch (request.operation) {
    case "create":
      return tree.create(request.args.path);
    case "read": {
      const { path, position, length } = request.args;
      const file = tree.file(path);
      return file.ok ? success(file.value.read(position, length)) : file;
    }
    case "size": {
      const file = tree.file(request.args.path);
      return file.ok ? success(file.value.sizeBytes) : file;
    }
    case "truncate": {
      const file = tree.file(request.args.path);
      if (file.ok) file.value.truncate(request.args.size);
      return file.ok ? success(null) : file;
    }
    case "datasync": {
      const file = tree.file(request.args.path);
      return file.ok ? success(null) : file;
    }
    case "rename":
      return tree.rename(request.args.from, request.args.to);
    case "unlink":
      return tree.unlink(request.args.path);
    case "list":
      return tree.list(request.args.path);
    case "makeDirectory":
      return tree.makeDirectory(request.args.path);
    case "removeDirectory":
      return tree.removeDirectory(request.args.path);
    case "syncDirectory": {
      const directory = tree.directory(request.args.path);
      return directory.ok ? success(null) : directory;
    }
    case "space":
      return success({ totalBytes, freeBytes: Math.max(0, totalBytes - usedBytes()) });
    case "bootId": {
      const { path } = request.args;
      const found = tree.directory(path).ok ? success(null) : tree.file(path);
      return found.ok ? success(null) : found;
    }
  }
}

/**
 * Writes as much as fits in `freeBytes`, where null means unlimited. Overwriting needs no space.
 */
export function writeWithin<F extends MemoryFile>(
  tree: MemoryTree<F>,
  { path, position, chunks }: DiskArgs<"write">,
  freeBytes: number | null,
): Outcome<{ bytesWritten: number }> {
  const file = tree.file(path);
  if (!file.ok) return file;
  let wanted = 0;
  for (const chunk of chunks) wanted += chunk.length;
  const end = freeBytes === null ? Infinity : file.value.sizeBytes + Math.max(0, freeBytes);
  const bytesMax = Math.max(0, Math.min(wanted, end - position));
  if (bytesMax === 0 && wanted > 0) return failure("ENOSPC", path);
  let written = 0;
  for (const chunk of chunks) {
    if (written === bytesMax) break;
    const room = bytesMax - written;
    const part = chunk.length <= room ? chunk : chunk.subarray(0, room);
    file.value.write(position + written, part);
    written += part.length;
  }
  return success({ bytesWritten: written });
}

export function bytesBelow<F extends MemoryFile>(node: MemoryNode<F>): number {
  if (!(node instanceof MemoryDirectory)) return node.sizeBytes;
  let bytes = 0;
  for (const child of node.entries.values()) bytes += bytesBelow(child);
  return bytes;
}

// ------------------------------------------------------------ directories
//
// Names follow POSIX semantics. A name points to a node, and a node stays usable after its name is
// changed or removed.

export class MemoryDirectory<F extends MemoryFile> {
  readonly entries = new Map<string, MemoryNode<F>>();
}

export type MemoryNode<F extends MemoryFile> = F | MemoryDirectory<F>;

/** A change to one directory entry. A null `node` removes the name. */
export type NameChange<F extends MemoryFile> = {
  readonly name: string;
  readonly node: MemoryNode<F> | null;
};

type NamesChanged<F extends MemoryFile> = (
  directory: MemoryDirectory<F>,
  changes: readonly NameChange<F>[],
) => void;

type Place<F extends MemoryFile> = {
  readonly directory: MemoryDirectory<F>;
  readonly name: string;
  readonly node: MemoryNode<F> | undefined;
};

const NAME_BYTES_MAX = 255;
/** Maximum number of cached split paths. */
const PATHS_MAX = 4096;

export class MemoryTree<F extends MemoryFile> {
  root = new MemoryDirectory<F>();
  private readonly newFile: () => F;
  private readonly changed: NamesChanged<F>;

  constructor(newFile: () => F, changed: NamesChanged<F> = () => {}) {
    this.newFile = newFile;
    this.changed = changed;
  }

  create(path: string): Outcome<null> {
    const place = this.place(path);
    if (!place.ok) return place;
    const { directory, name, node } = place.value;
    if (node !== undefined) return failure("EEXIST", path);
    return this.change(directory, [{ name, node: this.newFile() }]);
  }

  file(path: string): Outcome<F> {
    const node = this.node(path);
    if (!node.ok) return node;
    if (node.value instanceof MemoryDirectory) return isDirectory(path);
    return success(node.value);
  }

  directory(path: string): Outcome<MemoryDirectory<F>> {
    const node = this.node(path);
    if (!node.ok) return node;
    if (node.value instanceof MemoryDirectory) return success(node.value);
    return failure("EINVAL", `${path} is not a directory`);
  }

  list(path: string): Outcome<DirectoryEntry[]> {
    const directory = this.directory(path);
    if (!directory.ok) return directory;
    const entries = [...directory.value.entries].map(([name, node]) =>
      node instanceof MemoryDirectory
        ? { name, isDirectory: true, sizeBytes: 0 }
        : { name, isDirectory: false, sizeBytes: node.sizeBytes },
    );
    return success(entries.sort((a, b) => (a.name < b.name ? -1 : 1)));
  }

  rename(from: string, to: string): Outcome<null> {
    const source = this.place(from);
    const target = this.place(to);
    if (!source.ok) return source;
    if (!target.ok) return target;
    const { node } = source.value;
    if (node === undefined) return failure("ENOENT", from);
    const refused = refuseReplacing(node, target.value.node, to);
    if (refused !== null) return refused;
    const gone = { name: source.value.name, node: null };
    const come = { name: target.value.name, node };
    if (source.value.directory === target.value.directory) {
      const isSame = gone.name === come.name;
      return isSame ? success(null) : this.change(source.value.directory, [gone, come]);
    }
    this.change(target.value.directory, [come]);
    return this.change(source.value.directory, [gone]);
  }

  unlink(path: string): Outcome<null> {
    const place = this.place(path);
    if (!place.ok) return place;
    const { directory, name, node } = place.value;
    if (node === undefined) return failure("ENOENT", path);
    if (node instanceof MemoryDirectory) return isDirectory(path);
    return this.change(directory, [{ name, node: null }]);
  }

  makeDirectory(path: string): Outcome<null> {
    let directory = this.root;
    for (const name of namesOf(path)) {
      let node = directory.entries.get(name);
      if (node === undefined) {
        if (name.length > NAME_BYTES_MAX) return nameTooLong(path);
        node = new MemoryDirectory<F>();
        this.change(directory, [{ name, node }]);
      }
      if (!(node instanceof MemoryDirectory)) return failure("EEXIST", path);
      directory = node;
    }
    return success(null);
  }

  removeDirectory(path: string): Outcome<null> {
    const place = this.place(path);
    if (!place.ok) return place;
    const { directory, name, node } = place.value;
    if (node === undefined) return failure("ENOENT", path);
    if (!(node instanceof MemoryDirectory)) return failure("EINVAL", `${path} is not a directory`);
    if (node.entries.size > 0) return failure("ENOTEMPTY", path);
    return this.change(directory, [{ name, node: null }]);
  }

  private change(directory: MemoryDirectory<F>, changes: readonly NameChange<F>[]): Outcome<null> {
    applyNames(directory.entries, changes);
    this.changed(directory, changes);
    return success(null);
  }

  private node(path: string): Outcome<MemoryNode<F>> {
    const names = namesOf(path);
    return this.follow(path, names, names.length);
  }

  /** Resolves a path to its parent directory and last name. */
  private place(path: string): Outcome<Place<F>> {
    const names = namesOf(path);
    const name = names.at(-1);
    if (name === undefined) return failure("EINVAL", `${path} has no name`);
    if (name.length > NAME_BYTES_MAX) return nameTooLong(path);
    const above = this.follow(path, names, names.length - 1);
    if (!above.ok) return above;
    const directory = above.value;
    if (!(directory instanceof MemoryDirectory)) return notWithin(path);
    return success({ directory, name, node: directory.entries.get(name) });
  }

  /** Resolves the first `count` names of a path. */
  private follow(path: string, names: readonly string[], count: number): Outcome<MemoryNode<F>> {
    let node: MemoryNode<F> = this.root;
    for (let at = 0; at < count; at++) {
      const name = names[at]!;
      if (!(node instanceof MemoryDirectory)) return notWithin(path);
      const next: MemoryNode<F> | undefined = node.entries.get(name);
      if (next === undefined) {
        return name.length > NAME_BYTES_MAX ? nameTooLong(path) : failure("ENOENT", path);
      }
      node = next;
    }
    return success(node);
  }
}

export function applyNames<F extends MemoryFile>(
  entries: Map<string, MemoryNode<F>>,
  changes: readonly NameChange<F>[],
): void {
  for (const { name, node } of changes) {
    if (node === null) entries.delete(name);
    else entries.set(name, node);
  }
}

const known = new Map<string, readonly string[]>();

/** Splits a path. Cached, because the same few paths are used constantly. */
function namesOf(path: string): readonly string[] {
  let names = known.get(path);
  if (names === undefined) {
    names = path.split("/").filter((name) => name !== "" && name !== ".");
    if (known.size >= PATHS_MAX) known.clear();
    known.set(path, names);
  }
  return names;
}

function nameTooLong(path: string): Fault {
  return failure("EINVAL", `${path}: a name is too long`);
}

function notWithin(path: string): Fault {
  return failure("EINVAL", `${path}: a parent is not a directory`);
}

function refuseReplacing<F extends MemoryFile>(
  node: MemoryNode<F>,
  replaced: MemoryNode<F> | undefined,
  to: string,
): Fault | null {
  if (replaced === undefined || replaced === node) return null;
  const isTree = node instanceof MemoryDirectory;
  if (isTree !== replaced instanceof MemoryDirectory) return failure("EINVAL", to);
  const isFull = replaced instanceof MemoryDirectory && replaced.entries.size > 0;
  return isFull ? failure("ENOTEMPTY", to) : null;
}

function isDirectory(path: string): Fault {
  return failure("EINVAL", `${path} is a directory`);
}

// ------------------------------------------------------------ files
//
// The first block grows with the file, so small files stay small. Later blocks have a fixed size,
// so a large file is never copied.

const BLOCK_BYTES = 1024 * 1024;
const FIRST_BYTES = 1024;

export class MemoryFile {
  private size = 0;
  private readonly blocks: Uint8Array<ArrayBuffer>[] = [];

  get sizeBytes(): number {
    return this.size;
  }

  write(position: number, bytes: Uint8Array): void {
    this.reserve(Math.max(this.size, position + bytes.length));
    let done = 0;
    while (done < bytes.length) {
      const at = position + done;
      const block = this.blocks[Math.floor(at / BLOCK_BYTES)]!;
      const start = at % BLOCK_BYTES;
      const length = Math.min(bytes.length - done, block.length - start);
      block.set(length === bytes.length ? bytes : bytes.subarray(done, done + length), start);
      done += length;
    }
    this.size = Math.max(this.size, position + bytes.length);
  }

  /** Returns a copy, which is shorter than `length` at the end of the file. */
  read(position: number, length: number): Uint8Array<ArrayBuffer> {
    const end = Math.min(position + length, this.size);
    if (position < end && end <= BLOCK_BYTES) return this.blocks[0]!.slice(position, end);
    const result = new Uint8Array(Math.max(0, end - position));
    let done = 0;
    while (done < result.length) {
      const at = position + done;
      const block = this.blocks[Math.floor(at / BLOCK_BYTES)]!;
      const start = at % BLOCK_BYTES;
      const piece = block.subarray(start, start + Math.min(result.length - done, BLOCK_BYTES));
      const fits = piece.subarray(0, result.length - done);
      result.set(fits, done);
      done += fits.length;
    }
    return result;
  }

  /** Truncated bytes read as zeros if the file grows again. */
  truncate(size: number): void {
    if (size > this.size) {
      this.reserve(size);
      this.size = size;
      return;
    }
    this.size = size;
    this.blocks.length = Math.ceil(size / BLOCK_BYTES);
    const last = this.blocks.at(-1);
    const used = size - Math.max(0, this.blocks.length - 1) * BLOCK_BYTES;
    if (last !== undefined) last.fill(0, used);
  }

  copy(): MemoryFile {
    const copied = new MemoryFile();
    for (const block of this.blocks) copied.blocks.push(block.slice());
    copied.size = this.size;
    return copied;
  }

  private reserve(size: number): void {
    if (this.blocks.length <= 1) this.growFirst(Math.min(size, BLOCK_BYTES));
    while (this.blocks.length * BLOCK_BYTES < size) this.blocks.push(new Uint8Array(BLOCK_BYTES));
  }

  /** The first block reaches its full size before a second one is added. */
  private growFirst(size: number): void {
    const first = this.blocks[0];
    const capacity = first?.length ?? 0;
    if (size <= capacity) return;
    const grown = new Uint8Array(Math.min(BLOCK_BYTES, Math.max(FIRST_BYTES, capacity * 2, size)));
    if (first !== undefined) grown.set(first);
    this.blocks[0] = grown;
  }
}
