import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { gofkaAt, rowsOf } from "./stage.ts";

const byText = (a: unknown, b: unknown): number => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1);

describe("gofka acls, users, quotas", () => {
  let node: Gofka;
  let run: ReturnType<typeof gofkaAt>;
  before(async () => {
    node = await Gofka.start({
      config: {
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users": "User:ANONYMOUS",
      },
    });
    run = gofkaAt(node.bootstrapServers);
  });
  after(async () => await node.stop());

  it("creates ACLs only for operations that apply to each resource", async () => {
    const line =
      "acls create --allow User:alice --operation read --operation write --topic orders --group billing";
    assert.deepEqual(
      (await rowsOf(run, line)).map(({ operation, resource }) => [operation, resource]),
      [
        ["read", "topic"],
        ["write", "topic"],
        ["read", "group"],
      ],
    );
    const wrong = await run("acls create --allow User:alice --operation create --group billing");
    assert.equal(wrong.code, 2);
    assert.match(wrong.err, /--operation create doesn't apply to these resources/);
    assert.match(
      (await run("acls create --allow alice --operation read --topic a")).err,
      /like User:alice/,
    );
  });

  it("previews ACLs before deleting them", async () => {
    const asked = await run("acls delete --principal User:alice --topic orders", { says: [""] });
    assert.match(asked.err, /allow User:alice read on topic orders\n.*\nThis deletes 2 ACLs/);
    assert.equal((await rowsOf(run, "acls list")).length, 3);
    assert.equal(
      (await rowsOf(run, "acls delete --principal User:alice --topic orders --yes")).length,
      2,
    );
    assert.equal((await rowsOf(run, "acls list --principal User:alice")).length, 1);
    assert.equal((await run("acls delete")).code, 2);
  });

  it("treats * as all names, even with --prefixed", async () => {
    const names = "--topic shop- --group '*' --prefixed";
    const made = await rowsOf(run, `acls create --allow User:carol --operation read ${names}`);
    assert.deepEqual(
      made.map(({ name, pattern }) => [name, pattern]),
      [
        ["shop-", "prefixed"],
        ["*", "literal"],
      ],
    );
    const deleted = await rowsOf(run, `acls delete --principal User:carol ${names} --yes`);
    assert.equal(deleted.length, 2);
  });

  it("rejects a topic wildcard, and warns about other ACLs that are unlikely to match", async () => {
    const create = async (words: string) => await run(`acls create --operation read ${words}`);
    const topic = await create("--deny User:dan --topic 'shop-*'");
    assert.equal(topic.code, 2);
    assert.match(topic.err, /"shop-\*" matches no topic.*--topic shop- --prefixed/);
    for (const [words, warning] of [
      ["--allow User:dan --group 'app-*'", /"app-\*" is not a wildcard/],
      ["--allow 'User:d*' --group a", /"User:d\*" is not a wildcard/],
      ["--allow User:dan --group a --host app.example", /"app.example" isn't an IP address/],
    ] as const) {
      const { code, err } = await create(words);
      assert.equal(code, 0);
      assert.match(err, warning);
    }
    assert.equal((await create("--allow 'User:*' --group '*' --host 10.0.0.0/8")).err, "");
  });

  it("accepts an IPv6 host in brackets", async () => {
    const line = "acls create --allow User:eve --operation read --topic a --host [fd00::5]";
    assert.equal((await rowsOf(run, line))[0]!["host"], "fd00::5");
    assert.equal((await rowsOf(run, "acls list --host [fd00::5]")).length, 1);
  });

  it("reads a password from a prompt or a file, and never prints it", async () => {
    const typed = await run("users set alice", { says: ["secret", "secret"] });
    assert.equal(typed.code, 0);
    assert.doesNotMatch(typed.out + typed.err, /secret/);
    assert.equal((await run("users set alice", { says: ["secret", "other"] })).code, 2);
    assert.match((await run("users set bob")).err, /--password-file/);
    assert.equal((await run("users set bob --password-file -", { stdin: "geheim\r\n" })).code, 0);
    assert.deepEqual((await rowsOf(run, "users list")).map(({ user }) => user).toSorted(byText), [
      "alice",
      "bob",
    ]);
    assert.deepEqual(
      (await rowsOf(run, "users list 'al*'")).map(({ user }) => user),
      ["alice"],
    );
    assert.equal((await run("users delete 'b*' --yes")).code, 0);
    assert.deepEqual(
      (await rowsOf(run, "users list")).map(({ user }) => user),
      ["alice"],
    );
  });

  it("sets and removes quotas", async () => {
    assert.equal((await run("quotas set --user alice producer_byte_rate=1000")).code, 0);
    assert.equal((await run("quotas set --default client-id consumer_byte_rate=5")).code, 0);
    const quotas = (await rowsOf(run, "quotas list")).map(({ user, clientId, value }) => [
      user,
      clientId,
      value,
    ]);
    assert.deepEqual(
      quotas.toSorted(byText),
      [
        [null, "(default)", 5],
        ["alice", null, 1000],
      ].toSorted(byText),
    );
    assert.equal((await run("quotas set --user alice producer_byte_rate=")).code, 0);
    assert.deepEqual((await rowsOf(run, "quotas list --user alice")).length, 0);
    assert.equal((await run("quotas set --user alice producer_byte_rate=much")).code, 2);
  });
});
