// Sends wrong passwords from a separate process, so that its CPU time counts against neither the
// node nor the client that measures latency.
//
//   node test/foreign/logins/wrong-passwords.ts PORT SECONDS GUESSES_PER_SECOND

import { setTimeout as sleep } from "node:timers/promises";
import {
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from "../../../protocol/src/kafka/messages/17-sasl-handshake.ts";
import {
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
} from "../../../protocol/src/kafka/messages/36-sasl-authenticate.ts";
import { RawConnection } from "../raw-connection.ts";

export type Guessed = {
  readonly refused: number;
  /** Attempts that ended without SASL_AUTHENTICATION_FAILED. */
  readonly failed: number;
  readonly seconds: number;
  readonly cpuSeconds: number;
};

const AT_ONCE_MAX = 500;
const handshake = { request: SaslHandshakeRequest, response: SaslHandshakeResponse };
const authenticate = { request: SaslAuthenticateRequest, response: SaslAuthenticateResponse };
const [port, seconds, perSecond] = process.argv.slice(2).map(Number) as [number, number, number];

/** Returns true if the node responds with SASL_AUTHENTICATION_FAILED. */
async function guess(number: number): Promise<boolean> {
  const connection = await RawConnection.open(`127.0.0.1:${port}`);
  try {
    await connection.ask(handshake, 1, { mechanism: "SCRAM-SHA-512" });
    const say = (words: string) =>
      connection.ask(authenticate, 2, { authBytes: Buffer.from(words, "utf8") });
    const user = number % 2 === 0 ? "alice" : "nobody";
    const { authBytes } = await say(`n,,n=${user},r=nonce${number}`);
    const [nonce = ""] = Buffer.from(authBytes).toString().split(",");
    const proof = Buffer.alloc(64, number).toString("base64");
    const { errorCode } = await say(`c=biws,${nonce},p=${proof}`);
    return errorCode === 58;
  } finally {
    connection.end();
  }
}

let [inFlight, refused, failed] = [0, 0, 0];
async function one(number: number): Promise<void> {
  inFlight += 1;
  if (await guess(number).catch(() => false)) refused += 1;
  else failed += 1;
  inFlight -= 1;
}

const startedMs = performance.now();
const passedSeconds = (): number => (performance.now() - startedMs) / 1_000;
const all: Promise<void>[] = [];
while (passedSeconds() < seconds) {
  const isDue = all.length < passedSeconds() * perSecond;
  if (isDue && inFlight < AT_ONCE_MAX) all.push(one(all.length));
  else await sleep(2);
}
await Promise.all(all);
const { user, system } = process.cpuUsage();
const guessed: Guessed = {
  refused,
  failed,
  seconds: passedSeconds(),
  cpuSeconds: (user + system) / 1e6,
};
console.log(JSON.stringify(guessed));
