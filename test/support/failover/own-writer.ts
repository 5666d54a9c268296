// A `Writer` that uses Gofka's Node.js client in this process.

import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "../../../clients/node/src/promises.ts";
import type { Writer } from "./acknowledgements.ts";
import { Acknowledgements } from "./acknowledgements.ts";

const EVERY_MS = 5;
/** Effectively unlimited, so that any failed record indicates a bug. */
const attemptsMax = 10_000;

export function ownWriter(client: Client, topic: string, partition: number): Writer {
  const heard = new Acknowledgements();
  const producer = client.producer({ attemptsMax });
  let isOver = false;
  const write = async (): Promise<void> => {
    for (let number = 0; !isOver; number++) {
      producer.send(topic, { value: String(number), partition }).then(
        () => heard.hear(),
        (error: unknown) => heard.refuse(`${number}: ${String(error)}`),
      );
      await sleep(EVERY_MS);
    }
    await producer.flush();
  };
  const written = write();
  const end = (): Promise<void> => {
    isOver = true;
    return written;
  };
  return { name: "the Node.js client", heard, end };
}
