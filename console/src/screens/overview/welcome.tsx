// The overview of a cluster without topics: three ways to get the first records into it.

import type { ComponentChildren } from "preact";
import {
  Button,
  call,
  Command,
  CopyButton,
  href,
  mutate,
  navigate,
  shellWord,
  toast,
} from "../../kit/index.ts";

const SAMPLE_TOPIC = "sample-orders";
const SAMPLE_RECORDS = 60;
const countries = ["de", "us", "fr", "jp", "br"];
const items = ["coffee", "notebook", "headphones", "lamp", "bicycle bell", "umbrella", "teapot"];

function sampleOrder(number: number) {
  const id = 1_001 + number;
  const data = {
    id,
    item: items[number % items.length],
    total: (500 + ((number * 7_793) % 19_000)) / 100,
  };
  return {
    id: `${id}`,
    key: { type: "STRING", data: `${countries[number % countries.length]!}-${id}` },
    value: { type: "JSON", data },
  } as const;
}

async function createSample(): Promise<void> {
  const topic = { topic_name: SAMPLE_TOPIC };
  await call("createKafkaTopic", {}, { ...topic, partitions_count: 3 });
  const entries = Array.from({ length: SAMPLE_RECORDS }, (_, number) => sampleOrder(number));
  const { successes, failures } = await mutate("produceRecordsBatch", topic, { entries });
  navigate(href(["topics", SAMPLE_TOPIC]));
  if (failures[0] !== undefined) throw new Error(failures[0].message);
  toast(`Wrote ${successes.length} orders. Try the filter value.total > 100.`);
}

function Way({
  title,
  children,
}: {
  readonly title: string;
  readonly children: ComponentChildren;
}) {
  return (
    <div class="overview-way">
      <h3>{title}</h3>
      {children}
    </div>
  );
}

export function Welcome({ servers }: { readonly servers: string }) {
  const [first] = servers.split(",");
  const option = /^(?:127\.0\.0\.1|localhost):9092$/.test(first!)
    ? ""
    : ` --bootstrap-server ${shellWord(first!)}`;
  const setting = `bootstrap.servers=${first!}`;
  return (
    <section class="panel overview-welcome" aria-labelledby="welcome">
      <header>
        <div>
          <h2 id="welcome">Ready for your first record</h2>
          <p class="dim">
            This cluster has no topics yet. Pick a way to start; the page updates by itself.
          </p>
        </div>
        <svg viewBox="0 0 220 68" aria-hidden="true">
          {[6, 4, 5].flatMap((length, row) =>
            Array.from({ length: 8 }, (_, at) => (
              <rect
                key={`${row} ${at}`}
                x={1 + at * 28}
                y={1 + row * 24}
                width={22}
                height={18}
                rx={4}
                class={at < length ? "written" : at === length && row === 1 ? "next" : undefined}
              />
            )),
          )}
        </svg>
      </header>
      <div class="overview-ways">
        <Way title="Look around">
          <p class="dim">
            Create a topic with {SAMPLE_RECORDS} made-up orders, and browse and filter them. You can
            delete it at any time.
          </p>
          <div class="row">
            <Button writes kind="primary" icon="play" onClick={createSample}>
              Create sample data
            </Button>
            <Button href={href(["topics"])}>Go to topics</Button>
          </div>
        </Way>
        <Way title="From a terminal">
          <p class="dim">Create a topic, then write a line to it.</p>
          <Command>{`gofka topics create hello${option}`}</Command>
          <Command>{`echo hi | gofka produce hello${option}`}</Command>
        </Way>
        <Way title="From your application">
          <p class="dim">Any Kafka client works, in any language. Give it this address.</p>
          <span class="command">
            <code>{setting}</code>
            <CopyButton text={setting} label="Copy the address" />
          </span>
          <p class="dim">
            Or use HTTP: <a href={href(["api"])}>browse the REST API</a>.
          </p>
        </Way>
      </div>
    </section>
  );
}
