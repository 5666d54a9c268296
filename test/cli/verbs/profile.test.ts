// `gofka profile`, and how other commands choose a profile.

import assert from "node:assert/strict";
import { appendFileSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import type { TestContext } from "node:test";
import { after, it } from "node:test";
import { configFolder } from "../../../src/cli/profiles/profile-folder.ts";
import { Gofka } from "../../../src/library/index.ts";
import { scratchDirectory } from "../../support/scratch.ts";
import type { TerminalSetup } from "./stage.ts";
import { gofka } from "./stage.ts";

const password = ' s3"cr\\et ü ';
const node = await Gofka.start({
  logLevel: "silent",
  config: {
    listeners: "SASL_PLAINTEXT://127.0.0.1:0",
    "sasl.enabled.mechanisms": "PLAIN",
    "listener.name.sasl_plaintext.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required user_ann=${JSON.stringify(password)};`,
  },
});
after(() => node.stop());

/** Creates the profile `work`, which can log in to the node. */
async function withProfile(t: TestContext) {
  const home = scratchDirectory(t);
  const run = (line: string, setup: TerminalSetup = {}) =>
    gofka(line, { ...setup, set: { XDG_CONFIG_HOME: home, ...setup.set } });
  const login = "--user ann --mechanism PLAIN --password-file -";
  const created = await run(`profile create work -b ${node.bootstrapServers} ${login}`, {
    stdin: `${password}\n`,
  });
  assert.equal(created.code, 0, created.err);
  const folder = join(home, "gofka", "profiles");
  return { run, home, folder, file: join(folder, "work.properties") };
}

it("stores a profile that only its user can read, and that --command-config accepts", async (t) => {
  const { run, folder, file } = await withProfile(t);
  assert.deepEqual(readdirSync(folder), ["work.properties"]);
  assert.deepEqual([statSync(folder).mode & 0o777, statSync(file).mode & 0o777], [0o700, 0o600]);
  assert.equal((await run("topics list --profile work")).code, 0);
  assert.equal((await run(`topics list --command-config ${file}`)).code, 0);
  assert.equal((await run("__complete topics list --profile w")).out, "work\n");
});

it("never prints a secret", async (t) => {
  const { run } = await withProfile(t);
  await run(
    "profile set work --connect http://u:s3@connect:8083/?key=s3 --set ssl.key.password=s3",
  );
  await run("profile set work --schema-registry http://registry --set basic.auth.user.info=u:s3");
  const shown = JSON.parse((await run("profile show work --format json")).out);
  assert.deepEqual(
    [shown.user, shown.login, shown.connect, shown.schemaRegistry],
    ["ann", "PLAIN", "http://connect:8083", "http://registry"],
  );
  for (const line of [
    "profile list --format wide",
    "profile show work",
    "profile set work --connect u:s3@a",
  ]) {
    const { out, err } = await run(line);
    assert.doesNotMatch((out + err).replace(/\S+\.properties/, ""), /s3/);
  }
});

it("prefers options to variables, and variables to the current profile", async (t) => {
  const { run, home } = await withProfile(t);
  const gone = await Gofka.start();
  await gone.stop();
  const elsewhere = { GOFKA_BOOTSTRAP_SERVER: gone.bootstrapServers };
  await run(`profile create gone -b ${gone.bootstrapServers}`);
  await run("profile use work");
  const cases = [
    ["", {}, 0],
    ["", elsewhere, 4],
    ["", { GOFKA_PROFILE: "gone" }, 4],
    ["", { GOFKA_PROFILE: "work", ...elsewhere }, 0],
    ["--profile work", { GOFKA_PROFILE: "gone", GOFKA_COMMAND_CONFIG: join(home, "none") }, 0],
    // The profile's password must not go to a server that was named without the profile.
    [`-b ${node.bootstrapServers}`, { GOFKA_PROFILE: "work" }, 4],
    [`-b ${gone.bootstrapServers} --profile work`, {}, 4],
    ["--profile work --command-config a", {}, 2],
  ] as const;
  for (const [options, set, code] of cases) {
    assert.equal(
      (await run(`topics list ${options}`, { set })).code,
      code,
      options + JSON.stringify(set),
    );
  }
  await run("profile set work --read-only", { set: elsewhere });
  assert.equal((await run("topics list")).code, 0);
});

it("rejects changes through a read-only profile, but allows previews", async (t) => {
  const { run } = await withProfile(t);
  await run("profile set work --read-only");
  await run("profile use work");
  for (const line of [
    "topics create a",
    "produce a",
    "consume a --group g",
    "cluster features --set a=1",
  ]) {
    const err = 'gofka: profile "work" is read-only; nothing was changed\n';
    assert.deepEqual(await run(line), { code: 2, out: "", err });
  }
  assert.equal((await run("topics create a --dry-run")).code, 0);
  assert.equal((await run("cluster features")).code, 0);
  await run("profile set work --unset gofka.read.only");
  assert.equal((await run("topics create a")).code, 0);
});

it("keeps hand-written lines, stores absolute paths, and saves nothing invalid", async (t) => {
  const { run, home, file } = await withProfile(t);
  appendFileSync(file, "# Ask Bob\r\nclient.id=a\\\r\n  b\r\n");
  const source = join(home, "client.properties");
  writeFileSync(source, `client.id=c\nssl.truststore.location=${relative(".", source)}`);
  assert.equal((await run(`profile set work --command-config ${source} --tls`)).code, 0);
  const saved = readFileSync(file, "utf8");
  const end = `# Ask Bob\nclient.id=c\nssl.truststore.location=${source}\nsecurity.protocol=SASL_SSL\n`;
  assert.ok(saved.endsWith(end), saved);
  const cases = [
    ["set work -b kafka", /"kafka" is not host:port/],
    ["set work --set security.protocol=TLS", /has to be one of/],
    ["set work --set gofka.readonly=true", /unknown setting gofka.readonly/],
    ["set work --set gofka.read.only=yes", /must be true or false/],
    ["set work --unset gofka.read.only", /doesn't set gofka.read.only/],
    ["set wokr --tls", /did you mean work\?/],
    ["create work -b a:1", /already exists/],
    ["create ../work -b a:1", /isn't a valid profile name/],
  ] as const;
  for (const [line, message] of cases) {
    const { code, err } = await run(`profile ${line}`);
    assert.equal(code, 2, line);
    assert.match(err, message);
  }
  assert.equal(readFileSync(file, "utf8"), saved);
});

it("lists the other profiles if one is broken, and forgets a deleted current one", async (t) => {
  const { run, folder } = await withProfile(t);
  writeFileSync(join(folder, "broken.properties"), "");
  await run("profile use work");
  const { code, out, err } = await run("profile list --format json");
  assert.deepEqual([code, JSON.parse(out).length, JSON.parse(out)[0].current], [1, 1, true]);
  assert.match(err, /broken.properties: bootstrap.servers is missing/);
  assert.equal((await run("profile delete work")).code, 2);
  assert.equal((await run("profile delete work --yes")).code, 0);
  assert.match((await run("profile show")).err, /no profile is in use/);
});

it("uses each platform's configuration folder", () => {
  const environment = { HOME: "/ann", APPDATA: "/roaming", XDG_CONFIG_HOME: "relative" };
  assert.deepEqual(
    ["linux", "darwin", "win32"].map((platform) => configFolder(environment, platform)),
    ["/ann/.config", "/ann/Library/Application Support", "/roaming"],
  );
  assert.equal(configFolder({ HOME: "" }, "linux"), undefined);
});
