// ------------------------------------------------------------ directories
//
// Names follow POSIX semantics. A name points to a node, and a node stays usable after its name is
// changed or removed.

import type { Fault, Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import type { DirectoryEntry } from "../runtime/ports.ts";
import type { MemoryFile } from "./memory-file.ts";

export class MemoryDirectory<F extends MemoryFile> {
  readonly entries = new Map<string, MemoryNode<F>>();
}

export type MemoryNode<F extends MemoryFile> = F | MemoryDirectory<F>;

/** A change to one directory entry. A null `node` removes the name. */
export type NameChange<F extends MemoryFile> = {
  readonly name: string;
  readonly node: MemoryNode<F> | null;
};

export type NamesChanged<F extends MemoryFile> = (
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
