// A Kafka client's socket that leads to a node's front door through the main thread (ADR 0032).

import { Duplex } from "node:stream";
import type { KafkaOptions } from "../../../clients/node/src/index.ts";
import { joined } from "../../../protocol/src/base/bytes.ts";
import type { Operation, Origin } from "../../actors/internal-link/messages.ts";
import { CHUNK_BYTES_MAX } from "../../actors/internal-link/messages.ts";
import type { SocketAddress } from "../../runtime/ports.ts";
import type { AskNode } from "../node-link.ts";

/** Stands for this node in `brokers`. Other brokers are found by their advertised addresses. */
const THIS_NODE = "this-node.internal";

/** Returns the options with which a client's connections have this origin. */
export function connectsAs(origin: Origin, ask: AskNode): KafkaOptions {
  return {
    brokers: `${THIS_NODE}:1`,
    socketFactory: ({ host, port, onConnect }) => {
      const socket = new InternalSocket(ask);
      void socket.open(origin, host === THIS_NODE ? null : { host, port }, onConnect);
      return socket;
    },
  };
}

class InternalSocket extends Duplex {
  readonly #ask: AskNode;
  /** Undefined until the connection is open. */
  #id: number | undefined;

  constructor(ask: AskNode) {
    super();
    this.#ask = ask;
  }

  async open(origin: Origin, address: SocketAddress | null, onConnect: () => void): Promise<void> {
    const opened = await this.#ask("connect", { origin, address });
    if (!opened.ok) {
      return void this.destroy(Object.assign(new Error(opened.detail), { code: "ECONNREFUSED" }));
    }
    this.#id = opened.value;
    if (this.destroyed) void this.#operate({ do: "close" });
    else onConnect();
  }

  override _read(): void {
    void this.#operate({ do: "read" }).then((read) =>
      read.ok ? this.push(read.value) : this.destroy(new Error(read.detail)),
    );
  }

  override _writev(chunks: { chunk: Uint8Array }[], done: () => void): void {
    void this.#send(joined(chunks.map(({ chunk }) => chunk)), done);
  }

  /** Leaves a failure to the pending read, which may still deliver the last response. */
  async #send(all: Uint8Array, done: () => void): Promise<void> {
    for (let at = 0; at < all.length; at += CHUNK_BYTES_MAX) {
      // Posting a view would copy its whole buffer.
      const bytes = joined([all.subarray(at, at + CHUNK_BYTES_MAX)]);
      if (!(await this.#operate({ do: "write", bytes })).ok) break;
    }
    done();
  }

  override _final(done: () => void): void {
    done();
    this.destroy();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (this.#id !== undefined) void this.#operate({ do: "close" });
    done(error);
  }

  #operate(operation: Operation) {
    return this.#ask("operate", { id: this.#id!, operation });
  }
}
