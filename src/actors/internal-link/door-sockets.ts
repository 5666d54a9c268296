// Stands in for the sockets of the internal connections that end at this worker's front door. The
// door gets the same events as from a TCP socket, so its limits on memory apply unchanged.

import { joined } from "../../../protocol/src/base/bytes.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import type { Lease } from "../../base/lease.ts";
import { release } from "../../base/lease.ts";
import type { SocketCommand } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask } from "../../runtime/routine.ts";
import { frontDoorRef } from "../front-door/messages.ts";
import type { Finish, InternalLinkOutbox } from "./events.ts";
import { connectionClosed } from "./events.ts";
import type { Operation, Origin } from "./messages.ts";
import { CHUNK_BYTES_MAX } from "./messages.ts";

/** Limit per worker. Internal connections don't count toward `max.connections`. */
const SOCKETS_MAX = 2_048;

type Socket = {
  readonly key: string;
  /** The front door's id. It's negative, because real sockets have the positive ones. */
  readonly connectionId: number;
  isPaused: boolean;
  /** Set if the socket closes once its responses have been read. */
  isEnding: boolean;
  readonly unread: Uint8Array[];
  unreadBytes: number;
  /** The leases that `unread` borrows from. */
  readonly leases: Lease[];
  reader: Finish | undefined;
  writer: Finish | undefined;
};

export class DoorSockets {
  readonly #out: InternalLinkOutbox;
  readonly #door;
  readonly #byKey = new Map<string, Socket>();
  readonly #byId = new Map<number, Socket>();
  #lastId = 0;

  constructor(out: InternalLinkOutbox) {
    this.#out = out;
    this.#door = frontDoorRef(out.workerIndex);
  }

  // ------------------------------------------------------------ the client's side

  operate(key: string, operation: Operation, finish: Finish): void {
    const socket = this.#byKey.get(key);
    if (operation.do === "open" && socket === undefined) {
      return this.#open(key, operation.origin, finish);
    }
    if (socket === undefined) return finish(connectionClosed);
    if (operation.do === "write" && socket.writer === undefined) {
      // The door takes over the chunk's whole buffer.
      const bytes = joined([operation.bytes]);
      this.#out.tell(this.#door, "bytesReceived", { connectionId: socket.connectionId, bytes });
      socket.writer = finish;
      return this.#finishWrite(socket);
    }
    if (operation.do === "read" && socket.reader === undefined) {
      socket.reader = finish;
      return this.#finishRead(socket);
    }
    // A repeated operation closes the socket too, since it would get around the back-pressure.
    this.#close(socket);
    finish(connectionClosed);
  }

  /** Closes the sockets whose keys start with `prefix`. */
  closeAll(prefix: string): void {
    for (const [key, socket] of this.#byKey) if (key.startsWith(prefix)) this.#close(socket);
  }

  #open(key: string, origin: Origin, finish: Finish): void {
    if (this.#byKey.size >= SOCKETS_MAX) {
      return finish(failure("refused", `the REST API already has ${SOCKETS_MAX} connections`));
    }
    const socket: Socket = {
      key,
      connectionId: --this.#lastId,
      isPaused: false,
      isEnding: false,
      unread: [],
      unreadBytes: 0,
      leases: [],
      reader: undefined,
      writer: undefined,
    };
    this.#byKey.set(key, socket);
    this.#byId.set(socket.connectionId, socket);
    this.#out.run(this.#admit(socket, origin, finish));
  }

  *#admit(socket: Socket, origin: Origin, finish: Finish): Routine<void> {
    const { connectionId } = socket;
    const reply = yield* ask(this.#door, "openInternal", { connectionId, origin }, Infinity);
    const problem = reply.ok ? reply.value.problem : reply.detail;
    if (problem !== null) this.#close(socket);
    finish(problem === null ? success(null) : failure("refused", problem));
  }

  // ------------------------------------------------------------ the front door's side

  carryOut(command: SocketCommand): void {
    const socket = "connectionId" in command ? this.#byId.get(command.connectionId) : undefined;
    if (socket === undefined) return;
    switch (command.do) {
      case "write":
        return this.#buffer(socket, command);
      case "pause":
      case "resume":
        socket.isPaused = command.do === "pause";
        return this.#finishWrite(socket);
      case "end":
        socket.isEnding = true;
        return socket.unreadBytes === 0 ? this.#close(socket) : undefined;
      default:
        return this.#close(socket);
    }
  }

  #buffer(socket: Socket, { chunks, leases = [] }: Extract<SocketCommand, { do: "write" }>): void {
    for (const chunk of chunks) {
      socket.unread.push(chunk);
      socket.unreadBytes += chunk.length;
    }
    for (const lease of leases) socket.leases.push(lease);
    const { connectionId, unreadBytes: bufferedBytes } = socket;
    this.#out.tell(this.#door, "connectionBuffered", { connectionId, bufferedBytes });
    this.#finishRead(socket);
  }

  #finishWrite(socket: Socket): void {
    if (socket.isPaused) return;
    socket.writer?.(success(null));
    socket.writer = undefined;
  }

  #finishRead(socket: Socket): void {
    const { reader, connectionId } = socket;
    if (reader === undefined || socket.unreadBytes === 0) return;
    const bytes = takeChunk(socket.unread);
    socket.unreadBytes -= bytes.length;
    socket.reader = undefined;
    reader(success(bytes));
    if (socket.unreadBytes > 0) return;
    if (socket.isEnding) return this.#close(socket);
    for (const lease of socket.leases.splice(0)) release(lease);
    this.#out.tell(this.#door, "connectionDrained", { connectionId });
  }

  #close({ key, connectionId, leases, reader, writer }: Socket): void {
    if (!this.#byId.delete(connectionId)) return;
    this.#byKey.delete(key);
    for (const lease of leases) release(lease);
    this.#out.tell(this.#door, "connectionClosed", { connectionId, fault: success(null) });
    reader?.(connectionClosed);
    writer?.(connectionClosed);
  }
}

/** Removes at most `CHUNK_BYTES_MAX` bytes from the start of `unread`, and returns a copy of them. */
function takeChunk(unread: Uint8Array[]): Uint8Array {
  let room = CHUNK_BYTES_MAX;
  let whole = 0;
  while (whole < unread.length && unread[whole]!.length <= room) room -= unread[whole++]!.length;
  const parts = unread.splice(0, whole);
  const [next] = unread;
  if (next !== undefined) {
    parts.push(next.subarray(0, room));
    unread[0] = next.subarray(room);
  }
  return joined(parts);
}
