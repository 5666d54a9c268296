// The process that `probe` starts. Sends `rounds` rounds of requests, one at a time, and prints the
// latencies in ms.
//
//   node test/foreign/overload/probe-process.ts <bootstrap> <topic> <rounds>

import { committed } from "../../../bench/groups/commits.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { FetchRequest, FetchResponse } from "../../../protocol/src/kafka/messages/01-fetch.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../protocol/src/kafka/messages/03-metadata.ts";
import {
  HeartbeatRequest,
  HeartbeatResponse,
} from "../../../protocol/src/kafka/messages/12-heartbeat.ts";
import { RawConnection } from "../raw-connection.ts";
import type { Question } from "./probe.ts";
import { FETCH_VERSION, fetchOf } from "./probe.ts";

const apis = {
  metadata: { request: MetadataRequest, response: MetadataResponse },
  heartbeat: { request: HeartbeatRequest, response: HeartbeatResponse },
  fetch: { request: FetchRequest, response: FetchResponse },
};
const GROUP = "nobody";
/** Unmeasured rounds that warm up the JIT. */
const WARM_ROUNDS = 100;

async function ask(bootstrap: string, topic: string, rounds: number) {
  const connection = await RawConnection.open(bootstrap);
  const times: Record<Question, number[]> = { metadata: [], heartbeat: [], fetch: [] };
  const timed = async (question: Question, answered: () => Promise<unknown>): Promise<void> => {
    const askedMs = performance.now();
    await answered();
    times[question].push(performance.now() - askedMs);
  };
  const heartbeat = { groupId: GROUP, generationId: 1, memberId: "nobody" };
  for (let round = 0; round < rounds; round++) {
    await timed("metadata", () => connection.ask(apis.metadata, 8, { topics: [{ name: topic }] }));
    await timed("heartbeat", async () => {
      const { errorCode } = await connection.ask(apis.heartbeat, 2, heartbeat);
      if (errorCode !== ErrorCode.UNKNOWN_MEMBER_ID) throw new Error(`heartbeat: ${errorCode}`);
    });
    await timed("fetch", async () => {
      const { responses } = await connection.ask(apis.fetch, FETCH_VERSION, fetchOf(topic));
      const read = responses[0]?.partitions[0]?.records?.byteLength ?? 0;
      if (read === 0) throw new Error("the fetch returned no records");
    });
  }
  connection.end();
  return times;
}

const [bootstrap, topic, rounds] = process.argv.slice(2);
// The first FindCoordinator request makes the node create its offsets topic.
await committed(bootstrap!, GROUP, topic!, 0);
await ask(bootstrap!, topic!, WARM_ROUNDS);
console.log(JSON.stringify(await ask(bootstrap!, topic!, Number(rounds))));
