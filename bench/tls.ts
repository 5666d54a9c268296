// Compares Gofka and Kafka over TLS 1.3 in alternating pairs, producing and consuming 1 KiB
// records. Both use the same certificate. `--plain` measures their plaintext listeners instead.
//
//   node bench/tls.ts [--rows produce,consume] [--pairs 5] [--seconds 5] [--plain] [--left gofka] [--right kafka]

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { keyPem, makeIdentity } from "../src/cli/secure/certificates.ts";
import type { Broker } from "./broker.ts";
import { freePort } from "./broker.ts";
import { CPU } from "./figures.ts";
import { throughputTimes, timesOrLess } from "./goals.ts";
import { startGofka } from "./gofka.ts";
import type { LoadOptions } from "./load.ts";
import { load } from "./load.ts";
import { startKafka } from "./peer/kafka.ts";
import type { Pair } from "./report.ts";
import { rowReport } from "./report.ts";
import type { Common, Measurement } from "./row.ts";
import { measured, PARTITIONS } from "./row.ts";

const { values: given } = parseArgs({
  options: {
    rows: { type: "string", default: "produce,consume" },
    pairs: { type: "string", default: "5" },
    seconds: { type: "string", default: "5" },
    plain: { type: "boolean", default: false },
    left: { type: "string", default: "gofka" },
    right: { type: "string", default: "kafka" },
  },
});

const RECORD_BYTES = 1_024;
/** Bytes to write beforehand for each second of measurement. */
const FILL_BYTES_PER_SECOND = 200 * 2 ** 20;

const scratch = mkdtempSync(join(tmpdir(), "gofka-bench-tls-"));
const authority = join(scratch, "authority.pem");
const store = join(scratch, "broker.pem");

async function writeCertificates(): Promise<void> {
  const signer = await makeIdentity({ name: [["CN", "bench"]], days: 2, isAuthority: true });
  const broker = await makeIdentity(
    { name: [["CN", "broker"]], days: 2, hosts: ["127.0.0.1"] },
    signer,
  );
  writeFileSync(authority, signer.certificate);
  writeFileSync(store, keyPem(broker) + broker.certificate);
}

type Secured = { readonly broker: Broker; readonly bootstrap: string };

async function start(which: string): Promise<Secured> {
  const [port, securePort, controllerPort] = [await freePort(), await freePort(), await freePort()];
  const forClients = `PLAINTEXT://127.0.0.1:${port},SECURE://127.0.0.1:${securePort}`;
  const settings = {
    listeners: forClients,
    "advertised.listeners": forClients,
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,SECURE:SSL,CONTROLLER:PLAINTEXT",
    "ssl.keystore.type": "PEM",
    "ssl.keystore.location": store,
  };
  const directory = mkdtempSync(join(scratch, `${which}-`));
  const broker =
    which === "kafka"
      ? await startKafka({
          directory,
          port,
          settings: {
            ...settings,
            listeners: `${forClients},CONTROLLER://127.0.0.1:${controllerPort}`,
            "controller.quorum.bootstrap.servers": `127.0.0.1:${controllerPort}`,
          },
        })
      : await startGofka({ compiled: true, dataDirectory: directory, port, settings });
  return { broker, bootstrap: given.plain ? broker.bootstrap : `127.0.0.1:${securePort}` };
}

const trusts: LoadOptions = given.plain ? {} : { authority };

async function createTopic({ broker }: Secured, topic: string): Promise<void> {
  const configs = "file.delete.delay.ms=1000";
  const policy = broker.name === "gofka" ? ",gofka.flush.policy=os" : "";
  const wanted = { topic, partitions: PARTITIONS, configs: configs + policy };
  await load("create", broker.bootstrap, wanted);
}

type Row = Common & {
  readonly prepare?: (side: Secured) => Promise<void>;
  readonly measure: (side: Secured) => Promise<Measurement>;
};

const common = { unit: "records/s", better: "more" } as const;
const how = given.plain ? "without TLS" : "over TLS";

const rows: Readonly<Record<string, Row>> = {
  produce: {
    ...common,
    name: `produce 1 KiB ${how}, acks all, ${PARTITIONS} partitions`,
    goals: [throughputTimes(1), timesOrLess(1, CPU)],
    measure: async (side) => {
      await createTopic(side, "produce");
      const times = { duration: `${given.seconds}s`, warmup: "1s" };
      const options = { topic: "produce", recordBytes: RECORD_BYTES, ...times, ...trusts };
      const run = () => load("produce", side.bootstrap, options);
      return measured(side.broker, run, (result) => result.recordsPerSecond);
    },
  },
  consume: {
    ...common,
    name: `consume 1 KiB ${how} from the start, ${PARTITIONS} partitions`,
    goals: [throughputTimes(1), timesOrLess(1, CPU)],
    prepare: async (side) => {
      await createTopic(side, "consume");
      const records = Math.round((Number(given.seconds) * FILL_BYTES_PER_SECOND) / RECORD_BYTES);
      const options = { topic: "consume", recordBytes: RECORD_BYTES, records };
      await load("produce", side.broker.bootstrap, options);
    },
    measure: async (side) => {
      const run = () => load("consume", side.bootstrap, { topic: "consume", ...trusts });
      return measured(side.broker, run, (result) => result.recordsPerSecond);
    },
  },
};

await writeCertificates();
const sides: Secured[] = [];
try {
  for (const which of [given.left, given.right]) sides.push(await start(which));
  const [left, right] = sides as [Secured, Secured];
  // Warm up both JIT compilers.
  for (const side of sides) await rows["produce"]!.measure(side);
  for (const name of given.rows.split(",")) {
    const row = rows[name];
    if (row === undefined)
      throw new Error(`unknown row ${name}; rows: ${Object.keys(rows).join(", ")}`);
    for (const side of sides) await row.prepare?.(side);
    const pairs: Pair[] = [];
    for (let i = 0; i < Number(given.pairs); i++) {
      const first = await row.measure(left);
      pairs.push({ left: first, right: await row.measure(right) });
    }
    const labels = [given.left, given.right] as const;
    console.log(`${rowReport(row, pairs, labels, availableParallelism())}\n`);
  }
} finally {
  for (const { broker } of sides) await broker.stop();
  rmSync(scratch, { recursive: true, force: true });
}
