// Runs a typical day of `gofka NOUN VERB` commands against Gofka and Kafka and compares the output.
// Ids, ports, times and paths are masked. Other allowed differences are listed with a reason.

import { gofkaAt } from "../cli/verbs/stage.ts";
import { clientOf, reading } from "../cli/verbs/records.ts";
import type { Broker } from "../../bench/broker.ts";
import { Checks, startBroker } from "./harness.ts";

type Step = {
  readonly line: string;
  readonly stdin?: string;
  /** Output lines that may appear on one side only, each with a reason. */
  readonly except?: readonly (readonly [line: RegExp, reason: string])[];
};

const reset = "groups reset billing";
const acl = "acls create --allow User:alice --operation read --topic orders --group billing";

const morning: readonly Step[] = [
  { line: "cluster wait" },
  { line: "topics create orders payments --partitions 3 --config retention.ms=86400000" },
  { line: "topics create orders" },
  { line: "topics create wide --replicas 3" },
  { line: "topics create a/b" },
  { line: "topics list --format csv" },
  { line: "produce orders --key-delimiter :", stdin: "a:1\nb:2\nc:3\nd:4\n" },
  { line: "topics describe orders" },
  { line: "topics describe orders --format json" },
  { line: "topics alter orders --set max.message.bytes=2000000 --unset retention.ms" },
  { line: "topics alter orders --set retention.ms=soon" },
  { line: "topics add-partitions payments --to 4" },
  { line: "topics add-partitions payments --to 2" },
];

const afterReading: readonly Step[] = [
  { line: "groups list" },
  { line: "groups describe billing --format csv" },
  { line: `${reset} --to-earliest --dry-run` },
  { line: `${reset} --shift-by -1 --yes` },
  { line: `${reset} --to-datetime 2999-01-01 --topic orders:0 --yes` },
  { line: `${reset} --to-current --dry-run --format csv` },
  {
    line: "groups explain billing",
    except: [
      [
        /rebalances?$|^ +\S|^$|only available from Gofka/,
        "only Gofka records the causes of rebalances",
      ],
    ],
  },
  { line: "groups delete billing --offsets orders:0 --yes" },
  { line: "topics trim orders --all --yes" },
];

const evening: readonly Step[] = [
  { line: "cluster health" },
  {
    line: "cluster info",
    except: [
      [
        /^software|^ +1 +HOST:PORT/,
        "the software and the internal topics' partition counts differ",
      ],
    ],
  },
  { line: "cluster configs log.retention.ms log.retention.hours log.segment.bytes" },
  { line: "cluster alter --set log.retention.ms=86400000" },
  {
    line: "cluster configs --topic payments retention.ms --format wide",
    except: [[/^retention\.ms/, "Kafka omits lower-priority sources when the topic has a value"]],
  },
  {
    line: "cluster features",
    except: [[/^(?:gofka|eligible|share|streams|kraft)\./, "features that only one broker has"]],
  },
  { line: "cluster quorum", except: [[/^committed|^term/, "the metadata logs differ in length"]] },
  { line: "partitions leaders payments" },
  { line: "partitions elect payments" },
  { line: "partitions reassign payments --brokers 1" },
  { line: "partitions moves" },
  {
    line: "log-dirs payments",
    except: [[/^(?:free|total|bytes) /, "disk usage changes constantly"]],
  },
  { line: "transactions list" },
  { line: "transactions describe nix" },
  { line: "transactions find-hanging" },
  { line: acl },
  { line: "acls list" },
  { line: "acls delete --principal User:alice --topic orders --yes" },
  { line: "users set alice --password-file -", stdin: "secret\n" },
  { line: "users list" },
  { line: "users delete alice --yes" },
  { line: "quotas set --user alice producer_byte_rate=1000 consumer_byte_rate=2000" },
  { line: "quotas list" },
  {
    line: "quotas set --user alice nonsense=1",
    except: [[/INVALID_REQUEST: (?:Unknown|Invalid)/, "the brokers word this error differently"]],
  },
  { line: "groups delete billing --yes" },
  { line: "topics delete orders payments --yes" },
  { line: "topics list" },
];

function alike({ bootstrap, port, dataDirectory }: Broker, text: string): readonly string[] {
  return text
    .replaceAll(bootstrap, "HOST:PORT")
    .replaceAll(`:${port}`, ":PORT")
    .replaceAll(dataDirectory, "DIRECTORY")
    .replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, "TIME")
    .replaceAll(/(?<=[\s",]|^)[\w-]{22}(?=[\s",]|$)/gm, "ID")
    .replaceAll(/ +/g, " ")
    .split("\n")
    .map((line) => line.trimEnd());
}

const settings = {
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "super.users": "User:ANONYMOUS",
  "offsets.topic.num.partitions": "4",
  "transaction.state.log.num.partitions": "4",
};

async function main(): Promise<void> {
  const checks = new Checks();
  const brokers = await Promise.all([
    startBroker("gofka", { settings }),
    startBroker("kafka", { settings }),
  ]);
  const work = async (steps: readonly Step[]): Promise<void> => {
    for (const step of steps)
      await checks.check(`gofka ${step.line}`, () => compare(step, brokers));
  };
  try {
    await work(morning);
    for (const { port } of brokers) {
      using client = clientOf({ host: "127.0.0.1", port });
      await (await reading(client, "orders", 4, { groupId: "billing" })).close();
    }
    await work(afterReading);
    await work(evening);
  } finally {
    await Promise.all(brokers.map((broker) => broker.stop()));
  }
  checks.finish();
}

async function compare(
  { line, stdin = "", except = [] }: Step,
  brokers: readonly Broker[],
): Promise<string> {
  const [left = [], right = []] = await Promise.all(
    brokers.map(async (broker) => {
      const startedMs = performance.now();
      const { code, out, err } = await gofkaAt(broker.bootstrap)(line, { stdin });
      const took = Math.round(performance.now() - startedMs);
      if (process.argv.includes("--show")) {
        console.log(`--- ${broker.name}, ${took} ms: gofka ${line}\n${out}${err}`);
      }
      const lines = alike(broker, `${out}${err}`);
      return [`exit ${code}`, ...lines.filter((each) => !except.some(([may]) => may.test(each)))];
    }),
  );
  if (left.join("\n") !== right.join("\n")) {
    throw new Error(`Gofka:\n${left.join("\n")}\nKafka:\n${right.join("\n")}`);
  }
  return left[0]!;
}

await main();
