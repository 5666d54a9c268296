// Runs scenarios against one of the two brokers and collects its responses.

import { setTimeout as sleep } from "node:timers/promises";
import type { Broker } from "../../../bench/broker.ts";
import { apis } from "../../../protocol/src/kafka/api-keys.ts";
import type { Api } from "../../../protocol/src/kafka/api-keys.ts";
import {
  beginFrame,
  checkAllRead,
  endFrame,
  readResponseHeader,
  writeRequestHeader,
} from "../../../protocol/src/kafka/frame.ts";
import { Reader } from "../../../protocol/src/kafka/wire.ts";
import { handlers } from "../../../src/actors/front-door/handlers/index.ts";
import { openAs } from "../sasl-settings.ts";
import { RawConnection } from "../raw-connection.ts";
import type { KeptValue, Names } from "./bodies.ts";
import { draftOf, topicName } from "./bodies.ts";
import { normalised } from "./normalise.ts";
import type { Scenario, Step, TopicSpec } from "./scenario.ts";

/** A normalized response, or what happened instead of one. */
export type Outcome = { readonly is: "answer"; readonly answer: unknown } | { readonly is: Silent };
type Silent = "closed" | "silence" | "nothing" | "undecodable";

const ANSWER_TIMEOUT_MS = 4_000;
/** Pause after a deferred request, so that it arrives before requests on other connections. */
const DEFERRED_MS = 40;
/** Pause after a change, because Kafka's brokers apply it after the controller has responded. */
const SETTLE_MS = 120;
const settling = new Set([
  "CreateTopics",
  "DeleteTopics",
  "CreatePartitions",
  "AlterConfigs",
  "IncrementalAlterConfigs",
  // Partitions get their markers after the producer gets its response.
  "EndTxn",
]);

export function apiNamed(name: string): Api {
  const api = apis.find((each) => each.name === name);
  if (api === undefined) throw new Error(`unknown API ${name}`);
  return api;
}

export function versionsOf(name: string): readonly [min: number, max: number] {
  const served = handlers.find((each) => each.name === name);
  if (served === undefined) throw new Error(`${name} isn't supported`);
  return served.versions;
}

type SentRequest = {
  readonly api: string;
  readonly version: number;
  readonly correlationId: number;
};

export type Run = {
  readonly api: string;
  readonly version: number;
  readonly stem: string;
  /** On a retry, the stem of the attempt that differed. Retries wait longer for changes. */
  readonly repeats?: string;
};

export class Side {
  readonly broker: Broker;
  readonly name: string;
  /** If true, every connection logs in, except those whose names start with "bare". */
  readonly #logsIn: boolean;
  #clusterId = "";
  #correlationId = 0;
  readonly #members = new Map<string, string>();
  /** Requests that are waiting for a response, by connection. */
  readonly #deferred = new Map<string, SentRequest>();
  /** Names of all topics seen so far. */
  readonly #nameById = new Map<string, string>();
  readonly #connections = new Map<string, RawConnection>();
  /** Stems of attempts that were retried. Their leftovers differ between the brokers. */
  readonly #repeated: string[] = [];

  constructor(broker: Broker, name: string, logsIn: boolean) {
    this.broker = broker;
    this.name = name;
    this.#logsIn = logsIn;
  }

  async begin(): Promise<void> {
    const answer = await this.#must("DescribeCluster", {});
    this.#clusterId = String(answer.clusterId);
    // Kafka can't hand out producer ids until it has fetched a block from its controller.
    for (let attempt = 0; attempt < 500; attempt++) {
      const { errorCode } = await this.#must("InitProducerId", { transactionalId: null });
      if (errorCode === 0) return this.#logsIn ? this.#knowsTokens() : undefined;
      await sleep(20);
    }
    throw new Error(`${this.name} doesn't allocate producer ids`);
  }

  /** Right after start-up, Kafka takes a second or more to list its first delegation tokens. */
  async #knowsTokens(): Promise<void> {
    const { hmac } = await this.#must("CreateDelegationToken", { renewers: [], maxLifetimeMs: -1 });
    const untilListed = async (count: number): Promise<void> => {
      for (let attempt = 0; attempt < 500; attempt++) {
        const { tokens } = await this.#must("DescribeDelegationToken", { owners: null });
        if ((tokens as readonly unknown[]).length === count) return;
        await sleep(20);
      }
      throw new Error(`${this.name} does not list ${count} delegation tokens`);
    };
    await untilListed(1);
    await this.#must("ExpireDelegationToken", { hmac, expiryTimePeriodMs: -1 });
    await untilListed(0);
  }

  /** Waits until the group and transaction coordinators have loaded their state. */
  async coordinates(): Promise<void> {
    for (let attempt = 0; attempt < 500; attempt++) {
      const { coordinators } = await this.#must("FindCoordinator", { coordinatorKeys: ["g"] });
      const [{ errorCode }] = coordinators as [{ errorCode: number }];
      const listed = await this.#must("ListGroups", {});
      const producer = { transactionalId: "t", transactionTimeoutMs: 1_000 };
      await this.#must("FindCoordinator", { keyType: 1, coordinatorKeys: ["t"] });
      const begun = await this.#must("InitProducerId", producer);
      const isReady = errorCode === 0 && listed.errorCode === 0 && begun.errorCode === 0;
      if (isReady) return this.#learn(new Map(), noNames);
      await sleep(20);
    }
    throw new Error(`${this.name} has no coordinators`);
  }

  async play(scenario: Scenario, run: Run): Promise<readonly Outcome[]> {
    const ids = new Map<string, string>();
    const kept: Map<string, KeptValue> = new Map();
    const names: Names = { stem: run.stem, ids, kept };
    if (run.repeats !== undefined) this.#repeated.push(`${run.repeats}-`);
    await this.#make(scenario.topics ?? {}, names, ids);
    if (run.api === "DescribeTopicPartitions") await this.#learn(ids, names);
    const outcomes: Outcome[] = [];
    this.#members.clear();
    for (const step of scenario.steps) {
      const { is, answer, api } = await this.#runStep(step, run, names);
      if (is !== "answer") {
        outcomes.push({ is });
        continue;
      }
      for (const [name, field] of Object.entries(step.keep ?? {})) {
        const value = (answer as Record<string, number | bigint | string | Uint8Array>)[field] ?? 0;
        kept.set(name, typeof value === "bigint" ? Number(value) : value);
      }
      const settles = step.settles ?? settling.has(api);
      if (settles && step.body?.validateOnly !== true) {
        await sleep(run.repeats === undefined ? SETTLE_MS : SETTLE_MS * 5);
        await this.#learn(ids, names);
      }
      outcomes.push({ is, answer: this.#normalised(answer, api, step, names) });
    }
    for (const [name, connection] of this.#connections) {
      if (name === "setup") continue;
      connection.end();
      this.#connections.delete(name);
    }
    return outcomes;
  }

  async stop(): Promise<void> {
    for (const connection of this.#connections.values()) connection.end();
    await this.broker.stop();
  }

  // ------------------------------------------------------------------ steps

  async #runStep(
    step: Step,
    run: Run,
    names: Names,
  ): Promise<{ is: Outcome["is"]; answer?: unknown; api: string }> {
    const on = step.connection ?? "main";
    const sent = (step.receive === true && this.#deferred.get(on)) || this.#nextRequest(step, run);
    const { api, version, correlationId } = sent;
    const connection = await this.#connection(on);
    if (step.receive !== true) {
      connection.send(
        step.raw === undefined
          ? frameOf(step, api, version, correlationId, names)
          : framed(Buffer.from(step.raw, "hex")),
      );
    }
    if (step.isDeferred === true) {
      this.#deferred.set(on, sent);
      await sleep(DEFERRED_MS);
      return { is: "nothing", api };
    }
    if (step.isSilent === true) return { is: await this.#isQuiet(connection), api };
    const bytes = await connection.receive(ANSWER_TIMEOUT_MS);
    if (typeof bytes === "string") {
      // A connection that's stuck on one request won't process the next either.
      connection.end();
      this.#connections.delete(on);
      return { is: bytes, api };
    }
    try {
      return { is: "answer", answer: decoded(api, version, bytes, step, correlationId), api };
    } catch {
      return { is: "undecodable", api };
    }
  }

  #nextRequest(step: Step, run: Run): SentRequest {
    const api = step.api ?? run.api;
    const version = step.version ?? (api === run.api ? run.version : versionsOf(api)[1]);
    return { api, version, correlationId: ++this.#correlationId };
  }

  /**
   * Returns "nothing" if the next request is answered first, meaning the last one had no response.
   */
  async #isQuiet(connection: RawConnection): Promise<Silent> {
    const correlationId = ++this.#correlationId;
    connection.send(frameOf({}, "ApiVersions", 0, correlationId, noNames));
    const bytes = await connection.receive(ANSWER_TIMEOUT_MS);
    if (typeof bytes === "string") return bytes;
    return new Reader(bytes).int32() === correlationId ? "nothing" : "undecodable";
  }

  async #connection(name: string): Promise<RawConnection> {
    const open = this.#connections.get(name);
    if (open !== undefined && !open.closed) return open;
    const { bootstrap } = this.broker;
    const opened =
      this.#logsIn && !name.startsWith("bare")
        ? await openAs(bootstrap, "admin", "admin-secret")
        : await RawConnection.open(bootstrap);
    this.#connections.set(name, opened);
    return opened;
  }

  #normalised(answer: unknown, api: string, step: Step, names: Names): unknown {
    return normalised(answer, {
      api,
      port: this.broker.port,
      dataDirectory: this.broker.dataDirectory,
      clusterId: this.#clusterId,
      nameById: this.#nameById,
      repeated: this.#repeated,
      onlyTopics: step.ownTopicsOnly === true ? `${names.stem}-` : "",
      nowMs: Date.now(),
      members: this.#members,
    });
  }

  // ------------------------------------------------------------------ scenario setup

  async #make(
    topics: Readonly<Record<string, TopicSpec>>,
    names: Names,
    ids: Map<string, string>,
  ): Promise<void> {
    const specs = Object.entries(topics);
    if (specs.length === 0) return;
    const created = await this.#must("CreateTopics", {
      timeoutMs: 20_000,
      topics: specs.map(([topic, { partitions = 1, configs = {} }]) => ({
        name: topicName(names.stem, topic),
        numPartitions: partitions,
        replicationFactor: 1,
        assignments: [],
        configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
      })),
    });
    for (const topic of created.topics as { errorCode: number; name: string; topicId: string }[]) {
      if (topic.errorCode !== 0) throw new Error(`${this.name}: ${topic.name}: ${topic.errorCode}`);
      ids.set(topic.name, topic.topicId);
      this.#nameById.set(topic.topicId, topic.name);
    }
    for (const [topic, { partitions = 1, batches = [] }] of specs) {
      const name = topicName(names.stem, topic);
      await this.#untilLed(name, partitions);
      for (const records of batches) await this.#fill(name, ids.get(name)!, records);
    }
  }

  async #untilLed(name: string, count: number): Promise<void> {
    const partitions = Array.from({ length: count }, (_, partitionIndex) => ({
      partitionIndex,
      timestamp: -2,
    }));
    for (let attempt = 0; attempt < 200; attempt++) {
      const body = { replicaId: -1, topics: [{ name, partitions }] };
      const { topics } = await this.#must("ListOffsets", body);
      const [firstTopic] = topics as { partitions: { errorCode: number }[] }[];
      if (firstTopic!.partitions.every(({ errorCode }) => errorCode === 0)) return;
      await sleep(10);
    }
    throw new Error(`${this.name}: ${name} has no leader`);
  }

  async #fill(name: string, topicId: string, records: Uint8Array): Promise<void> {
    const partitionData = [{ index: 0, records }];
    const topicData = [{ name, topicId, partitionData }];
    const { responses } = await this.#must("Produce", { acks: -1, timeoutMs: 20_000, topicData });
    const [firstTopic] = responses as { partitionResponses: { errorCode: number }[] }[];
    const { errorCode } = firstTopic!.partitionResponses[0]!;
    if (errorCode !== 0) throw new Error(`${this.name}: produce to ${name}: ${errorCode}`);
  }

  /** Records the ids of topics that steps have created. */
  async #learn(ids: Map<string, string>, names: Names): Promise<void> {
    const { topics } = await this.#must("Metadata", { topics: null });
    for (const { name, topicId } of topics as { name: string; topicId: string }[]) {
      this.#nameById.set(topicId, name);
      if (name.startsWith(`${names.stem}-`)) ids.set(name, topicId);
    }
  }

  async #must(api: string, body: Record<string, unknown>): Promise<Record<string, unknown>> {
    const [, version] = versionsOf(api);
    const step = { body, connection: "setup" };
    const run = { api, version, stem: "" };
    const { is, answer } = await this.#runStep(step, run, noNames);
    if (is !== "answer") throw new Error(`${this.name}: ${api}: ${is}`);
    return answer as Record<string, unknown>;
  }
}

const noNames: Names = { stem: "", ids: new Map(), kept: new Map() };

function frameOf(
  step: Step,
  name: string,
  version: number,
  correlationId: number,
  names: Names,
): Uint8Array {
  const { request, key } = apiNamed(name);
  const writer = beginFrame();
  const clientId = step.clientId ?? "diff";
  writeRequestHeader(writer, { apiKey: key, apiVersion: version, correlationId, clientId });
  request
    .exactly(version)
    .encode(writer, draftOf(request, version, step.body ?? {}, names) as Record<string, unknown>);
  const whole = Buffer.concat(endFrame(writer));
  const content = whole.subarray(4, whole.length - (step.cut ?? 0));
  return framed(Buffer.concat([content, Buffer.from(step.tail ?? "", "hex")]));
}

function framed(content: Buffer): Uint8Array {
  const length = Buffer.alloc(4);
  length.writeInt32BE(content.length);
  return Uint8Array.from(Buffer.concat([length, content]));
}

function decoded(
  name: string,
  version: number,
  bytes: Uint8Array,
  step: Step,
  correlationId: number,
): unknown {
  const reader = new Reader(bytes);
  const { response, key } = apiNamed(name);
  // A raw request carries its own API key, version and correlation id.
  const echoedId = readResponseHeader(reader, key, version);
  if (step.raw === undefined && echoedId !== correlationId) throw new Error("wrong correlation id");
  const answer = response.exactly(version).decode(reader);
  checkAllRead(reader);
  return answer;
}
