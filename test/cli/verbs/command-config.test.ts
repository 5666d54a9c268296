import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { scratchDirectory } from "../../support/scratch.ts";
import { gofka } from "./stage.ts";

const module = "org.apache.kafka.common.security.plain.PlainLoginModule required";

it("logs in with a Kafka client properties file", async (t) => {
  await using node = await Gofka.start({
    config: {
      listeners: "SASL_PLAINTEXT://127.0.0.1:0",
      "security.inter.broker.protocol": "SASL_PLAINTEXT",
      "sasl.enabled.mechanisms": "PLAIN",
      "sasl.mechanism.inter.broker.protocol": "PLAIN",
      "listener.name.sasl_plaintext.plain.sasl.jaas.config": `${module} username="a" password="b" user_alice="secret";`,
    },
  });
  const directory = scratchDirectory(t);
  const fileWith = (name: string, password: string, more = ""): string => {
    const file = join(directory, `${name}.properties`);
    writeFileSync(
      file,
      `security.protocol=SASL_PLAINTEXT\r\nsasl.mechanism=PLAIN\r\n` +
        `sasl.jaas.config=${module} username="alice" password="${password}";\r\n${more}`,
    );
    return file;
  };
  const right = fileWith("right", "secret", `bootstrap.servers=${node.bootstrapServers}`);
  assert.deepEqual(await gofka(`topics list --command-config ${right}`), {
    code: 0,
    out: "",
    err: "",
  });
  assert.equal((await gofka("topics list", { set: { GOFKA_COMMAND_CONFIG: right } })).code, 0);

  // A variable in a shell profile must not send the command and its credentials to another cluster.
  const gone = await Gofka.start();
  await gone.stop();
  const elsewhere = { GOFKA_BOOTSTRAP_SERVER: gone.bootstrapServers };
  const typed = await gofka(`topics list --command-config ${right}`, { set: elsewhere });
  assert.deepEqual([typed.code, typed.err], [0, ""]);
  const both = { ...elsewhere, GOFKA_COMMAND_CONFIG: right };
  assert.equal((await gofka("topics list", { set: both })).code, 4);

  const wrong = fileWith("wrong", "guess");
  const refused = await gofka(`topics list --command-config ${wrong} -b ${node.bootstrapServers}`);
  assert.equal(refused.code, 4);
  assert.match(refused.err, /authentication failed/);
  assert.doesNotMatch(refused.err, /guess/);
  assert.equal((await gofka(`topics list -b ${node.bootstrapServers}`)).code, 4);

  const missing = await gofka(`topics list --command-config ${join(directory, "none")}`);
  assert.equal(missing.code, 2);
  assert.match(missing.err, /^gofka: cannot read .*none: ENOENT/);
  writeFileSync(wrong, "security.protocol=TLS\n");
  const unknown = await gofka(`topics list --command-config ${wrong} -b ${node.bootstrapServers}`);
  assert.equal(unknown.code, 2);
  assert.match(unknown.err, /security\.protocol=TLS has to be one of/);
  writeFileSync(wrong, "security.protocol=SSL\n");
  const plain = await gofka(`topics list --command-config ${wrong} -b ${node.bootstrapServers}`);
  assert.equal(plain.code, 4);
  assert.match(plain.err, /TLS failed: the port may not use TLS/);
});
